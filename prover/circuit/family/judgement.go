package family

import (
	"errors"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
)

// Judgement is all that is settled before a proof is looked at.
type Judgement struct {
	Report  soundness.Report
	sys     *system.System
	variant *circuit.Variant
	chainID uint64
	heights []int
}

// Begin settles what proofs under a key, on a chain, at those heights are judged by: the
// key must be one of this release's (derive.System), the heights the key's, the bits at
// least floor.
func Begin(vk *key.Verifying, chainID uint64, logHeights []int, floor float64) (*Judgement, error) {
	if err := vk.CheckHeights(logHeights); err != nil {
		return nil, err
	}
	sys, v, err := derive.System(vk, chainID)
	if err != nil {
		return nil, err
	}
	r, err := acceptable(vk, sys, logHeights, floor)
	return &Judgement{Report: r, sys: sys, variant: v, chainID: chainID, heights: logHeights}, err
}

// Verify decides whether a proof, in upstream's encoding, shows those public values, and
// whether they are a statement of the chain at all.
func (j *Judgement) Verify(publics [][]field.Elem, proof []byte) error {
	if err := CheckPublics(j.variant, publics, j.chainID); err != nil {
		return err
	}
	return verifier.VerifyBytes(j.sys, &verifier.Statement{LogHeights: j.heights, Publics: publics}, proof, codec.MaxProofBytes)
}

// acceptable refuses heights that the key does not list and bits below the floor.
func acceptable(vk *key.Verifying, sys *system.System, heights []int, floor float64) (soundness.Report, error) {
	if err := vk.CheckHeights(heights); err != nil {
		return soundness.Report{}, err
	}
	r, err := key.Analyse(sys, heights)
	if err != nil {
		return r, err
	}
	return r, vk.Profile.CheckFloor(r, floor)
}

// CheckPublics refuses public values that are no statement of the key's circuit on a chain.
func CheckPublics(v *circuit.Variant, publics [][]field.Elem, chainID uint64) error {
	err := v.CheckPublics(publics, chainID)
	switch {
	case errors.Is(err, circuit.ErrChain):
		return &engine.Rejection{Code: CodeChain, Err: err}
	case err != nil:
		return &engine.Rejection{Code: CodeStatement, Err: err}
	}
	return nil
}
