package main

import (
	"fmt"

	"rpp-node/prover/internal/asm"
	"rpp-node/prover/poseidon2/internal/plan"
)

// narrow writes the kernel of AVX2 or NEON, which works on 32-bit words. The states stay in
// memory. Each round goes over all vectors of a row before the next begins, so that the end of
// one piece of code never waits for the beginning of the next. Between full rounds a state is as
// it is before the sums over its blocks are added.
type narrow struct {
	*plan.Plan
	f     *asm.File
	m     asm.Modular // of the flow in the making
	fixed *asm.Pool

	at, constants, lanes, count, half string // general registers
}

// Rows of the scratch.
const (
	sumsRow    = plan.WordsBytes / plan.RowBytes
	growingRow = sumsRow + 4 // the next round's sums
	sigmaRow   = growingRow + 4
)

func primeOf(p *plan.Plan) asm.Prime {
	for _, prime := range asm.Primes {
		if uint64(prime.P) == p.P() {
			return prime
		}
	}
	panic("no such prime")
}

// permuteNarrow writes
//
//	func permute…(words, constants *uint32, count int, want uint64)
func permuteNarrow(f *asm.File, name plan.Name) {
	n := &narrow{Plan: plan.Instances[name], f: f, at: f.R(0), constants: f.R(1), lanes: f.R(3), count: f.R(4), half: f.R(5)}
	f.Text("permute"+string(name), 0, 32)
	f.Pool("fixed"+string(name), f.R(2), func(p *asm.Pool) {
		prime := primeOf(n.Plan)
		n.fixed, n.m.P, n.m.MU = p, p.Keep(prime.P, 0), p.Keep(prime.MU, 1)
		n.permute()
	})
}

func (n *narrow) permute() {
	f := n.f
	f.Set(n.constants, "constants+8(FP)")
	f.Set(n.half, "$0")
	if n.Degree == 3 {
		f.Set(n.count, "want+24(FP)")
		f.JumpIf(n.count, plan.Sampled, "search")
	}
	n.each(func() { n.external(n.load) })
	f.Label("half")
	f.Set(n.count, fmt.Sprint("$", plan.HalfRounds))
	f.Label("full")
	f.Loop(n.count, 1, func() {
		n.each(func() { n.external(func(i int) *asm.Value { return n.sbox(n.element(i), i) }) })
		f.Advance(n.constants, n.Width*plan.ConstantBytes)
	})
	f.JumpIf(n.half, 1, "end")
	n.partialRounds()
	f.Set(n.half, "$1")
	f.I("JMP %s", f.L("half"))
	if n.Degree == 3 {
		f.Label("search")
		n.each(n.enterSearch)
		f.Advance(n.constants, n.Width*plan.ConstantBytes)
		f.Set(n.count, fmt.Sprint("$", plan.HalfRounds-1))
		f.I("JMP %s", f.L("full"))
	}
	f.Label("end")
	n.each(func() {
		for i := range n.Width {
			n.store(n.element(i), i)
		}
	})
	f.Return()
}

// each emits a flow for one vector of lanes after the other, as far as there are states.
func (n *narrow) each(build func()) {
	f := n.f
	f.Set(n.at, "words+0(FP)")
	f.Set(n.lanes, "count+16(FP)")
	f.Loop(n.lanes, f.Lanes(), func() {
		f.Flow(2, func(w *asm.Flow) {
			n.m.Flow = w
			build()
		})
		f.Advance(n.at, f.Bytes())
	})
}

func (n *narrow) row(i int) string             { return fmt.Sprintf("%d(%s)", plan.RowBytes*i, n.at) }
func (n *narrow) load(i int) *asm.Value        { return n.m.Load(n.row(i)) }
func (n *narrow) store(x *asm.Value, i int)    { n.m.Store(x, n.row(i)) }
func (n *narrow) constant(v uint64) *asm.Value { return n.m.Operand(n.fixed.At(uint32(v))) }

// element is one of the state after a full round.
func (n *narrow) element(i int) *asm.Value {
	return n.m.Plus(n.load(i), n.m.Operand(n.row(sumsRow+i%4)))
}

// whole says that the rows are the state: there are no sums to add.
func (n *narrow) whole() {
	zero := n.m.Load(n.fixed.At(0))
	for j := range 4 {
		n.store(zero, sumsRow+j)
	}
}

// sbox adds round constant i, which is stored less p, and takes the power.
func (n *narrow) sbox(x *asm.Value, i int) *asm.Value {
	x = n.m.Do(asm.Add, x, n.m.Operand(fmt.Sprintf("%d(%s)", i*plan.ConstantBytes, n.constants)))
	return n.m.Product(x, func(x *asm.Value, mul func(a, b *asm.Value) *asm.Value) *asm.Value {
		square := mul(x, x)
		cube := mul(square, x)
		if n.Degree == 3 {
			return cube
		}
		return mul(mul(square, square), cube)
	})
}

// external multiplies each block of four inputs by M4, and adds the blocks up.
func (n *narrow) external(input func(i int) *asm.Value) {
	plus := n.m.Plus
	for i := 0; i < n.Width; i += 4 {
		x0, x1, x2, x3 := input(i), input(i+1), input(i+2), input(i+3)
		output := func(j int, y *asm.Value) {
			n.store(y, i+j)
			if i > 0 {
				y = plus(y, n.m.Operand(n.row(growingRow+j)))
			}
			if i+4 < n.Width {
				n.store(y, growingRow+j)
			} else {
				n.store(y, sumsRow+j)
			}
		}
		x01, x23 := plus(x0, x1), plus(x2, x3)
		all := plus(x01, x23)
		more1, more3 := plus(all, x1), plus(all, x3)
		output(0, plus(more1, x01))
		output(1, plus(more1, plus(x2, x2)))
		output(2, plus(more3, x23))
		output(3, plus(more3, plus(x0, x0)))
	}
}

// enterSearch takes the states after the first round from their values, and these to the next
// witnesses by their differences.
func (n *narrow) enterSearch() {
	words := n.f.R(6)
	n.f.Set(words, "words+0(FP)")
	for i := range n.Width {
		at := plan.ValuesRow + plan.ValueRows*i
		x, first, second := n.load(at), n.load(at+1), n.load(at+2)
		n.store(x, i)
		n.store(n.m.Plus(x, first), at)
		n.store(n.m.Plus(first, second), at+1)
		n.store(n.m.Plus(second, n.m.Broadcast(fmt.Sprintf("%d(%s)", plan.ThirdRow*plan.RowBytes+4*i, words))), at+2)
	}
	n.whole()
}

// transposeNarrow writes, for a square of eight words and strides in bytes,
//
//	func transpose…(dst, src *uint32, dstStride, srcStride int)
func transposeNarrow(f *asm.File) {
	const side = 8
	f.Text("transpose", 0, 32)
	dst, src, dstStride, srcStride := f.R(0), f.R(1), f.R(2), f.R(3)
	f.Set(dstStride, "dstStride+16(FP)")
	f.Set(srcStride, "srcStride+24(FP)")
	tiles := side / f.Lanes()
	to := []string{dst, f.R(4)}[:tiles]
	for i, r := range to {
		f.Set(r, "dst+0(FP)")
		f.Advance(r, i*f.Bytes())
	}
	for column := range tiles {
		f.Set(src, "src+8(FP)")
		f.Advance(src, column*f.Bytes())
		f.Flow(0, func(w *asm.Flow) {
			for _, r := range to {
				rows := make([]*asm.Value, f.Lanes())
				for i := range rows {
					rows[i] = w.LoadNext(src, srcStride)
				}
				for _, x := range w.Transpose(rows) {
					w.StoreNext(x, r, dstStride)
				}
			}
		})
	}
	f.Return()
}
