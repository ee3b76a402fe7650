package circuittest_test

import (
	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/circuit/consensus/consensustest"
)

func init() {
	register(consensus.Family, consensustest.NegativeCases, map[string]string{
		"vote 2669c445ee21d81f": "the upper part of a leaf's number is a byte: the vote fixes the number, and its place in the tree is the validator's own business",
	})
}
