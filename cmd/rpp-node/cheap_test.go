package main

import (
	"rpp-node/cluster/identity/identitytest"
	"rpp-node/prover/testenv"
)

// These tests create many clusters and proofs. None of them is about the cost of a passphrase or of grinding.
func init() {
	identitytest.SealCheaply()
	testenv.UseRecordedNonces()
}
