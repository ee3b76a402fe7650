package keycmd

import (
	"fmt"
	"io"
	"maps"
	"slices"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cmd/rpp-node/internal/output"
)

// PrintCoverage prints which node holds which key.
func PrintCoverage(w io.Writer, keys []*rppv1.KeyCoverage) error {
	nodes := map[string]bool{}
	for _, k := range keys {
		for n := range k.Nodes {
			nodes[n] = true
		}
	}
	names := slices.Sorted(maps.Keys(nodes))
	t := output.NewTable(w, append([]string{"KEY", "EPOCH", "SIZE", "FINGERPRINT"}, names...)...)
	for _, k := range keys {
		name := fmt.Sprintf("%s/%s/%s/%s", k.Family, k.Variant, k.Profile, k.Hash)
		if k.Version > 1 {
			name += fmt.Sprintf(" (version %d)", k.Version)
		}
		if k.GraceUntilMs != 0 {
			name += " until " + output.Timestamp(k.GraceUntilMs)
		}
		cells := []any{name, k.Epoch, output.Bytes(k.Bytes), output.ShortHex(k.Fingerprint)}
		for _, n := range names {
			cells = append(cells, k.Nodes[n])
		}
		t.Row(cells...)
	}
	return t.Flush()
}

// Ready is the state that a node reports for a key that it has.
const Ready = "ready"
