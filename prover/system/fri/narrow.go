//width:31

package fri

import (
	"rpp-node/prover/field"
)

// The generic types for the element type field.E, which holds the extensions of degree 4 and 5.
type (
	Opening  = OpeningOf[field.E]
	Mat      = MatOf[field.E]
	Round    = RoundOf[field.E]
	Verifier = VerifierOf[field.E]
)
