package shapetest

import (
	"testing"

	"rpp-node/prover/goldilocks/air"
	"rpp-node/prover/goldilocks/definition"
	"rpp-node/prover/goldilocks/merkle"
)

// GiantLogRows is the height of Giant's table.
const GiantLogRows = 23

// Giant returns the definition and the statement of a proof that needs more than 400 GB and 100 CPU hours. It has the scheme
// of H, and a taller table with many further constraints. The definition has no preprocessed values and a
// commitment of zeros, so it serves only for predictions.
func Giant(tb testing.TB) (circuit, statement []byte) {
	tb.Helper()
	const sums = 750_000
	h := H.WithLogRows(GiantLogRows)
	s := h.Body(tb)
	s.PrepCap = make([]merkle.Digest, 1<<s.FRI.CapHeight)
	table := &s.Circuit.Tables[0]
	first := int32(len(table.Nodes))
	table.Nodes = append(table.Nodes, air.Node{Op: air.OpMain})
	for n := range int32(sums) {
		table.Nodes = append(table.Nodes, air.Node{Op: air.OpAdd, A: first + n, B: first + n/2})
		table.Constraints = append(table.Constraints, air.NodeID(first+n))
	}
	return definition.Encode(s), definition.EncodeStatement(h.Statement())
}
