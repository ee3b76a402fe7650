package main

import (
	"fmt"

	"rpp-node/prover/internal/asm"
	"rpp-node/prover/internal/hash/keccak"
)

// paired emits NEON kernels for two states. Vector register i holds lane i of both states, and the
// seven registers from firstSpare on are temporary.
type paired struct {
	*asm.File
	rc string
}

const firstSpare = 25

// General registers. Only the rounds use rConstant and rRounds.
const (
	rState, rDst, rCount, rStride = "R0", "R1", "R2", "R3"
	rFirst, rSecond               = "R4", "R5" // the rows of the two states
	rAt, rWord                    = "R6", "R7"
	rConstant, rRounds            = "R8", "R9"
)

func neon() *asm.File {
	f := asm.NewFile(asm.NEON)
	p := &paired{f, f.Words64("rc", keccak.RC[:]...)}
	p.rounds("roundsSHA3", sha3Steps{f})
	p.rounds("roundsPlain", plainSteps{f})
	p.permute()
	p.squeeze()
	for _, m := range modes {
		p.absorb(m)
		p.compress(m)
	}
	return f
}

// asBytes and asLanes name a vector register in the two arrangements that the kernels use.
func asBytes(reg int) string { return fmt.Sprintf("V%d.B16", reg) }
func asLanes(reg int) string { return fmt.Sprintf("V%d.D2", reg) }

func xor(f *asm.File, d, x, y int) { f.I("VEOR %s, %s, %s", asBytes(y), asBytes(x), asBytes(d)) }

// steps are the four operations of a round, on registers. The SHA-3 extension has one instruction
// for each.
type steps interface {
	// xor3 emits d = x ^ y ^ z, where d may be x.
	xor3(d, x, y, z int)
	// xorRotated emits d = x ^ (y rotated left by 1), where d is neither operand.
	xorRotated(d, x, y int)
	// rotateXor emits d = (x ^ y) rotated left by k > 0, where d is neither operand. It may overwrite x.
	rotateXor(d, x, y, k int)
	// xorAndNot emits d = x ^ (y &^ z). It may overwrite t.
	xorAndNot(d, x, y, z, t int)
}

type sha3Steps struct{ *asm.File }

func (s sha3Steps) xor3(d, x, y, z int) {
	s.I("VEOR3 %s, %s, %s, %s", asBytes(z), asBytes(y), asBytes(x), asBytes(d))
}

func (s sha3Steps) xorRotated(d, x, y int) {
	s.I("VRAX1 %s, %s, %s", asLanes(y), asLanes(x), asLanes(d))
}

func (s sha3Steps) rotateXor(d, x, y, k int) {
	s.I("VXAR $%d, %s, %s, %s", 64-k, asLanes(y), asLanes(x), asLanes(d))
}

func (s sha3Steps) xorAndNot(d, x, y, z, _ int) {
	s.I("VBCAX %s, %s, %s, %s", asBytes(z), asBytes(y), asBytes(x), asBytes(d))
}

type plainSteps struct{ *asm.File }

func (s plainSteps) xor3(d, x, y, z int) {
	xor(s.File, d, x, y)
	xor(s.File, d, d, z)
}

func (s plainSteps) xorRotated(d, x, y int) {
	s.rotate(d, y, 1)
	xor(s.File, d, d, x)
}

func (s plainSteps) rotateXor(d, x, y, k int) {
	xor(s.File, x, x, y)
	s.rotate(d, x, k)
}

func (s plainSteps) xorAndNot(d, x, y, z, t int) {
	s.AndNot(t, y, z)
	xor(s.File, d, x, t)
}

// rotate emits d = x rotated left by k. More execution units can add than can shift.
func (s plainSteps) rotate(d, x, k int) {
	if k == 1 {
		s.I("VADD %[1]s, %[1]s, %s", asLanes(x), asLanes(d))
	} else {
		s.I("VSHL $%d, %s, %s", k, asLanes(x), asLanes(d))
	}
	s.I("VSRI $%d, %s, %s", 64-k, asLanes(x), asLanes(d))
}

// rounds emits a subroutine that permutes the states in the registers. No round copies a register.
func (p *paired) rounds(name string, s steps) {
	p.Sub(name)
	p.Set(rConstant, "$"+p.rc+"(SB)")
	p.Set(rRounds, fmt.Sprint("$", keccak.Rounds))
	p.Loop(rRounds, 1, func() {
		d, free := theta(s)
		b := chiInputs(free)
		p.rhoPi(s, d, b, free)
		p.I("VLD1R.P 8(%s), [%s]", rConstant, asLanes(d[0]))
		for _, y := range chiOrder {
			for x := range 5 {
				s.xorAndNot(index(x, y), b[index(x, y)], b[index((x+2)%5, y)], b[index((x+1)%5, y)], d[1+x%4])
			}
		}
		xor(p.File, 0, 0, d[0])
	})
	p.I("RET")
}

// theta emits the five values that theta adds to the columns. It returns their registers, and the two
// temporary registers that remain free.
func theta(s steps) (d [5]int, free [2]int) {
	sum := func(x int) int { return firstSpare + x%5 }
	for x := range 5 {
		s.xor3(sum(x), index(x, 0), index(x, 1), index(x, 2))
	}
	for x := range 5 {
		s.xor3(sum(x), sum(x), index(x, 3), index(x, 4))
	}
	// In this order, each of the last three values replaces a sum that is no longer needed.
	d = [5]int{0: firstSpare + 5, 2: firstSpare + 6, 4: sum(1), 1: sum(3), 3: sum(0)}
	for _, x := range []int{0, 2, 4, 1, 3} {
		s.xorRotated(d[x], sum(x+4), sum(x+1))
	}
	return d, [2]int{sum(2), sum(4)}
}

// chiOrder is the order in which chi computes the rows. With this order, the moves of rhoPi have no cycle.
var chiOrder = [5]int{1, 2, 3, 4, 0}

// chiInputs assigns a register to each input of chi. The last three lanes of a row can be computed in
// place, but they still read the first two inputs. These two therefore wait in the registers of the row
// that chi computes next, or in the free registers for the last row.
func chiInputs(free [2]int) (b [25]int) {
	for i, y := range chiOrder {
		for x := range 5 {
			switch {
			case x >= len(free):
				b[index(x, y)] = index(x, y)
			case i+1 < len(chiOrder):
				b[index(x, y)] = index(x, chiOrder[i+1])
			default:
				b[index(x, y)] = free[x]
			}
		}
	}
	return b
}

// rhoPi emits the addition of d, the rotation, and the move of every lane to its register in b. Each move
// fills a free register, and frees its source for a later move.
func (p *paired) rhoPi(s steps, d [5]int, b [25]int, free [2]int) {
	waiting := map[int]int{} // the input of chi that each register is to receive
	for i, reg := range b {
		waiting[reg] = i
	}
	for queue := free[:]; len(queue) > 0; queue = queue[1:] {
		to := queue[0]
		i, ok := waiting[to]
		if !ok {
			continue
		}
		delete(waiting, to)
		x, y := pi(i%5, i/5)
		if k := keccak.Rotation[x][y]; k == 0 {
			xor(p.File, to, index(x, y), d[x])
		} else {
			s.rotateXor(to, index(x, y), d[x], k)
		}
		queue = append(queue, index(x, y))
	}
	if len(waiting) > 0 {
		panic("the moves of rho and pi have a cycle")
	}
}

// permutation emits a call of the rounds that the CPU supports.
func (p *paired) permutation() {
	p.I("MOVBU ·hasSHA3(SB), %s", rRounds)
	p.I("CBZ %s, %s", rRounds, p.L("plain"))
	p.Call("roundsSHA3")
	p.I("B %s", p.L("permuted"))
	p.Label("plain")
	p.Call("roundsPlain")
	p.Label("permuted")
}

// permute emits func(dst, src *uint64, stride int).
func (p *paired) permute() {
	p.Text("permute", 0, 24)
	p.Set(rDst, "dst+0(FP)")
	p.Set(rState, "src+8(FP)")
	p.Set(rStride, "stride+16(FP)")
	for i := range 25 {
		p.I("VLD1.P (%s)(%s), [%s]", rState, rStride, asLanes(i))
	}
	p.permutation()
	for i := range 25 {
		p.I("VST1.P [%s], (%s)(%s)", asLanes(i), rDst, rStride)
	}
	p.Return()
}
