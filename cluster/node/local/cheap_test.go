package local

import (
	"rpp-node/cluster/network/identity/identitytest"
	"rpp-node/cluster/node/nodetest"
	"rpp-node/prover/platform/testenv"
)

// These tests create many clusters and proofs. None of them is about the cost of a passphrase or of grinding.
func init() {
	identitytest.SealCheaply()
	testenv.UseRecordedNonces()
	// Several clusters share this process, and perhaps a busy machine. A gate keeps the timeouts that it configures.
	if !testenv.InGate() {
		nodetest.StretchTimeouts(10)
	}
}
