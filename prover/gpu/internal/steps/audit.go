package steps

import (
	"fmt"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
)

// sequence is the state of a generator of pseudo-random words: Knuth's linear congruential one for MMIX.
type sequence uint64

func (s *sequence) next() uint32 {
	*s = *s*6364136223846793005 + 1442695040888963407
	return uint32(*s >> 32)
}

// element returns a pseudorandom element.
func (s *sequence) element(f *field.Field) field.Elem {
	var word field.Word
	for k := range field.ElemWords {
		word |= field.Word(s.next()) << (32 * k)
	}
	return field.Elem(word % f.Modulus())
}

// paths are samples of a subtree, from some leaves to its top.
type paths struct {
	leaves []uint32
	pairs  matrix.Matrix         // level by level, the two children of each node on a path
	rows   map[int]matrix.Matrix // by the width of the level that hashes them in
}

// audit has the CPU hash samples of a subtree again, whose top level has the given width. Trees need this most:
// a wrong number makes a proof invalid, but a wrong node that no query meets gives another proof that is valid.
//
// The samples arrive with the top, and run.Do decides when they are checked. They are drawn from
// the trees that the device has made before, which is enough against faults, but not against an enemy.
func (r *run[T]) audit(t *subtree, suite merkle.Suite, top int) {
	p := paths{leaves: make([]uint32, gpusize.AuditPaths), rows: map[int]matrix.Matrix{}}
	for i := range p.leaves {
		p.leaves[i] = r.samples.next() % uint32(t.leaves)
	}
	var children []uint32
	for width := t.leaves; width >= top; width /= 2 {
		places := t.above(p.leaves, width)
		if v, ok := t.blocks[width]; ok {
			p.rows[width] = r.pick(v, places)
		}
		for _, i := range places {
			if width < t.leaves {
				children = append(children, 2*(uint32(width)+i), 2*(uint32(width)+i)+1)
			}
		}
	}
	p.pairs = r.pick(t.nodes, children)
	r.then(func() {
		r.checkLater(func() error { return p.check(suite, t) })
		r.samples ^= sequence(t.top[0][0])<<32 | sequence(t.top[0][1])
	})
}

// check hashes the paths, and compares their ends with the top of the subtree.
func (p *paths) check(suite merkle.Suite, t *subtree) error {
	pairs := digests(p.pairs.Values)
	made, hashed := make([]merkle.Digest, gpusize.AuditPaths), make([]merkle.Digest, gpusize.AuditPaths)
	suite.HashRows(made, merkle.Rows(p.rows[t.leaves]))
	for width := t.leaves; width > len(t.top); width /= 2 {
		for k, i := range t.above(p.leaves, width) {
			pairs[2*k+int(i%2)] = made[k]
		}
		suite.CompressPairs(made, pairs[:2*gpusize.AuditPaths])
		if rows, ok := p.rows[width/2]; ok {
			suite.HashRows(hashed, merkle.Rows(rows))
			for k := range made {
				pairs[2*k], pairs[2*k+1] = made[k], hashed[k]
			}
			suite.CompressPairs(made, pairs[:2*gpusize.AuditPaths])
		}
		pairs = pairs[2*gpusize.AuditPaths:]
	}
	for k, i := range t.above(p.leaves, len(t.top)) {
		if made[k] != t.top[i] {
			return fmt.Errorf("%w: the Merkle path from leaf %d of %d differs from the path that the CPU computes", shard.ErrWrong, p.leaves[k], t.leaves)
		}
	}
	return nil
}
