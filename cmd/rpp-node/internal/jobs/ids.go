package jobs

import (
	"encoding/hex"
	"io"
	"slices"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
)

// noteCompleted tells the user if a result is verified against an ID that the cluster has chosen. A dishonest cluster
// can find another job whose ID has the same first digits.
func noteCompleted(w io.Writer, typed ...string) {
	if slices.ContainsFunc(typed, cli.IsShortID) {
		_ = output.Line(w, 0, "note: the cluster has completed a shortened job ID; if you do not trust the cluster, give all %d digits", cli.IDDigits)
	}
}

// idCell is an ID in a table, which a narrow terminal shortens.
func idCell(id []byte) output.Cell {
	return output.Cell{Long: hex.EncodeToString(id), Short: output.ShortHex(id)}
}
