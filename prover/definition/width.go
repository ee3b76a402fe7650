//width:31

package definition

import (
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/challenger"
)

const (
	// version is that of statements and traces. A definition has hidingVersion if it hides, and otherwise plainVersion.
	version, plainVersion, hidingVersion = 1, 1, 2

	ownFields, otherFields    = "a 31-bit field", "Goldilocks"
	lastSuite, lastChallenger = merkle.BLAKE3, challenger.BLAKE3
)
