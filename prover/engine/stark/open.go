package stark

import (
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
)

// open evaluates every polynomial at its points. Shards give partial sums.
func (c *coordinator[T]) open() ([][][][]T, error) {
	j, x := c.job, c.sys.X
	out := make([][][][]T, len(j.Rounds))
	place := map[system.RoundKind]int{}
	opener := shard.NewOpenerOf(j, c.dev.For, c.seen.Zeta)
	for r := range j.Rounds {
		kind := j.Rounds[r].Kind
		place[kind] = r
		out[r] = make([][][]T, len(j.Rounds[r].Mats))
		for m := range j.Rounds[r].Mats {
			if mat := &j.Rounds[r].Mats[m]; !j.Sharded(mat) {
				out[r][m] = opener.Sums(mat, c.own.Whole(kind, m), 0)
			}
		}
	}
	results, err := c.step(c.cut(), shard.StepOf[T]{Kind: shard.Open, Spread: c.shared})
	if err != nil {
		return nil, err
	}
	for _, res := range results {
		for _, s := range res.Sums {
			dst := &out[place[s.Round]][s.Mat]
			if *dst == nil {
				*dst = s.Points
				continue
			}
			for k := range s.Points {
				for i, v := range s.Points[k] {
					(*dst)[k][i] = x.Add((*dst)[k][i], v)
				}
			}
		}
	}
	return out, nil
}

// splitCodewords separates the opened values of the random columns from those of the other columns.
func (c *coordinator[T]) splitCodewords(opened [][][][]T) (values, codewords [][][][]T) {
	for r, matrices := range opened {
		random := c.job.Sys.RandomColumns(c.job.Rounds[r].Kind)
		front, back := make([][][]T, len(matrices)), make([][][]T, len(matrices))
		for m, points := range matrices {
			for _, v := range points {
				n := len(v) - random
				front[m], back[m] = append(front[m], v[:n:n]), append(back[m], v[n:])
			}
		}
		values, codewords = append(values, front), append(codewords, back)
	}
	return values, codewords
}

// fillOpened puts the opened values, given by commitment, matrix and point, into the proof.
func (c *coordinator[T]) fillOpened(p *codec.ProofOf[T], opened [][][][]T) {
	if c.job.Sys.Hides() {
		opened, p.Codewords = c.splitCodewords(opened)
	}
	for r := range c.job.Rounds {
		for m, mat := range c.job.Rounds[r].Mats {
			o, points := &p.Instances[mat.Table], opened[r][m]
			var next []T
			if mat.Next {
				next = points[1]
			}
			switch c.job.Rounds[r].Kind {
			case system.Main:
				o.MainLocal, o.MainNext = points[0], next
			case system.Quotient:
				o.Quotient = append(o.Quotient, points[0])
			case system.Preprocessed:
				o.PrepLocal, o.PrepNext = points[0], next
			case system.Permutation:
				o.PermLocal, o.PermNext = points[0], next
			case system.Random:
				o.Random = points[0]
			}
		}
	}
}
