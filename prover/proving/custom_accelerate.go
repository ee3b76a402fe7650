package proving

import (
	"bytes"
	"errors"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/mask"
	"rpp-node/prover/matrix"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// AcceleratedFootprint is CustomFootprint for a proof on an accelerator. The CPU may have to finish that
// proof, and it then keeps the values from which each commitment is extended.
func AcceleratedFootprint(s *system.System, st *verifier.Statement, workers int) stark.Footprint {
	f := seated(CustomFootprint(s, st, workers, false), &stark.Key{Sys: s}, st.LogHeights)
	var values int64
	for _, r := range s.Rounds(st.LogHeights) {
		if r.Kind == system.Preprocessed || r.Kind == system.Main && !s.Hides() { // the key's, or counted by seated
			continue
		}
		for _, m := range r.Mats {
			values += field.WordBytes * int64(m.Width) << m.LogHeight
		}
	}
	if s.Hides() { // the values before masking, which have half as many rows
		values += values / 2
	}
	f.Peak += values
	for stage := range f.Mapped {
		f.Mapped[stage] += values
	}
	return f
}

// ProveChecked is ProveWithSeed for options that may have an accelerator, which must support the circuit
// (package capability). It verifies a proof to which the accelerator has contributed. If there is no valid
// proof, the CPU proves again: the error wraps shard.ErrWrong only if the CPU's outcome is different.
func (c *Custom) ProveChecked(st *verifier.Statement, traces []matrix.Matrix, seed *[mask.SeedBytes]byte, o stark.Options) ([]byte, error) {
	if o.Accelerator == nil {
		return c.ProveWithSeed(st, traces, seed, o)
	}
	defer putAll(traces)
	w := c.masked(st, traces, seed)
	o.Consume = false
	proof, spoiled := c.prove(w, o)
	if spoiled == nil {
		spoiled = verifier.VerifyBytesOn(o.Device.For, c.Sys, st, proof, definition.MaxProofBytes)
	} else if !endsWithoutProof(spoiled) {
		return nil, spoiled
	}
	if spoiled == nil {
		return proof, nil
	}
	// Our verifier refuses some proofs that Plonky3 accepts, such as those of tables below the Merkle cap.
	o.Accelerator, o.Begin = nil, nil
	if again, err := c.prove(w, o); err != nil || bytes.Equal(again, proof) {
		return again, err
	}
	return nil, blameAccelerator(spoiled)
}

// endsWithoutProof reports whether an error of the prover comes from a false witness or a false result.
func endsWithoutProof(err error) bool {
	return errors.Is(err, stark.ErrContradiction) || errors.Is(err, stark.ErrResult) || errors.Is(err, system.ErrZeta)
}
