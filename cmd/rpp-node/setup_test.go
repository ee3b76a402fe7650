package main

import (
	"os"

	"rpp-node/cluster/network/identity/identitytest"
	"rpp-node/cluster/node/nodetest"
	"rpp-node/cmd/rpp-node/internal/remembered"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/platform/testenv"
)

func init() {
	// These tests create many clusters and proofs. None of them is about the cost of a passphrase or of grinding.
	identitytest.SealCheaply()
	testenv.UseRecordedNonces()
	// With the usual timeouts, a busy machine causes elections and refusals that no script expects.
	nodetest.StretchTimeouts(5)
	// Operators run the tests on their nodes, where a command without --data would act on the real cluster.
	remote.InstalledDataDir = "/dev/null/rpp"
	// Scripts start this program with their own environment. A script that tests the remembered identity names a folder.
	if os.Getenv(remembered.Variable) == "" {
		_ = os.Setenv(remembered.Variable, "off") // The call fails only for text that an environment cannot contain.
	}
}
