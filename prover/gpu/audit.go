package gpu

import (
	"fmt"

	"rpp-node/prover/merkle"
	"rpp-node/prover/shard"
)

// auditPaths is how many leaves of a subtree are hashed again, with all nodes and rows above them.
const auditPaths = 32

// audit has the processor make samples of a subtree again. Trees need it most: a wrong number spoils a
// proof, but a wrong node that no query meets gives another proof that is valid. The tree itself chooses
// the samples: against faults, not against an enemy.
func (r *run) audit(t *subtree) {
	leaves, seed, suite := make([]uint32, auditPaths), t.top[0], r.job.Suite
	for i := range leaves {
		seed = suite.Compress(&seed, &t.top[i*len(t.top)/auditPaths])
		leaves[i] = seed[0] % uint32(t.leaves)
	}
	var wanted []uint32 // level by level, the pairs of children on each path
	for width := t.leaves / 2; width >= len(t.top); width /= 2 {
		for _, i := range t.above(leaves, width) {
			wanted = append(wanted, 2*(uint32(width)+i), 2*(uint32(width)+i)+1)
		}
	}
	pairs := digests(r.pick(t.nodes, wanted).Values)
	made, hashed := make([]merkle.Digest, auditPaths), make([]merkle.Digest, auditPaths)
	for width := t.leaves; r.err == nil; width /= 2 {
		places := t.above(leaves, width)
		v, rows := t.blocks[width]
		if rows {
			suite.HashRows(hashed, merkle.Rows(r.pick(v, places)))
		}
		for k, i := range places {
			if width == t.leaves {
				made[k] = hashed[k]
			} else if rows {
				made[k] = suite.Compress(&made[k], &hashed[k])
			}
			if width > len(t.top) {
				pairs[2*k+int(i%2)] = made[k]
			} else if made[k] != t.top[i] && r.err == nil {
				r.err = fmt.Errorf("%w: the Merkle path from leaf %d of %d differs from the path that the CPU computes", shard.ErrWrong, leaves[k], t.leaves)
			}
		}
		if width == len(t.top) {
			return
		}
		suite.CompressPairs(made, pairs[:2*auditPaths])
		pairs = pairs[2*auditPaths:]
	}
}
