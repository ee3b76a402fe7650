package circuittest_test

import (
	"rpp-node/prover/circuit/uptime"
	"rpp-node/prover/circuit/uptime/uptimetest"
)

func init() {
	register(uptime.Family, uptimetest.NegativeCases, map[string]string{
		"beat 05b79ece435f03f4": "real is 0 or 1: it is how often Sponge takes the row's blocks, and the time moves on only where it is 1",
		"beat 9b365a4b51d9d8ae": "used is 0 or 1: it is how often Sponge takes the window's records, and where it is neither, the root stays and with it the record, so that no hour has passed",
		"beat 95ad348c72234960": "the upper part of a leaf's number is a byte: the slot bounds the number already, and its place in the tree is the validator's own business",
	})
}
