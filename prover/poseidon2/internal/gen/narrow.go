package main

import (
	"fmt"

	"rpp-node/prover/internal/asm"
	"rpp-node/prover/poseidon2/internal/plan"
)

// narrow writes the kernel that works on 32-bit words, for AVX2, NEON or AVX-512 without IFMA. The
// states stay in memory. Each round goes over all vectors of a row before the next begins, so that
// the end of one piece of code never waits for the beginning of the next.
//
// With AVX-512 a row is one vector, so nothing hides the delay from a store to its load. That kernel
// keeps in registers the two rows for which each partial round waits.
type narrow struct {
	*plan.Instance
	f      *asm.File
	m      asm.Modular // of the flow in the making
	fixed  *asm.Pool
	rounds fullRounds

	reserved int                // vector registers that flows leave alone
	held     map[int]*asm.Value // rows that stay in registers during the partial rounds
	swap     *asm.Value         // swapHalves, if it has a register

	at, constants, lanes, count, half string // general registers
}

// fullRounds are those of an instruction set. Each method writes to the flow in the making.
type fullRounds interface {
	first()                        // the matrix before the first round
	full()                         // a round
	element(i int) *asm.Value      // after a round, below p
	whole()                        // says that the rows are the state, below p
	afterRound(row int) *asm.Value // loads states that have had their first round elsewhere
	constantRows() int             // of a round
}

// Rows of the scratch.
const (
	sumsRow    = plan.WordsBytes / plan.RowBytes
	growingRow = sumsRow + 4 // the next round's sums
	sigmaRow   = growingRow + 4
)

func primeOf(p *plan.Instance) asm.Prime {
	for _, prime := range asm.Primes {
		if uint64(prime.P) == p.P() {
			return prime
		}
	}
	panic("no such prime")
}

// permuteNarrow writes
//
//	func permute…(words, constants *uint32, count int, want uint64, full, partial int)
//
// full is the number of full rounds on each side of the partial rounds, and partial is the
// number of partial rounds. Both are at least 1, and a search needs a value of full above 1.
func permuteNarrow(f *asm.File, name plan.Name) {
	n := &narrow{Instance: plan.Instances[name], f: f, at: f.R(0), constants: f.R(1), lanes: f.R(3), count: f.R(4), half: f.R(5)}
	n.rounds = reduced{n}
	if n.estimates() {
		n.rounds = wrapped{n}
	}
	if f.ISA == asm.AVX512 {
		name = "Narrow" + name // The kernel that uses IFMA has the plain name.
	}
	f.Text("permute"+string(name), 0, 48)
	f.Pool("fixed"+string(name), f.R(2), func(p *asm.Pool) {
		prime := primeOf(n.Instance)
		n.fixed, n.m.P, n.m.MU = p, p.Keep(prime.P, 0), p.Keep(prime.MU, 1)
		n.reserved = 2
		if f.ISA == asm.AVX512 {
			f.LoadMasks()
			n.swap = p.KeepFour(swapHalves, 2)
			n.held = map[int]*asm.Value{0: asm.Fixed(3), sigmaRow: asm.Fixed(4)}
			n.reserved = 5
		}
		n.permute()
	})
}

// estimates reports whether the kernel lets sums wrap around, and reduces them by estimates.
func (n *narrow) estimates() bool { return n.f.ISA != asm.NEON }

func (n *narrow) permute() {
	f := n.f
	f.Set(n.constants, "constants+8(FP)")
	f.Set(n.half, "$0")
	if f.Lanes() == plan.Lanes {
		f.Set(n.at, "words+0(FP)")
	}
	if n.Degree == 3 {
		f.Set(n.count, "want+24(FP)")
		f.JumpIf(n.count, plan.Sampled, "search")
	}
	n.each(n.rounds.first)
	f.Label("half")
	f.Set(n.count, "full+32(FP)")
	f.Label("full")
	f.Loop(n.count, 1, func() {
		n.each(n.rounds.full)
		f.Advance(n.constants, n.rounds.constantRows()*plan.ConstantBytes)
	})
	f.JumpIf(n.half, 1, "end")
	n.partialRounds()
	f.Set(n.half, "$1")
	f.I("JMP %s", f.L("half"))
	if n.Degree == 3 {
		f.Label("search")
		n.each(n.enterSearch)
		f.Advance(n.constants, n.rounds.constantRows()*plan.ConstantBytes)
		f.Set(n.count, "full+32(FP)")
		f.Advance(n.count, -1)
		f.I("JMP %s", f.L("full"))
	}
	f.Label("end")
	results := func(from, to int) {
		n.each(func() {
			for i := from; i < to; i++ {
				n.m.Begin(3 * (i - from))
				n.store(n.rounds.element(i), i)
			}
		})
	}
	rate := n.Width - plan.Capacity
	f.Set(n.count, "want+24(FP)")
	f.JumpIf(n.count, plan.CapacityOnly, "capacity")
	f.JumpIf(n.count, plan.Sampled, "sampled")
	results(0, rate)
	f.Label("capacity")
	results(rate, n.Width)
	f.Return()
	f.Label("sampled")
	results(rate-1, rate)
	f.Return()
}

// each emits a flow for one vector of lanes after the other, as far as there are states.
func (n *narrow) each(build func()) {
	f := n.f
	flow := func() {
		f.Flow(n.reserved, func(w *asm.Flow) {
			n.m.Flow = w
			build()
		})
	}
	if f.Lanes() == plan.Lanes {
		flow()
		return
	}
	f.Set(n.at, "words+0(FP)")
	f.Set(n.lanes, "count+16(FP)")
	f.Loop(n.lanes, f.Lanes(), func() {
		flow()
		f.Advance(n.at, f.Bytes())
	})
}

func (n *narrow) row(i int) string             { return fmt.Sprintf("%d(%s)", plan.RowBytes*i, n.at) }
func (n *narrow) load(i int) *asm.Value        { return n.m.Load(n.row(i)) }
func (n *narrow) store(x *asm.Value, i int)    { n.m.Store(x, n.row(i)) }
func (n *narrow) constant(v uint64) *asm.Value { return n.m.Constant(n.fixed.At(uint32(v))) }

func (n *narrow) roundConstant(i int) *asm.Value {
	return n.m.Constant(fmt.Sprintf("%d(%s)", i*plan.ConstantBytes, n.constants))
}

// sbox adds round constant i, which is stored less p, and takes the power.
func (n *narrow) sbox(x *asm.Value, i int) *asm.Value {
	return n.m.Product(n.m.Do(asm.Add, x, n.roundConstant(i)), n.power)
}

func (n *narrow) power(x *asm.Value, mul func(a, b *asm.Value) *asm.Value) *asm.Value {
	square := mul(x, x)
	cube := mul(square, x)
	if n.Degree == 3 {
		return cube
	}
	return mul(mul(square, square), cube)
}

// enterSearch takes the states after the first round from their values, and these to the next
// witnesses by their differences.
func (n *narrow) enterSearch() {
	words := n.f.R(6)
	n.f.Set(words, "words+0(FP)")
	for i := range n.Width {
		at := plan.ValuesRow + plan.ValueRows*i
		n.store(n.rounds.afterRound(at), i)
		x, first, second := n.load(at), n.load(at+1), n.load(at+2)
		n.store(n.m.Plus(x, first), at)
		n.store(n.m.Plus(first, second), at+1)
		n.store(n.m.Plus(second, n.m.Broadcast(fmt.Sprintf("%d(%s)", plan.ThirdRow*plan.RowBytes+4*i, words))), at+2)
	}
	n.rounds.whole()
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
