//width:31

package lookup

import (
	"rpp-node/prover/field"
)

// The generic types for the element type field.E, which holds the extensions of degree 4 and 5.
type (
	Challenges = ChallengesOf[field.E]
)
