package main

import (
	"fmt"

	"rpp-node/prover/internal/asm"
)

// fold emits the kernel that gen.fold describes, with the same bounds. It works on two vectors at a time,
// which share the loads of the offsets and of the coefficients.
func (n neon) fold(name string, d, stride int) {
	const (
		together         = 2
		rOffsets, rCoefs = rA, rB
		vX               = asm.SummingRegisters
		vCoefs           = vX + together // four coefficients, and the fifth in the next register
		vSums            = vCoefs + 2
	)
	free := vSums + 2*together*d
	sum := func(v, e int) asm.Wide {
		first := vSums + 2*(v*d+e)
		return asm.Wide{asm.Fixed(first), asm.Fixed(first + 1)}
	}
	terms := func(count int) {
		for range count {
			n.I("MOVWU.P 4(%s), %s", rOffsets, rAt)
			n.I("ADD %s, %s", rRegs, rAt)
			n.I("FLDPQ (%s), (F%d, F%d)", rAt, vX, vX+1)
			if d == 5 {
				n.I("FMOVS 16(%s), F%d", rCoefs, vCoefs+1)
			}
			n.I("FMOVQ.P %s, F%d", at(rCoefs, 4*stride), vCoefs)
			for v := range together {
				for e := range d {
					n.AccumulateProduct(sum(v, e), asm.Fixed(vX+v), asm.OneLane(asm.Fixed(vCoefs+e/4), e%4))
				}
			}
		}
		n.Summing(free, func(s asm.Summing) {
			for reg := vSums; reg < free; reg++ {
				s.Assign(asm.Fixed(reg), s.Below(asm.Fixed(reg)))
			}
		})
	}

	n.Text(name, 0, 48)
	n.LoadPrime("p+40(FP)", "mu+44(FP)", rWord)
	n.Set(rDst, "sums+0(FP)")
	n.Set(rRegs, "regs+8(FP)")
	n.Set(rVectors, fmt.Sprint("$", neonVectors))
	n.Loop(rVectors, together, func() {
		n.Set(rOffsets, "offsets+16(FP)")
		n.Set(rLeft, "n+24(FP)")
		n.Set(rCoefs, "coefs+32(FP)")
		for reg := vSums; reg < free; reg++ {
			n.Zero(reg)
		}
		n.While("pairs", rLeft, 2, func() { terms(2) })
		n.While("rest", rLeft, 1, func() { terms(1) })
		n.Summing(free, func(s asm.Summing) {
			for v := range together {
				for e := range d {
					out := at(rDst, e*n.slot()+v*n.Bytes())
					s.Store(s.Plus(s.Montgomery(sum(v, e)), s.Load(out)), out)
				}
			}
		})
		n.Advance(rDst, together*n.Bytes())
		n.Advance(rRegs, together*n.Bytes())
	})
	n.Return()
}
