package main

import "fmt"

// absorb emits func(state *uint64, rows *uint32, stride, words int): the words, at least one, of two
// rows enter the states.
func (p *paired) absorb(m mode) {
	p.Text("absorb"+string(m), 0, 32)
	p.Set(rState, "state+0(FP)")
	p.Set(rFirst, "rows+8(FP)")
	p.Set(rStride, "stride+16(FP)")
	p.Set(rCount, "words+24(FP)")
	p.I("ADD %s<<2, %s, %s", rStride, rFirst, rSecond)
	for i := 0; i < 24; i += 2 {
		p.I("FLDPQ %d(%s), (F%d, F%d)", 16*i, rState, i, i+1)
	}
	p.I("FMOVQ %d(%s), F24", 16*24, rState)

	p.Label("block")
	p.I("CMP $%d, %s", blockWords, rCount)
	p.I("BLT %s", p.L("tail"))
	for i := 0; i+4 <= blockLanes; i += 4 {
		p.fourLanes(m, i)
	}
	p.oneLane(m, blockLanes-1)
	p.Label("full")
	p.permutation()
	p.I("SUBS $%d, %s", blockWords, rCount)
	p.I("BGT %s", p.L("block"))

	for i := 0; i < 24; i += 2 {
		p.I("FSTPQ (F%d, F%d), %d(%s)", i, i+1, 16*i, rState)
	}
	p.I("FMOVQ F24, %d(%s)", 16*24, rState)
	p.Return()

	p.Label("tail")
	p.tail(m)
}

// tail emits the absorption of an incomplete block, and continues at the label "full". Registers cannot
// be indexed, so the code has an exit after each number of whole lanes.
func (p *paired) tail(m mode) {
	const last = firstSpare + 1 // the lane that follows the whole lanes
	exit := func(i int) string { return fmt.Sprint("after", i) }
	for i := range blockLanes - 1 {
		p.I("CMP $%d, %s", 2*(i+1), rCount)
		p.I("BLT %s", p.L(exit(i)))
		p.oneLane(m, i)
	}
	for i := blockLanes - 1; i >= 0; i-- {
		p.Label(exit(i))
		if m == overwriting {
			p.I("TBZ $0, %s, %s", rCount, p.L("full"))
			p.oddWords(i)
			p.I("B %s", p.L("full"))
			continue
		}
		p.I("TBZ $0, %s, %s", rCount, p.L(exit(i)+"Even"))
		p.oddWords(last)
		xor(p.File, i, i, last)
		p.Label(exit(i) + "Even")
		p.I("LSL $5, %s, %s", rCount, rAt) // A shift takes its count modulo 64, which leaves 0 or 32.
		p.Set(rWord, fmt.Sprint("$", firstPadding))
		p.I("LSL %s, %s", rAt, rWord)
		p.addWord(i)
		p.I("B %s", p.L("pad"))
	}
	if m == keccak256 {
		p.Label("pad")
		p.Set(rWord, fmt.Sprintf("$%#x", lastPadding))
		p.addWord(blockLanes - 1)
		p.I("B %s", p.L("full"))
	}
}

// oddWords emits a load of the next word of each row, as a lane whose upper half is zero.
func (p *paired) oddWords(reg int) {
	p.I("FMOVS (%s), F%d", rFirst, reg)
	p.I("VLD1 (%s), V%d.S[2]", rSecond, reg)
}

// addWord emits the addition of rWord to lane i of both states.
func (p *paired) addWord(i int) {
	p.I("VDUP %s, %s", rWord, asLanes(firstSpare))
	xor(p.File, i, i, firstSpare)
}

// oneLane emits the absorption of the next lane of each row into lane i.
func (p *paired) oneLane(m mode, i int) {
	to := i
	if m == keccak256 {
		to = firstSpare
	}
	p.I("FMOVD.P 8(%s), F%d", rFirst, to)
	p.I("VLD1.P 8(%s), V%d.D[1]", rSecond, to)
	if m == keccak256 {
		xor(p.File, i, i, to)
	}
}

// fourLanes emits the absorption of the next four lanes of each row into the lanes from i on.
func (p *paired) fourLanes(m mode, i int) {
	const first, second, zipped = firstSpare, firstSpare + 2, firstSpare + 4
	p.I("FLDPQ.P 32(%s), (F%d, F%d)", rFirst, first, first+1)
	p.I("FLDPQ.P 32(%s), (F%d, F%d)", rSecond, second, second+1)
	for k := range 4 {
		if m == keccak256 {
			p.zip(k%2, zipped, first+k/2, second+k/2)
			xor(p.File, i+k, i+k, zipped)
		} else {
			p.zip(k%2, i+k, first+k/2, second+k/2)
		}
	}
}

// zip emits d = (x[half], y[half]).
func (p *paired) zip(half, d, x, y int) {
	p.I("VZIP%d %s, %s, %s", 1+half, asLanes(y), asLanes(x), asLanes(d))
}

// squeeze emits func(dst *uint32, state *uint64): the two digests.
func (p *paired) squeeze() {
	p.Text("squeeze", 0, 16)
	p.Set(rDst, "dst+0(FP)")
	p.Set(rState, "state+8(FP)")
	p.I("FLDPQ (%s), (F0, F1)", rState)
	p.I("FLDPQ 32(%s), (F2, F3)", rState)
	p.digests()
	p.Return()
}

// digests emits the stores of the first four lanes of both states, and advances rDst.
func (p *paired) digests() {
	for state := range 2 {
		t := firstSpare + 2*state
		p.zip(state, t, 0, 1)
		p.zip(state, t+1, 2, 3)
		p.I("FSTPQ.P (F%d, F%d), %d(%s)", t, t+1, digestBytes, rDst)
	}
}

// compress emits func(dst, src *uint32, groups int): the digests of two pairs for each group.
func (p *paired) compress(m mode) {
	p.Text("compress"+string(m), 0, 24)
	p.Set(rDst, "dst+0(FP)")
	p.Set(rSecond, "src+8(FP)")
	p.Set(rCount, "groups+16(FP)")
	p.Loop(rCount, 1, func() {
		p.Set(rFirst, rSecond)
		p.Advance(rSecond, pairBytes)
		for i := 0; i < pairLanes; i += 4 {
			p.fourLanes(overwriting, i)
		}
		for i := pairLanes; i < 25; i++ {
			if v := afterPair(m, i); v != 0 {
				p.Set(rWord, fmt.Sprintf("$%#x", v))
				p.I("VDUP %s, %s", rWord, asLanes(i))
			} else {
				p.I("VMOVI $0, %s", asBytes(i))
			}
		}
		p.permutation()
		p.digests()
	})
	p.Return()
}
