package jobspec

import (
	"errors"

	"rpp-node/cluster/fault"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/engine"
	"rpp-node/prover/system/verifier"
)

// AggregateError gives a stable code to an error from planning an aggregation, or from verifying an aggregate.
func AggregateError(err error) error {
	_, rejected := errors.AsType[*engine.Rejection](err)
	_, invalid := errors.AsType[*verifier.Error](err)
	switch {
	case errors.Is(err, aggregate.ErrSet):
		e := fault.New(fault.CodeAggregateSet, "%w", err)
		e.Remedy = "use an aggregate of this cluster's chain and software version, or aggregate the proofs again"
		return e
	case errors.Is(err, bundle.ErrLink):
		e := fault.New(fault.CodeLink, "%w", err)
		e.Remedy = "give the inputs in the order of their chain, with all segments of each block, or mark an unrelated proof as loose"
		return e
	case rejected, invalid:
		return fault.New(fault.CodeProofRejected, "%w", err)
	}
	return fault.New(fault.CodeAggregateInput, "%w", err)
}
