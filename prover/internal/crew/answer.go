package crew

import (
	"maps"
	"math"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// answer is the result of a step for one shard. It has no structure of its own: whoever asks knows every
// length, and reads into a blank result.
type answer struct {
	job    *shard.Job
	result *shard.Result
}

func (m answer) visit(c *coder) {
	x, most := m.job.Sys.Ext, uint32(math.MaxUint32)
	if h := m.job.Sys.Hash; h == merkle.Poseidon2 || h == merkle.Poseidon2W16 {
		most = x.Base.Modulus() - 1
	}
	r := m.result
	for k := range r.Digests {
		c.words(r.Digests[k][:], most)
	}
	for _, k := range slices.Sorted(maps.Keys(r.Values)) {
		c.exts(x, r.Values[k])
	}
	for _, sum := range r.Sums {
		for _, point := range sum.Points {
			c.exts(x, point)
		}
	}
	for _, row := range slices.Concat(r.Opened...) {
		c.elems(x, row)
	}
	number(c, &r.Nonce, x.Base.Modulus())
}

// blank returns a result of the shape that a step has for a shard.
func blank(j *shard.Job, s *shard.Step, i int) shard.Result {
	r := shard.Result{Values: map[int][]field.E{}}
	switch s.Kind {
	case shard.Commit, shard.CommitFold:
		r.Digests = make([]merkle.Digest, 1<<min(j.CrownLog(), j.LogLeaves(s.Tree))/j.Shards())
	case shard.Evaluate:
		for table, m := range j.Round(system.Main).Mats {
			if from, to := j.Among(&m, j.LogQuotient(table), i); from < to {
				r.Values[table] = make([]field.E, to-from)
			}
		}
	case shard.Open:
		r.Sums = blankSums(j, s, i)
	case shard.Gather:
		top := j.LogCodeword(len(s.Seen.Betas))
		for _, h := range append(j.CutHeights(), top) {
			if h <= top {
				r.Values[h] = make([]field.E, 1<<h/j.Shards())
			}
		}
	case shard.Query:
		for _, n := range s.Nodes {
			if j.Owner(n) == i {
				r.Digests = append(r.Digests, merkle.Digest{})
			}
		}
		leaves := 1 << j.LogLeaves(s.Tree)
		for _, leaf := range s.Rows {
			if j.Owner(tree.Node{Width: leaves, Index: leaf}) == i {
				r.Opened = append(r.Opened, blankRows(j, s.Tree))
			}
		}
	}
	return r
}

func blankSums(j *shard.Job, s *shard.Step, i int) (sums []shard.OpenSum) {
	for _, round := range j.Rounds {
		for k, m := range round.Mats {
			if from, to := j.Opens(s, &m, i); from < to {
				sum := shard.OpenSum{Round: round.Kind, Mat: k}
				for range j.Points(&m, field.E{}) {
					sum.Points = append(sum.Points, make([]field.E, m.Width))
				}
				sums = append(sums, sum)
			}
		}
	}
	return sums
}

func blankRows(j *shard.Job, id shard.TreeID) [][]field.Elem {
	if id.Folding {
		return [][]field.Elem{make([]field.Elem, j.Sys.Ext.D<<j.Arities[id.Index])}
	}
	mats := j.Round(id.Round).Mats
	rows := make([][]field.Elem, len(mats))
	for k := range mats {
		if j.Sharded(&mats[k]) {
			rows[k] = make([]field.Elem, mats[k].Width)
		}
	}
	return rows
}
