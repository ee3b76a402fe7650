package proof

import (
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/system/weakness"
)

// The packages that declare these types are not public, so a program names the types through this package.
type (
	// Span has the roots before and after the proofs of a [Bundle].
	Span = bundle.Span
	// WeaknessError refuses a circuit that can prove a false statement.
	WeaknessError = weakness.Error
)
