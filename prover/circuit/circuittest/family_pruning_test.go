package circuittest_test

import (
	"rpp-node/prover/circuit/pruning"
	"rpp-node/prover/circuit/pruning/pruningtest"
)

func init() {
	register(pruning.Family, pruningtest.NegativeCases, map[string]string{
		"chain 2b4a31dca823bd3f": "blocks count from 0: the keys of the roots are those of blocks 0 and on, and each is taken once",
		"chain f00a3222de142759": "the last row is the end: the slots' tally is taken once, where end is 1",
		"chain e92685c35b84005d": "only an empty list of removed ids gets its block here: Sponge takes one block 0 of the list, which is the first removed id's if there is one",
		"slot bebd75149c8ddbe2":  "real is 0 or 1: where it is not 1 the leaf is the empty one, and where it is not 0 the leaf is the hash of an id",
		"slot 6a2a1bfa8b19747a":  "keep is 0 or 1: as often as it says the leaf is sent to the pruned tree, which takes each of its leaves once",
		"slot 47ed07ce63da1abf":  "only what is there is kept: otherwise the list of removed ids would lose a block that it does not have",
		"slot 5e53597b46aaa687":  "ranks begin with 0: otherwise leaves would be sent behind the end of the pruned tree, and none to its beginning",
		"slot fcd5dc5b29799808":  "removed ids are counted from 0: Sponge takes the blocks of their list from 0 on",
	})
}
