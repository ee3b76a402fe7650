package proving

import (
	"errors"

	"rpp-node/prover/driver"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// Accelerate makes an attempt, which returns ErrFault if its proof is invalid. The accelerator of the
// options is blamed for that only if the processor does better: a fault of the program must not cost a
// cluster its GPUs.
//
// Deprecated: Make, Order.Make and Custom.ProveChecked apply this rule themselves.
func Accelerate[T any](o Options, attempt func(Options) (T, error)) (none T, _ error) {
	made, proofErr := attempt(o)
	if o.Accelerator == nil || !errors.Is(proofErr, ErrFault) {
		return made, proofErr
	}
	o.Accelerator, o.Checked, o.Begin = nil, nil, nil
	if _, err := attempt(o); err != nil {
		return none, err
	}
	return none, driver.BlameGPU(proofErr)
}

// AcceleratedFootprint is CustomFootprint for a proof on an accelerator. The CPU may have to finish that
// proof, and it then keeps the values from which each commitment is extended.
func AcceleratedFootprint(s *system.System, st *verifier.Statement, workers int) stark.Footprint {
	return driver.Dimensions{Sys: s, Statement: st, Workers: workers}.Footprint(driver.Mode{GPU: true})
}

// Splittable reports whether helpers can share the proofs of a user's circuit.
//
// Deprecated: they can share the proofs of every circuit.
func Splittable(*system.System) bool { return true }
