package main

// The kernels of this file convert between leaves and bit-sliced states, two lanes at a time. Vector i
// of Y0 to Y7 first holds these lanes of leaves i and 8 + i. After the transposition, it holds bit i of
// all their bytes. Slice j of a lane interleaves the bytes of vectors j and 4 + j.

// loadMasks emits the loads of the first n masks into Y12 and the following registers.
func (s *sliced) loadMasks(n int) {
	for i := range n {
		s.I("VPBROADCASTD %s+%d(SB), %s", s.masks, 4*i, s.V(12+i))
	}
}

// transpose emits the exchange of bit k of each byte of vector i with bit i of that byte of vector k.
func (s *sliced) transpose() {
	for stage := range 3 {
		distance, mask := 1<<stage, s.V(12+stage)
		for i := range 8 {
			if i&distance != 0 {
				continue
			}
			low, high, t := s.V(i), s.V(i+distance), s.V(8)
			s.I("VPSRLQ $%d, %s, %s", distance, low, t)
			s.I("VPXOR %s, %s, %s", high, t, t)
			s.I("VPAND %s, %s, %s", mask, t, t)
			s.I("VPXOR %s, %s, %s", t, high, high)
			s.I("VPSLLQ $%d, %s, %s", distance, t, t)
			s.I("VPXOR %s, %s, %s", t, low, low)
		}
	}
}

// absorb emits func(state *uint64, rows *uint32, stride, words int). At most a block of each leaf enters
// the states, which are neither padded nor permuted.
func (s *sliced) absorb(m mode) {
	const pairWords = 4
	s.Text("absorb"+string(m), 0, 32)
	s.I("MOVQ state+0(FP), R12")
	s.I("MOVQ rows+8(FP), %s", strided.base)
	s.I("MOVQ stride+16(FP), %s", strided.s1)
	s.I("MOVQ words+24(FP), BX")
	strided.prepare(s.File, 8)
	s.loadMasks(3)
	upper := strided
	upper.base = "DI"

	s.Label("pair")
	s.I("LEAQ (%s)(%s*8), %s", strided.base, strided.s1, upper.base)
	s.I("CMPQ BX, $%d", pairWords)
	s.I("JLT %s", s.L("tail"))
	for i := range 8 {
		s.I("VMOVDQU %s, X%d", strided.at(0)(i), i)
		s.I("VINSERTI128 $1, %s, Y%d, Y%d", upper.at(0)(i), i, i)
	}
	s.Label("loaded")
	s.transpose()
	for lane, unpack := range []string{"VPUNPCKLBW", "VPUNPCKHBW"} {
		for j := range slices {
			s.I("%s %s, %s, Y8", unpack, s.V(slices+j), s.V(j))
			if m == keccak256 {
				s.I("VPXOR %s, Y8, Y8", part("R12", lane, j))
			}
			s.I("VMOVDQU Y8, %s", part("R12", lane, j))
		}
		s.I("SUBQ $2, BX")
		s.I("JLE %s", s.L("done"))
	}
	s.I("ADDQ $%d, %s", 4*pairWords, strided.base)
	s.I("ADDQ $%d, R12", 2*slices*vectorBytes)
	s.I("JMP %s", s.L("pair"))

	// Masked loads read the last one to three words, and give zeros for the others.
	s.Label("tail")
	s.I("LEAQ %s+%d(SB), AX", s.tail, 4*(pairWords-1))
	s.I("MOVQ BX, CX")
	s.I("NEGQ CX")
	s.I("VMOVDQU (AX)(CX*4), X9")
	for i := range 8 {
		s.I("VPMASKMOVD %s, X9, X%d", strided.at(0)(i), i)
		s.I("VPMASKMOVD %s, X9, X8", upper.at(0)(i))
		s.I("VINSERTI128 $1, X8, Y%d, Y%d", i, i)
	}
	s.I("JMP %s", s.L("loaded"))
	s.Label("done")
	s.Return()
}

// squeeze emits func(dst *uint32, state *uint64), which writes the 16 digests.
func (s *sliced) squeeze() {
	s.Text("squeeze", 0, 16)
	s.I("MOVQ dst+0(FP), DI")
	s.I("MOVQ state+8(FP), R12")
	s.loadMasks(4)
	s.I("MOVQ $2, CX")
	s.Label("pair")
	for j := range slices {
		s.I("VMOVDQU %s, Y8", part("R12", 0, j))
		s.I("VMOVDQU %s, Y9", part("R12", 1, j))
		s.I("VPAND Y15, Y8, Y10")
		s.I("VPAND Y15, Y9, Y11")
		s.I("VPACKUSWB Y11, Y10, %s", s.V(j))
		s.I("VPSRLW $8, Y8, Y8")
		s.I("VPSRLW $8, Y9, Y9")
		s.I("VPACKUSWB Y9, Y8, %s", s.V(slices+j))
	}
	s.transpose()
	digest := packed("DI", digestBytes)
	for i := range 8 {
		s.I("VMOVDQU X%d, %s", i, digest(i))
		s.I("VEXTRACTI128 $1, Y%d, %s", i, digest(8+i))
	}
	s.I("ADDQ $%d, DI", digestBytes/2)
	s.I("ADDQ $%d, R12", 2*slices*vectorBytes)
	s.I("DECQ CX")
	s.I("JNZ %s", s.L("pair"))
	s.Return()
}
