package steps

import (
	"slices"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/gpu/internal/driver"
)

type wordKey struct {
	log    int
	shards shardRange
}

// reduce returns the reduced openings of a range's rows of one log height.
func (r *run[T]) reduce(h int, shards shardRange) driver.Buffer {
	if word, ok := r.reduced[wordKey{h, shards}]; ok {
		return word
	}
	j, x, c := r.job, r.x, r.seen.Claims
	first, n := shards.from*r.shardLength(h), shards.count()*r.shardLength(h)
	word := r.newColumns(n, x.D)
	r.wipe(word)
	var inverses []driver.Buffer
	for ri, round := range j.Rounds {
		for i, m := range round.Mats {
			if j.LDELog(&m) != h {
				continue
			}
			var pairs []T
			for k, z := range shard.OpeningPoints(j, &m, r.seen.Zeta) {
				if pairs = append(pairs, c.Starts[ri][i][k], c.Sums[ri][i][k]); k == len(inverses) {
					inverses = append(inverses, r.reciprocals(z, first, first+n))
				}
			}
			r.fri.reduce(reduceArgs{
				word: word.buffer, m: r.part(r.commitment(round.Kind).mats[i], shards), width: m.Width,
				alphas: r.extConstants(x.Powers(c.Alpha, m.Width)...), claims: r.extConstants(pairs...), points: len(pairs) / 2,
				here: inverses[0], next: inverses[len(inverses)-1],
			})
		}
	}
	r.Free(inverses...)
	r.reduced[wordKey{h, shards}] = word.buffer
	return word.buffer
}

// codeword returns a range's part of the codeword after so many rounds, with the input of its height rolled in if
// that is cut.
func (r *run[T]) codeword(rounds int, shards shardRange) driver.Buffer {
	log := r.job.LogCodeword(rounds)
	if rounds == 0 {
		return r.reduce(log, shards)
	} else if word, ok := r.words[wordKey{log, shards}]; ok {
		return word
	}
	word, arity := r.codeword(rounds-1, shards), r.job.Arities[rounds-1]
	input, roll := word, slices.Contains(r.job.CutHeights(), log)
	if roll {
		input = r.reduce(log, shards)
	}
	var squares []T
	for level := range arity + 1 {
		squares = append(squares, r.x.Exp2(r.seen.Betas[rounds-1], level))
	}
	betas := r.extConstants(squares...)
	for level := 0; level < arity; level += groupLevels {
		length, levels := r.shardLength(log+arity-1-level), min(arity-level, groupLevels)
		n := shards.count() * length
		folded := r.alloc(n >> (levels - 1) * r.x.D)
		r.fri.fold(foldArgs{
			items: n, to: folded, word: word, twiddles: r.inverses, start: shards.from * length,
			betas: betas, first: level, levels: levels, input: input, roll: roll && level+levels == arity,
		})
		if level > 0 {
			r.Free(word)
		}
		word = folded
	}
	r.words[wordKey{log, shards}] = word
	return word
}

// gather downloads a range's part of the codeword, and of every shorter input.
func (r *run[T]) gather(out results[T], shards shardRange) {
	rounds := len(r.seen.Betas)
	top := r.job.LogCodeword(rounds)
	byHeight := map[int][]T{top: r.downloadExt(r.codeword(rounds, shards), shards.count()*r.shardLength(top))}
	for _, h := range r.job.CutHeights() {
		if h < top {
			byHeight[h] = r.downloadExt(r.reduce(h, shards), shards.count()*r.shardLength(h))
		}
	}
	for at, result := range out {
		if !shards.contains(at) {
			continue
		}
		result.Values = map[int][]T{}
		for h, values := range byHeight {
			result.Values[h] = portion(values, at-shards.from, shards.count())
		}
	}
}
