package keycmd

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/keys"
	"rpp-node/cmd/rpp-node/internal/output"
)

// PrintCoverage prints which node holds which key.
func PrintCoverage(w io.Writer, list []*rppv1.KeyCoverage) error {
	nodes := map[string]bool{}
	for _, k := range list {
		for n := range k.Nodes {
			nodes[n] = true
		}
	}
	names := slices.Sorted(maps.Keys(nodes))
	t := output.NewTable(w, append([]string{"KEY", "EPOCH", "SIZE", "FINGERPRINT"}, names...)...)
	for _, k := range list {
		name := keyTitle(k)
		if k.GraceUntilMs != 0 {
			name += " until " + output.Timestamp(k.GraceUntilMs)
		}
		cells := []any{name, k.Epoch, output.Bytes(k.Bytes), output.ShortHex(k.Fingerprint)}
		states := keys.NodeStates(k)
		for _, n := range names {
			cells = append(cells, states[n])
		}
		t.Row(cells...)
	}
	return t.Flush()
}

func keyTitle(k *rppv1.KeyCoverage) string {
	name := fmt.Sprintf("%s/%s/%s/%s", k.Family, k.Variant, k.Profile, k.Hash)
	if k.Version > 1 {
		name += fmt.Sprintf(" (version %d)", k.Version)
	}
	return name
}

// Gap is a set of keys that some devices of one node lack for the same reason.
type Gap struct {
	State, Reason string // as in rpp.v1.KeyLoad
	Where         string // the node, or some of its devices
	Keys          []string
}

// Gaps lists the keys that are not known to be loaded, in the order of the nodes.
func Gaps(list []*rppv1.KeyCoverage) []Gap {
	type cause struct{ where, state, reason string }
	var gaps []Gap
	index := map[cause]int{}
	for _, k := range list {
		for _, l := range k.Loads {
			if l.State == keys.Loaded {
				continue
			}
			c := cause{devicesOf(l), l.State, l.Reason}
			i, known := index[c]
			if !known {
				i, gaps = len(gaps), append(gaps, Gap{State: l.State, Reason: l.Reason, Where: c.where})
				index[c] = i
			}
			if name := keyTitle(k); !slices.Contains(gaps[i].Keys, name) { // Several epochs can share a key.
				gaps[i].Keys = append(gaps[i].Keys, name)
			}
		}
	}
	slices.SortStableFunc(gaps, func(a, b Gap) int { return strings.Compare(a.Where, b.Where) })
	return gaps
}

func devicesOf(l *rppv1.KeyLoad) string {
	if len(l.Devices) == 0 {
		return l.Node
	}
	var names []string
	for _, index := range l.Devices {
		names = append(names, fmt.Sprintf("%s/%d", l.Node, index))
	}
	return strings.Join(names, ", ")
}

// String describes the gap, and says how to close it.
func (g Gap) String() string {
	list := strings.Join(g.Keys, ", ")
	switch g.State {
	case keys.LoadUnknown:
		return fmt.Sprintf("%s: it is unknown which keys are loaded, because %s", g.Where, g.Reason)
	case keys.NoCapacity:
		return fmt.Sprintf("%s: not enough memory for %s; raise store.key_cache or the device's memory, or preload fewer families", g.Where, list)
	case keys.LoadFailed:
		return fmt.Sprintf("%s: failed to load %s: %s", g.Where, list, g.Reason)
	case keys.Loading:
		return fmt.Sprintf("%s: still loading %s; a device loads keys only between jobs", g.Where, list)
	case keys.Evicted:
		return fmt.Sprintf("%s: evicted %s, for other work or in a restart of the device; preloaded keys return when the device is idle and has enough free memory, or when you run 'rpp-node validator proofs preload --wait'", g.Where, list)
	}
	return fmt.Sprintf("%s: has not loaded %s", g.Where, list)
}
