package proof

import (
	"cmp"
	"fmt"

	"rpp-node/prover/aggregate"
	"rpp-node/prover/system/soundness"
)

// VerifyAggregate verifies an aggregate file with the default settings. See [Verifier.VerifyAggregate].
func VerifyAggregate(file []byte, chain uint64, itemsFiles ...[]byte) (*aggregate.Verified, error) {
	return standard.VerifyAggregate(file, chain, itemsFiles...)
}

// VerifyAggregate checks that file is a valid aggregate for the given chain ID and that the items files show all its
// leaves, and returns what it states. The caller must still check that the chains of its record start where they
// should, and must check the leaves' public values, which [aggregate.Verified.AllLeaves] returns. Every error wraps
// [ErrRejected]. If a leaf is not shown, the error also wraps [aggregate.ErrUnseen].
func (v *Verifier) VerifyAggregate(file []byte, chain uint64, itemsFiles ...[]byte) (*aggregate.Verified, error) {
	a, err := aggregate.SetOf(chain).Verify(file)
	if err == nil {
		err = v.checkLeaves(a, itemsFiles)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRejected, err)
	}
	if floor := cmp.Or(v.Floor, soundness.DefaultFloor); !(a.Bits >= floor) {
		return nil, fmt.Errorf("%w: the aggregate has %.2f proven bits, but the minimum is %g", ErrRejected, a.Bits, floor)
	}
	return a, nil
}

func (v *Verifier) checkLeaves(a *aggregate.Verified, itemsFiles [][]byte) error {
	leaves, err := a.Leaves(itemsFiles...)
	if err != nil {
		return err
	}
	if err := leaves.CheckAllShown(); err != nil && !v.AcceptUnseenLeaves {
		return fmt.Errorf("%w; pass these files to VerifyAggregate, or set Verifier.AcceptUnseenLeaves", err)
	}
	return leaves.CheckMinVersion(v.MinVersion)
}
