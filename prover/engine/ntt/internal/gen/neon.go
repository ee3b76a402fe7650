package main

import (
	"fmt"
	"math/bits"

	"rpp-node/prover/internal/asm"
)

// neon writes a kernel of radix 2^r for arm64. It computes the words that butterfly does.
type neon struct {
	*asm.File
	kernel
	r int
}

// General registers. Distances are in bytes.
const (
	rPass, rBlocks, rLeft, rAt = "R0", "R1", "R2", "R3"
	rSrc, rSrcGap, rSrcStep    = "R4", "R5", "R6"
	rDst, rDstGap, rDstStep    = "R7", "R8", "R9"
	rFrom, rTo                 = "R10", "R11" // go through a butterfly's elements
	rTable, rNode, rNodeStep   = "R12", "R13", "R14"
	rPlaces, rAhead            = "R15", "R19"
)

// layerTable points to the block's first node in a layer.
func layerTable(l int) string { return fmt.Sprint("R", 20+l) }

func (n neon) emit() {
	n.Text(fmt.Sprintf("%s%d", n.name, 1<<n.r), 0, 8)
	n.Set(rPass, "p+0(FP)")
	for _, f := range []struct {
		reg        string
		off, shift int
	}{
		{rBlocks, offBlocks, 0}, {rSrc, offSrc, 0}, {rSrcGap, offSrcGap, 2}, {rSrcStep, offSrcStep, 2},
		{rDst, offDst, 0}, {rDstGap, offDstGap, 2}, {rDstStep, offDstStep, 2}, {rAhead, offAhead, 2},
		{rTable, offTable, 0}, {rNode, offNode, 0}, {rNodeStep, offNodeStep, 0}, {rAt, offPrime, 0},
	} {
		n.field(f.reg, f.off)
		if f.shift > 0 {
			n.I("LSL $%d, %s", f.shift, f.reg)
		}
	}
	n.I("VDUP %s, V0.S4", rAt)
	n.I("ADD $%d, %s, %s", offPlaces, rPass, rPlaces)
	n.Loop(rBlocks, 1, n.block)
	n.Return()
}

func (n neon) field(reg string, off int) { n.Set(reg, fmt.Sprintf("%d(%s)", off, rPass)) }

func (n neon) block() {
	if n.gathered {
		n.I("MOVD.P 8(%s), %s", rPlaces, rAt)
		n.field(rNode, offNode)
		n.I("ADD %s, %s", rAt, rNode)
		n.field(rDst, offDst)
		n.I("MUL %s, %s", rDstStep, rAt)
		n.I("ADD %s, %s", rAt, rDst)
	}
	if n.read {
		n.prefetch(rSrc, rSrcGap)
	}
	if n.write {
		n.prefetch(rDst, rDstGap)
	}
	for l := range n.r {
		n.I("ADD %s<<%d, %s, %s", rNode, 3+l, rTable, layerTable(l))
	}
	n.Set(rAt, "$0")
	n.field(rLeft, offRun)
	n.Loop(rLeft, n.Lanes(), func() {
		n.I("ADD %s, %s, %s", rAt, rSrc, rFrom)
		n.I("ADD %s, %s, %s", rAt, rDst, rTo)
		n.Flow(1, func(w *asm.Flow) { n.butterfly(asm.Modular{Flow: w, P: asm.Fixed(0)}) })
		n.Advance(rAt, n.Bytes())
	})
	n.I("ADD %s, %s", rSrcStep, rSrc)
	n.I("ADD %s, %s", rDstStep, rDst)
	n.I("ADD %s, %s", rNodeStep, rNode)
}

// prefetch fetches a line, which is a panel's row, for each element of a block ahead.
func (n neon) prefetch(at, gap string) {
	n.I("ADD %s, %s, %s", rAhead, at, rAt)
	for range 1 << n.r {
		n.I("PRFM (%s), PLDL1KEEP", rAt)
		n.I("ADD %s, %s", gap, rAt)
	}
}

// butterfly may work in place: every output waits for all inputs.
func (n neon) butterfly(m asm.Modular) {
	v := make([]*asm.Value, 1<<n.r)
	for i := range v {
		if n.gathered {
			i = int(bits.Reverse8(uint8(i)) >> (8 - n.r))
		}
		v[i] = m.LoadNext(rFrom, rSrcGap)
	}
	loaded := map[string]*asm.Value{}
	twiddle := func(off int, table string) *asm.Value {
		at := fmt.Sprintf("%d(%s)", off, table)
		if loaded[at] == nil {
			loaded[at] = m.LoadBy("FMOVD", at)
		}
		return loaded[at]
	}
	difference := func(x, y *asm.Value) *asm.Value { return m.Do(asm.Add, m.Do(asm.Sub, x, y), m.P) }
	for step := range n.r {
		l, below := step, m.Reduce
		if n.inverse {
			l = n.r - 1 - step
		}
		if n.canonical && step == 0 {
			below = func(x *asm.Value) *asm.Value { return x }
		}
		h := 1 << (n.r - 1 - l)
		for i := range v {
			if i&h != 0 {
				continue
			}
			off := 8 * (i / (2 * h))
			if n.scaled && i%h == 0 {
				off += scaledOffset
			}
			x, w := below(v[i]), twiddle(off, layerTable(l))
			if n.inverse {
				y := below(v[i+h])
				v[i], v[i+h] = m.Do(asm.Add, x, y), m.Shoup(difference(x, y), w)
			} else {
				y := m.Reduce(m.Shoup(v[i+h], w))
				v[i], v[i+h] = m.Do(asm.Add, x, y), difference(x, y)
			}
		}
	}
	if n.scaled {
		v[0] = m.Shoup(v[0], twiddle(scaledOffset, rTable))
	}
	for _, x := range v {
		if n.last {
			x = m.Reduce(x)
		}
		m.StoreNext(x, rTo, rDstGap)
	}
}

func writeNEON() {
	f := asm.NewFile(asm.NEON)
	neon{f, copyKernel, 0}.emit()
	for r := 1; r <= maxRadix(asm.NEON); r++ {
		for _, k := range kernels {
			if k.serves(asm.NEON, r) {
				neon{f, k, r}.emit()
			}
		}
	}
	f.Write("kernels_neon_arm64.s")
}
