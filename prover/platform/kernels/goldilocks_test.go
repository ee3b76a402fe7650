//go:build unix

package kernels_test

import (
	"fmt"

	"rpp-node/prover/goldilocks/air"
	"rpp-node/prover/goldilocks/air/packet"
	"rpp-node/prover/goldilocks/engine/ntt"
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/poseidon2"
	"rpp-node/prover/platform/kernels"
)

func goldilocksOp(dir string, run func(), names ...string) operation {
	return op("goldilocks/"+dir, run, names...)
}

// goldilocksFieldOperations has one operation for each kernel. A kernel serves every degree, and one
// kernel serves all operations on vectors over the base field.
func goldilocksFieldOperations() []operation {
	const width = 256
	x, dst, a, base := field.Over[field.E](field.Goldilocks2), make([]field.E, size), make([]field.E, 2*size), make([]field.Elem, 8*size)
	z, b, points := x.Monomial(1), a[:size], base[:size]
	powers, sum, weights := x.NewPowers(z, width), x.NewRowSum(width, 1), [][]field.E{a[:len(base)/width]}
	return []operation{
		goldilocksOp("field", func() { x.Base.MulVec(base, base, base) }, "vector"),
		goldilocksOp("field", func() { x.MulAddVec(dst, b, b) }, "extMul"),
		goldilocksOp("field", func() { x.MulBaseVec(dst, b, points) }, "extMulBase"),
		goldilocksOp("field", func() { x.FoldVec(dst, a, z, points) }, "extHalves"),
		goldilocksOp("field", func() { x.InverseDifferences(dst, z, points) }, "extLadder"),
		goldilocksOp("field", func() { sum.Add(base, width, weights) }, "rowSum"),
		goldilocksOp("field", func() { powers.RowDots(dst[:len(base)/width], base, width, width) }, "rowDots"),
	}
}

func goldilocksConstraintOperations() []operation {
	const width = 256
	b := air.NewBuilder(field.Goldilocks, "squares", width, 0)
	for c := range width {
		b.AssertZero(b.Main(c).Square())
	}
	table := b.Table()
	m := packet.Compile(field.Goldilocks, &table, width).NewMachine(nil)
	m.Rows(0, 0)[0] = make([]field.Elem, width)
	coefs := make([]field.Elem, width*field.MaxDegree)
	return []operation{
		goldilocksOp("air/packet", func() { m.Fold(1, field.MaxDegree, coefs) }, "goldilocksOp[0-9a-f]{2}", "fold"),
	}
}

func goldilocksNTTOperations() []operation {
	const width, log = 32, 9
	f, values := field.Goldilocks, make([]field.Elem, width<<(log+1))
	each := func(n int, body func(from, to int)) { body(0, n) }
	extend := func() { ntt.Extend(f, each, values, width, log, 1, ntt.Natural, f.One(), f.Generator()) }
	return []operation{goldilocksOp("engine/ntt", extend, `forward\w*`, `inverse\w*`)}
}

func goldilocksPoseidon2Operations() (list []operation) {
	const width = 64
	rows, digests := make([]field.Elem, size*4), make([]field.Elem, size*4/width*poseidon2.DigestLen)
	leaves := []poseidon2.Segment{{Values: rows, Width: width, Stride: width}}
	for _, stateWidth := range []int{8, 12} {
		p := poseidon2.New(field.Goldilocks, stateWidth)
		hash := func() { p.SpongeRows(digests, stateWidth-poseidon2.DigestLen, leaves) }
		names := []string{"sbox", fmt.Sprint("internal", stateWidth)}
		if kernels.Active() == kernels.NEON {
			names = []string{fmt.Sprint("permuteTwo", stateWidth)}
		}
		list = append(list, goldilocksOp("poseidon2", hash, names...))
	}
	return list
}
