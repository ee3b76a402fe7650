package gpu

import (
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
)

type wordKey struct {
	log    int
	shards shardRange
}

// reduce returns the reduced openings of a range's rows of one log height.
func (r *run) reduce(h int, shards shardRange) driver.Buffer {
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
			var pairs []field.E
			for k, z := range j.Points(&m, r.seen.Zeta) {
				if pairs = append(pairs, c.Starts[ri][i][k], c.Sums[ri][i][k]); k == len(inverses) {
					inverses = append(inverses, r.reciprocals(z, first, first+n))
				}
			}
			alphas, claims := r.extConstants(x.Powers(c.Alpha, m.Width)...), r.extConstants(pairs...)
			r.launch(source.FRI.For(x), "reduce", n, 1, word.buffer, r.part(r.commitment(round.Kind).mats[i], shards), m.Width,
				alphas, claims, len(pairs)/2, inverses[0], inverses[len(inverses)-1])
		}
	}
	r.free(inverses...)
	r.reduced[wordKey{h, shards}] = word.buffer
	return word.buffer
}

// codeword returns a range's part of the codeword after so many rounds, with the input of its height rolled in if
// that is cut.
func (r *run) codeword(rounds int, shards shardRange) driver.Buffer {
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
	var squares []field.E
	for level := range arity + 1 {
		squares = append(squares, r.x.Exp2(r.seen.Betas[rounds-1], level))
	}
	betas := r.extConstants(squares...)
	for level := 0; level < arity; level += groupLevels {
		length, levels := r.shardLength(log+arity-1-level), min(arity-level, groupLevels)
		n := shards.count() * length
		folded := r.alloc(n >> (levels - 1) * r.x.D)
		r.launch(source.FRI.For(r.x), "fold", n, 1, folded, word, r.inverses, shards.from*length, betas, level, levels, input, roll && level+levels == arity)
		if level > 0 {
			r.free(word)
		}
		word = folded
	}
	r.words[wordKey{log, shards}] = word
	return word
}

// gather downloads a range's part of the codeword, and of every shorter input.
func (r *run) gather(out results, shards shardRange) {
	rounds := len(r.seen.Betas)
	top := r.job.LogCodeword(rounds)
	byHeight := map[int][]field.E{top: r.downloadExt(r.codeword(rounds, shards), shards.count()*r.shardLength(top))}
	for _, h := range r.job.CutHeights() {
		if h < top {
			byHeight[h] = r.downloadExt(r.reduce(h, shards), shards.count()*r.shardLength(h))
		}
	}
	for at, result := range out {
		if !shards.contains(at) {
			continue
		}
		result.Values = map[int][]field.E{}
		for h, values := range byHeight {
			result.Values[h] = portion(values, at-shards.from, shards.count())
		}
	}
}
