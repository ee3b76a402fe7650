package main

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"rpp-node/prover/goldilocks/poseidon2/internal/plan"
	"rpp-node/prover/internal/asm"
)

// neon writes the arm64 kernels of one width. The state stays in general registers, in Montgomery form and
// below p. Sums are written as differences, which are cheaper, so the round constants are negated.
type neon struct {
	*asm.Scalar
	width     int
	constants string
	rounds    string // counts the rounds of a loop
}

func writeNEON(widths []int) {
	s := asm.NewScalar()
	for _, width := range widths {
		s.Text(fmt.Sprint("permuteOne", width), "state", "constants", "full", "partial")
		neon{s, width, s.Argument("constants"), s.Reg()}.permuteOne()
		s.Text(fmt.Sprint("permuteTwo", width), "states", "constants", "full", "partial")
		neon{s, width, s.Argument("constants"), s.Reg()}.permuteTwo()
	}
	s.Write("kernels_neon_arm64.s")
}

func (g neon) permuteOne() {
	state := g.Regs(g.width)
	g.Scope(func() { g.enter(state, g.Argument("state")) })
	g.fullRounds(state)
	g.partialRounds(state)
	g.fullRounds(state)
	g.leave(state)
	g.Store(g.Argument("state"), 0, state...)
	g.Return()
}

// permuteTwo writes the kernel for two states that are plan.MaxWidth words apart. One state leaves a processor
// idle: a partial round is one long chain, and a full round needs first the multipliers and then the adders.
func (g neon) permuteTwo() {
	address := g.Argument("states")
	g.eachOfTwo(address, func(state []string) { g.enter(state, address) })
	g.fullRoundsOfTwo(address)
	g.Scope(func() { g.partialRoundsOfTwo(address) })
	g.fullRoundsOfTwo(address)
	g.eachOfTwo(address, func(state []string) {
		g.Read(address, 0, state...)
		g.leave(state)
	})
	g.Return()
}

const stateBytes = 8 * plan.MaxWidth

// eachOfTwo emits a loop in which body computes each state in registers, and stores it.
func (g neon) eachOfTwo(address string, body func(state []string)) {
	g.Scope(func() {
		g.Loop(g.Load("$2"), 1, func() {
			state := g.Regs(g.width)
			body(state)
			g.Store(address, 0, state...)
			g.Advance(address, stateBytes)
		})
	})
	g.I("SUB $%d, %s", 2*stateBytes, address)
}

// fullRoundsOfTwo lets the states take turns, so that the processor overlaps one's matrix with the other's S-boxes.
func (g neon) fullRoundsOfTwo(address string) {
	g.Set(g.rounds, g.Slot("full"))
	g.Loop(g.rounds, 1, func() {
		g.eachOfTwo(address, func(state []string) {
			g.Read(address, 0, state...)
			for block := range slices.Chunk(state, 4) {
				for pair := range slices.Chunk(block, 2) {
					g.Scope(func() { g.addConstants(pair) })
					g.Scope(func() { g.sboxes(pair) })
				}
				g.circulants(block)
			}
			g.addSums(state)
			g.I("SUB $%d, %s", 8*g.width, g.constants)
		})
		g.Advance(g.constants, 8*g.width)
	})
}

// partialRoundsOfTwo leaves the last elements of the second state in memory, if the registers cannot hold both states.
func (g neon) partialRoundsOfTwo(address string) {
	const mostHeld = 16
	first, second := g.Regs(g.width), g.Regs(min(g.width, mostHeld-g.width))
	both := func(move func(base string, step int, regs ...string)) {
		move(address, 0, first...)
		g.Advance(address, stateBytes)
		move(address, 0, second...)
		g.I("SUB $%d, %s", stateBytes, address)
	}
	whole := slices.Clone(second)
	for i := len(second); i < g.width; i++ {
		whole = append(whole, asm.At(stateBytes+8*i, address))
	}
	both(g.Read)
	g.partialRounds(first, whole)
	both(g.Store)
}

// enter loads a state and applies the first external matrix.
func (g neon) enter(state []string, address string) {
	g.Scope(func() {
		pair := g.Regs(2)
		for i, x := range state {
			if i%2 == 0 {
				g.I("LDP %s, (%s, %s)", asm.At(8*i, address), pair[0], pair[1])
			}
			g.ToMontgomery(x, pair[i%2])
		}
	})
	g.external(state)
}

func (g neon) leave(state []string) {
	for _, x := range state {
		g.FromMontgomery(x)
	}
}

func (g neon) fullRounds(state []string) {
	g.Set(g.rounds, g.Slot("full"))
	g.Loop(g.rounds, 1, func() {
		for pair := range slices.Chunk(state, 2) {
			g.Scope(func() { g.addConstants(pair) })
			g.Scope(func() { g.sboxes(pair) })
		}
		g.external(state)
	})
}

func (g neon) partialRounds(states ...[]string) {
	g.Set(g.rounds, g.Slot("partial"))
	g.While("partial", g.rounds, 1, func() {
		var firsts []string
		g.Read(g.constants, 8, asm.Spare)
		for _, state := range states {
			g.Sub(state[0], state[0], asm.Spare)
			firsts = append(firsts, state[0])
		}
		g.Scope(func() { g.sboxes(firsts) })
		for _, state := range states {
			g.Scope(func() { g.internal(state) })
		}
	})
}

// addConstants adds the next round constants to some elements.
func (g neon) addConstants(xs []string) {
	constants := g.Regs(len(xs))
	g.Read(g.constants, 8*len(xs), constants...)
	for i, x := range xs {
		g.Sub(x, x, constants[i])
	}
}

// sboxes raises some elements to the seventh power.
func (g neon) sboxes(xs []string) {
	square, second := g.Reg(), g.Reg()
	for _, x := range xs {
		factor := g.Factor(x, second)
		g.MulFactor(square, x, factor)
		g.MulFactor(x, square, factor)
		g.MulFactor(square, square, g.Factor(square, second))
		g.MulFactor(x, square, g.Factor(x, second))
	}
}

// external multiplies each block of four by the circulant matrix, and adds the sum of all blocks to each.
func (g neon) external(state []string) {
	g.circulants(state)
	g.addSums(state)
}

func (g neon) circulants(state []string) {
	for x := range slices.Chunk(state, 4) {
		g.Scope(func() { g.circulant(x[0], x[1], x[2], x[3]) })
	}
}

func (g neon) addSums(state []string) {
	for j := range 4 {
		g.Neg(asm.Spare, state[j])
		for i := j + 4; i < len(state); i += 4 {
			g.Sub(asm.Spare, asm.Spare, state[i])
		}
		for i := j; i < len(state); i += 4 {
			g.Sub(state[i], state[i], asm.Spare)
		}
	}
}

// circulant multiplies by the circulant matrix whose first row is 2, 3, 1, 1. The negated values may be p.
func (g neon) circulant(a, b, c, d string) {
	minusA, minusC, minusAB, minusCD, minusAll := g.Reg(), g.Reg(), g.Reg(), g.Reg(), g.Reg()
	g.Neg(minusA, a)
	g.Neg(minusC, c)
	g.Sub(minusAB, minusA, b)
	g.Sub(minusCD, minusC, d)
	g.Neg(asm.Spare, minusCD)
	g.Sub(minusAll, minusAB, asm.Spare)
	half := func(x, y, minusXY, minusNext string) {
		g.Sub(y, y, minusAll)
		g.Sub(x, y, minusXY)
		g.Sub(y, y, minusNext)
		g.Sub(y, y, minusNext)
	}
	half(a, b, minusAB, minusC)
	half(c, d, minusCD, minusA)
}

// held returns the register of an element. If the element is an address, it loads the element into reg.
func (g neon) held(element, reg string) string {
	if !strings.Contains(element, "(") {
		return element
	}
	g.Set(reg, element)
	return reg
}

// internal multiplies by the internal matrix. The sum of the other elements does not wait for the S-box,
// and the first element, whose diagonal entry is -2, is that sum minus the S-box.
func (g neon) internal(state []string) {
	first, others := state[0], state[1:]
	rest, sum, loaded := g.Reg(), g.Reg(), g.Reg()
	carries, minusSum := sum, rest
	g.I("ADDS %s, %s, %s", others[0], others[1], rest)
	g.I("CSET HS, %s", carries)
	for _, x := range others[2:] {
		g.I("ADDS %s, %s", g.held(x, loaded), rest)
		g.I("ADC ZR, %s", carries)
	}
	g.Fold(rest, rest, carries)
	g.Add(sum, first, rest)
	g.Sub(first, rest, first)
	g.Neg(minusSum, sum)
	for i, d := range plan.Diagonals[g.width][1:] {
		x := g.held(others[i], loaded)
		g.update(x, d, sum, minusSum)
		if x != others[i] {
			g.Set(others[i], x)
		}
	}
}

// update emits x = d·x + sum.
func (g neon) update(x string, d float64, sum, minusSum string) {
	size := math.Abs(d)
	if size < 1 {
		g.ShiftRight(x, x, -math.Ilogb(size))
		size = 1
	} else if size == 4 {
		g.ShiftLeft(x, x, 2)
		size = 1
	}
	// The result is sum - size·x, or x - (minusSum - (size-1)·x).
	from := sum
	if d > 0 {
		from = minusSum
	}
	for range int(size) - 1 {
		g.Sub(asm.Spare, from, x)
		from = asm.Spare
	}
	if d > 0 {
		g.Sub(x, x, from)
	} else {
		g.Sub(x, from, x)
	}
}
