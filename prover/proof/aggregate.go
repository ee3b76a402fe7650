package proof

import (
	"cmp"
	"fmt"

	"rpp-node/prover/aggregate"
	"rpp-node/prover/soundness"
)

// VerifyAggregate verifies an aggregate file with the default settings. See [Verifier.VerifyAggregate].
func VerifyAggregate(file []byte, chain uint64) (*aggregate.Verified, error) {
	return standard.VerifyAggregate(file, chain)
}

// VerifyAggregate checks that file is a valid aggregate for the given chain ID, and returns what it
// states. The caller must still check that the chains of its record start where they should, and must
// check the leaves' other public values, which [aggregate.Verified.AllLeaves] returns.
// [aggregate.Verified.Leaves] says which of them are unseen. Every error wraps [ErrRejected].
//
// MinVersion applies to every circuit that the aggregate's set allows. To judge only the circuits of
// its leaves, leave MinVersion at 0 and call [aggregate.Leaves.CheckMinVersion].
func (v *Verifier) VerifyAggregate(file []byte, chain uint64) (*aggregate.Verified, error) {
	a, err := aggregate.SetOf(chain).Verify(file)
	if err == nil {
		err = a.CheckMinVersion(v.MinVersion)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRejected, err)
	}
	if floor := cmp.Or(v.Floor, soundness.DefaultFloor); !(a.Bits >= floor) {
		return nil, fmt.Errorf("%w: the aggregate has %.2f proven bits, but the minimum is %g", ErrRejected, a.Bits, floor)
	}
	return a, nil
}
