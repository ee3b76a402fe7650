package engine

import (
	"rpp-node/prover/definition"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

// NewWitness returns the witness of a user's circuit. If the circuit is hiding (zero-knowledge) and seed is not nil, the
// witness includes the random masks and new blinding messages, which are derived from the seed, the circuit, the
// statement and the traces.
func NewWitness(s *system.System, st *verifier.Statement, traces []matrix.Matrix, seed *[mask.SeedBytes]byte) *stark.Witness {
	return NewWitnessOn(device.NewCPU(1), s, st, traces, seed)
}

// NewWitnessOn is NewWitness, but hashes the traces for the masks on the threads of dev. A nil device stands for all cores.
func NewWitnessOn(dev device.Device, s *system.System, st *verifier.Statement, traces []matrix.Matrix, seed *[mask.SeedBytes]byte) *stark.Witness {
	w, _ := newWitness(dev, s, st, traces, seed, nil /* stop */) // Only stop can cause an error.
	return w
}

// newWitness is NewWitnessOn, but an error from stop ends the search for the blinding messages.
func newWitness(dev device.Device, s *system.System, st *verifier.Statement, traces []matrix.Matrix, seed *[mask.SeedBytes]byte,
	stop func() error,
) (*stark.Witness, error) {
	if dev == nil {
		dev = new(device.CPU)
	}
	w := &stark.Witness{Traces: traces, Publics: st.Publics, Periodic: st.Periodic, Start: st.Start}
	if !s.Hides() || seed == nil {
		return w, nil
	}
	masks := mask.NewOn(dev.For, s.Ext.Base, seed, definition.EncodeBody(s), definition.EncodeStatement(st), traces)
	if err := hide(s, w, masks, stop); err != nil {
		return nil, err
	}
	return w, nil
}

// LogHeights returns the base-2 logarithm of the height of each trace.
func LogHeights(traces []matrix.Matrix) []int {
	heights := make([]int, len(traces))
	for i, t := range traces {
		heights[i] = ntt.Log(t.Height())
	}
	return heights
}

// PutTraces frees the buffers of traces, which must not be used again.
func PutTraces(traces []matrix.Matrix) {
	for _, t := range traces {
		t.Put()
	}
}

// PutDeferred frees the input columns of deferred traces, whose other columns are computed on demand.
func PutDeferred(deferred []*matrix.Deferred) {
	for _, d := range deferred {
		if d != nil {
			d.Given.Put()
		}
	}
}
