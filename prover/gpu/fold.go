package gpu

import (
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
)

type wordKey struct{ log, shard int }

// length is that of a shard of a codeword.
func (r *run) length(log int) int { return 1 << (log - r.job.Plan.LogShards) }

// reduce returns the reduced openings of a shard's rows of one log height.
func (r *run) reduce(h, at int) driver.Buffer {
	if word, ok := r.reduced[wordKey{h, at}]; ok {
		return word
	}
	j, x, n, c := r.job, r.x, r.length(h), r.seen.Claims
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
					inverses = append(inverses, r.ratios(field.E{}, x.One(), z, at*n, (at+1)*n))
				}
			}
			alphas, claims := r.extConstants(x.Powers(c.Alpha, m.Width)...), r.extConstants(pairs...)
			r.launch(source.FRI.For(x), "reduce", n, 1, word.buffer, r.part(r.commitment(round.Kind).mats[i], at), m.Width,
				alphas, claims, len(pairs)/2, inverses[0], inverses[len(inverses)-1])
		}
	}
	r.free(inverses...)
	r.reduced[wordKey{h, at}] = word.buffer
	return word.buffer
}

// codeword returns a shard of the codeword after so many rounds, with the input of its height rolled in if
// that is cut.
func (r *run) codeword(rounds, at int) driver.Buffer {
	log := r.job.LogCodeword(rounds)
	if rounds == 0 {
		return r.reduce(log, at)
	} else if word, ok := r.words[wordKey{log, at}]; ok {
		return word
	}
	word, arity := r.codeword(rounds-1, at), r.job.Arities[rounds-1]
	input, roll := word, slices.Contains(r.job.CutHeights(), log)
	if roll {
		input = r.reduce(log, at)
	}
	var squares []field.E
	for level := range arity + 1 {
		squares = append(squares, r.x.Exp2(r.seen.Betas[rounds-1], level))
	}
	betas := r.extConstants(squares...)
	for level := range arity {
		n := r.length(log + arity - 1 - level)
		half := r.alloc(n * r.x.D)
		r.launch(source.FRI.For(r.x), "fold", n, 1, half, word, r.inverses, at*n, betas, level, input, roll && level == arity-1)
		if level > 0 {
			r.free(word)
		}
		word = half
	}
	r.words[wordKey{log, at}] = word
	return word
}

// gather downloads a shard of the codeword, and of every shorter input.
func (r *run) gather(at int) map[int][]field.E {
	rounds := len(r.seen.Betas)
	top := r.job.LogCodeword(rounds)
	out := map[int][]field.E{top: r.downloadExt(r.codeword(rounds, at), r.length(top))}
	for _, h := range r.job.CutHeights() {
		if h < top {
			out[h] = r.downloadExt(r.reduce(h, at), r.length(h))
		}
	}
	return out
}
