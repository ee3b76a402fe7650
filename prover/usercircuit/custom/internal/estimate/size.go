package estimate

import (
	"math"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

// The encoded size of a digest. Each of the four lanes of a Keccak digest is a varint, which takes
// 9 or 10 bytes with equal probability.
const (
	digestBytes     = 32
	laneDigestBytes = 38
)

// ProofBytes estimates the size of a proof with the given heights. The exact size depends on how
// many Merkle nodes the paths of the queries share.
func ProofBytes(s *system.System, logHeights []int) int64 {
	queries, logRows := float64(s.FRI.NumQueries), slices.Max(logHeights)+s.LogCosets()
	// lists counts the lists that one query opens. Each list begins with its length.
	var digests, lists, nextRows float64
	for _, r := range s.Rounds(logHeights) {
		tallest := 0
		for _, m := range r.Mats {
			tallest = max(tallest, m.LogHeight+s.FRI.LogBlowup)
			if m.Next {
				nextRows += float64(field.WordBytes * s.Ext.D * m.Width)
			}
		}
		digests += treeDigests(tallest, s.FRI.CapHeight, queries)
		lists += float64(1 + len(r.Mats))
	}
	for _, arity := range s.Arities(logHeights) {
		logRows -= arity
		digests += treeDigests(logRows, s.Protocol().FoldCapHeight, queries)
		lists++
	}
	if s.Hiding().Salt > 0 {
		lists *= 2
	}
	size := float64(digestBytes)
	if s.Hash == merkle.Keccak {
		size = laneDigestBytes
	}
	return s.LeastProofBytes(logHeights) + int64(nextRows+digests*size+lists*queries)
}

// treeDigests is the expected number of digests that a proof has of one tree: its cap, and each
// node that lies on no query's path while its sibling does.
func treeDigests(logLeaves, capHeight int, queries float64) float64 {
	top := merkle.LogCap(capHeight, logLeaves)
	digests := math.Ldexp(1, top)
	for level := top + 1; level <= logLeaves; level++ {
		nodes := math.Ldexp(1, level)
		digests += nodes * (math.Pow(1-1/nodes, queries) - math.Pow(1-2/nodes, queries))
	}
	return digests
}
