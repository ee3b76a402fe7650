package main

import (
	"rpp-node/cluster/identity/identitytest"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/testenv"
)

func init() {
	// These tests create many clusters and proofs. None of them is about the cost of a passphrase or of grinding.
	identitytest.SealCheaply()
	testenv.UseRecordedNonces()
	// Operators run the tests on their nodes, where a command without --data would act on the real cluster.
	remote.InstalledDataDir = "/dev/null/rpp"
}
