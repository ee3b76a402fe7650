package main

import (
	"fmt"

	"rpp-node/prover/internal/asm"
	"rpp-node/prover/internal/hash/keccak"
)

// sliced emits AVX2 kernels for 16 bit-sliced states. The documentation of package keccak describes the layout.
type sliced struct {
	*asm.File
	rc, masks, tail string
}

const (
	slices      = 4 // vectors in a lane
	vectorBytes = 32
	// The frame of the permutation holds a second state, two sets of θ's corrections and one slice of the columns' sums.
	slicedStateBytes = 25 * slices * vectorBytes
	correctionsBytes = 5 * slices * vectorBytes
	slicedFrameBytes = slicedStateBytes + 2*correctionsBytes + 5*vectorBytes + vectorBytes
)

// constantSlices are the slices in which a round constant can have bits.
var constantSlices = map[int]int{0: 0, 1: 1, 3: 2}

func emitSliced(f *asm.File) {
	s := &sliced{File: f}
	var rc []uint64
	for _, c := range keccak.RC {
		for _, j := range []int{0, 1, 3} {
			var half [2]uint64
			for p := range 16 {
				half[p/8] |= c >> (slices*p + j) & 1 * 0xff << (p % 8 * 8)
			}
			rc = append(rc, half[0], half[1], half[0], half[1])
		}
	}
	s.rc = f.Words64("slicedRC", rc...)
	s.masks = f.Words("masks", 0x55555555, 0x33333333, 0x0f0f0f0f, 0x00ff00ff)
	s.tail = f.Words("tail", ^uint32(0), ^uint32(0), ^uint32(0), 0, 0, 0)
	s.permute()
	s.squeeze()
	for _, m := range modes {
		s.absorb(m)
	}
}

// part is the operand of slice j of lane i, in the array that base addresses.
func part(base string, i, j int) string { return asm.At(vectorBytes*(slices*i+j), base) }

// rotated returns the slice of a lane that becomes slice j when the lane is rotated left by k bits,
// and the number of bytes by which that slice must be rotated right.
func rotated(j, k int) (from, bytes int) {
	return (j - k) & (slices - 1), (j - k) >> 2 & 15
}

func (s *sliced) rotateBytes(bytes int, v string) {
	if bytes != 0 {
		s.I("VPALIGNR $%d, %s, %s, %s", bytes, v, v, v)
	}
}

// permute emits func(state *uint64, rows int, block *uint32, stride int). The last round computes only
// the rows of the state whose bits are set in rows. The first rounds prefetch the blocks of the 16 leaves
// that follow those at block.
//
// A round reads the state at R12 and the corrections at R10, and writes their successors at R13 and R11.
func (s *sliced) permute() {
	s.Text("permuteSliced", slicedFrameBytes, 32)
	s.I("MOVQ state+0(FP), R12")
	s.I("MOVQ block+16(FP), SI")
	s.I("MOVQ stride+24(FP), R8")
	s.I("SHLQ $2, R8")
	s.I("LEAQ (SI)(R8*8), SI")
	s.I("LEAQ (SI)(R8*8), SI")
	s.I("LEAQ %d(SP), R13", vectorBytes-1)
	s.I("ANDQ $%d, R13", -vectorBytes)
	s.I("LEAQ %d(R13), R10", slicedStateBytes)
	s.I("LEAQ %d(R10), R11", correctionsBytes)
	s.I("LEAQ %d(R11), DI", correctionsBytes)
	s.corrections("R10", func(j int, sums []string) {
		for x, c := range sums {
			s.I("VMOVDQU %s, %s", part("R12", x, j), c)
			for y := 1; y < 5; y++ {
				s.I("VPXOR %s, %s, %s", part("R12", index(x, y), j), c, c)
			}
		}
	})

	s.I("LEAQ %s+0(SB), AX", s.rc)
	s.I("MOVQ $%d, CX", keccak.Rounds-1)
	s.Label("round")
	for _, offset := range []int{0, 64, blockBytes - 1} {
		s.I("PREFETCHT1 %d(SI)", offset)
	}
	s.I("ADDQ R8, SI")
	s.corrections("R11", func(j int, sums []string) {
		for y := range 5 {
			s.row(y, j, sums)
		}
	})
	s.I("XCHGQ R12, R13")
	s.I("XCHGQ R10, R11")
	s.I("ADDQ $%d, AX", len(constantSlices)*vectorBytes)
	s.I("DECQ CX")
	s.I("JNZ %s", s.L("round"))

	s.I("MOVQ rows+8(FP), BX")
	for y := range 5 {
		skip := fmt.Sprint("after", y)
		s.I("TESTQ $%d, BX", 1<<y)
		s.I("JZ %s", s.L(skip))
		for j := range slices {
			s.row(y, j, nil)
		}
		s.Label(skip)
	}
	s.Return()
}

// corrections emits the values that θ adds to the columns. It calls sum to emit each slice of the columns' sums.
// A rotation by one bit takes the previous slice, so the first slice waits at DI for the last.
func (s *sliced) corrections(to string, sum func(j int, sums []string)) {
	previous, sums, t := s.Vs(0, 5), s.Vs(5, 10), s.V(15)
	for j := range slices {
		sum(j, sums)
		for x := range 5 {
			if j == 0 {
				s.I("VMOVDQU %s, %s", sums[x], asm.At(vectorBytes*x, "DI"))
				continue
			}
			s.I("VPXOR %s, %s, %s", previous[(x+1)%5], sums[(x+4)%5], t)
			s.I("VMOVDQU %s, %s", t, part(to, x, j))
		}
		previous, sums = sums, previous
	}
	_, bytes := rotated(0, 1)
	for x := range 5 {
		c := previous[(x+1)%5]
		s.rotateBytes(bytes, c)
		s.I("VPXOR %s, %s, %s", asm.At(vectorBytes*((x+4)%5), "DI"), c, c)
		s.I("VMOVDQU %s, %s", c, part(to, x, 0))
	}
}

// row emits slice j of row y of a round's output, and adds it to the columns' sums unless they are nil.
func (s *sliced) row(y, j int, sums []string) {
	b, t := s.Vs(10, 15), s.V(15)
	for x := range b {
		fromX, fromY := pi(x, y)
		from, bytes := rotated(j, keccak.Rotation[fromX][fromY])
		s.I("VMOVDQU %s, %s", part("R12", index(fromX, fromY), from), b[x])
		s.I("VPXOR %s, %s, %s", part("R10", fromX, from), b[x], b[x])
		s.rotateBytes(bytes, b[x])
	}
	for x := range b {
		out := t
		if y == 0 && sums != nil {
			out = sums[x]
		}
		s.I("VPANDN %s, %s, %s", b[(x+2)%5], b[(x+1)%5], t)
		s.I("VPXOR %s, %s, %s", b[x], t, out)
		if k, ok := constantSlices[j]; ok && x == 0 && y == 0 {
			s.I("VPXOR %s, %s, %s", asm.At(vectorBytes*k, "AX"), out, out)
		}
		s.I("VMOVDQU %s, %s", out, part("R13", index(x, y), j))
		if y > 0 && sums != nil {
			s.I("VPXOR %s, %s, %s", t, sums[x], sums[x])
		}
	}
}
