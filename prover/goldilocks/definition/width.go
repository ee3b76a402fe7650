package definition

import (
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/challenger"
)

const (
	// version is that of statements and traces. Every definition has the parameters of hiding, which may be zero.
	version, plainVersion, hidingVersion = 2, 3, 3

	ownFields, otherFields    = "Goldilocks", "a 31-bit field"
	lastSuite, lastChallenger = merkle.Poseidon2W12W8, challenger.Duplex12
)
