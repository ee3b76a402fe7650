package main

import (
	"fmt"

	"rpp-node/prover/internal/asm"
	"rpp-node/prover/internal/op"
)

// neon writes the kernels of arm64. Its interpreter is threaded code, like those of amd64.
type neon struct{ *asm.File }

// neonVectors is the number of vectors in a register, for packets of 32 rows.
const neonVectors = 8

// General registers. The first five live as long as the interpreter runs.
const (
	rCode, rRegs, rScalars, rSources, rHandlers = "R0", "R1", "R2", "R3", "R4"

	rNext           = "R5" // the next handler
	rDst, rA, rB    = "R6", "R7", "R8"
	rVectors, rLeft = "R9", "R10"
	rAt, rWord      = "R11", "R12"
)

// Vector registers, after the constants of the prime.
const (
	vScalar, vScalarMU = asm.SummingRegisters, asm.SummingRegisters + 1
	vAcc               = vScalarMU + 1      // the accumulator
	vOperand           = vAcc + neonVectors // the other operand
	vFree              = vOperand + neonVectors
)

func writeNEON() {
	n := neon{asm.NewFile(asm.NEON)}
	n.run()
	n.fold("fold4", 4, 4)
	n.fold("fold5", 5, 5)
	n.fold("fold4Of8", 4, 8)
	n.Write("kernels_neon_arm64.s")
}

// slot is the number of bytes in a register.
func (n neon) slot() int { return neonVectors * n.Bytes() }

func at(reg string, offset int) string { return fmt.Sprintf("%d(%s)", offset, reg) }

func (n neon) run() {
	names := handlerNames()
	table := n.Handlers("handlers", names)

	n.Text("run", 0, 40)
	n.LoadPrime("p+32(FP)", "mu+36(FP)", rWord)
	n.Set(rCode, "code+0(FP)")
	n.Set(rRegs, "regs+8(FP)")
	n.Set(rScalars, "scalars+16(FP)")
	n.Set(rSources, "sources+24(FP)")
	n.Set(rHandlers, "$"+table+"(SB)")
	n.I("MOVWU (%s), %s", rCode, rNext)
	n.I("MOVD (%s)(%s<<3), %[2]s", rHandlers, rNext)
	n.I("JMP (%s)", rNext)

	n.Handler("end")
	n.Return()
	for code := range uint32(op.Codes) {
		o, flags := op.Of(code)
		if !valid(o, flags) {
			continue
		}
		n.Handler(names[code])
		n.I("MOVWU 4(%s), %s", rCode, rDst)
		n.I("LDPW 8(%s), (%s, %s)", rCode, rA, rB)
		n.I("MOVWU.W %d(%s), %s", instrBytes, rCode, rNext)
		n.I("MOVD (%s)(%s<<3), %[2]s", rHandlers, rNext)
		if o == op.Load {
			n.load()
		} else {
			n.operation(o, flags)
		}
		n.I("JMP (%s)", rNext)
	}
}

// fetch emits a load of the register at an offset into the vector registers from first on.
func (n neon) fetch(offset string, first int) {
	n.I("ADD %s, %s", rRegs, offset)
	for v := 0; v < neonVectors; v += 2 {
		n.I("FLDPQ %s, (F%d, F%d)", at(offset, v*n.Bytes()), first+v, first+v+1)
	}
}

// operation emits the handler of an arithmetic operation.
func (n neon) operation(o op.Op, flags uint32) {
	readsA, readsB, scalar := o.Shape()
	a, b := vAcc, vOperand
	if flags&op.AccB != 0 {
		a, b = b, a
	}
	if readsA && flags&op.AccA == 0 {
		n.fetch(rA, a)
	}
	if readsB && flags&op.AccB == 0 {
		n.fetch(rB, b)
	}
	if scalar {
		n.I("ADD %s, %s", rScalars, rB)
		n.I("VLD2R (%s), [V%d.S4, V%d.S4]", rB, vScalar, vScalarMU)
	}
	if o == op.Neg {
		n.Zero(vScalar)
	}
	n.Summing(vFree, func(s asm.Summing) {
		for v := range neonVectors {
			s.Assign(asm.Fixed(vAcc+v), result(s.Modular, o, asm.Fixed(a+v), asm.Fixed(b+v)))
		}
	})
	if flags&op.Store != 0 {
		n.I("ADD %s, %s", rRegs, rDst)
		for v := 0; v < neonVectors; v += 2 {
			n.I("FSTPQ (F%d, F%d), %s", vAcc+v, vAcc+v+1, at(rDst, v*n.Bytes()))
		}
	}
}

// result is one vector of an operation's result.
func result(m asm.Modular, o op.Op, a, b *asm.Value) *asm.Value {
	w := asm.Factor{W: asm.Fixed(vScalar), WMU: asm.Fixed(vScalarMU)}
	cube := func(x *asm.Value, mul func(a, b *asm.Value) *asm.Value) *asm.Value { return mul(mul(x, x), x) }
	switch o {
	case op.Broadcast:
		return m.Do(asm.And, w.W, w.W)
	case op.Neg, op.SubFromScalar: // The scalar of Neg is zero.
		return m.Minus(w.W, a)
	case op.Double:
		return m.Plus(a, a)
	case op.Square:
		return m.Times(a, m.Factor(a))
	case op.Cube:
		return m.Product(a, cube)
	case op.CubeSum:
		return m.Product(m.Do(asm.Sub, m.Do(asm.Add, a, w.W), m.P), cube)
	case op.AddScalar:
		return m.Plus(a, w.W)
	case op.MulScalar:
		return m.Times(a, w)
	case op.Add:
		return m.Plus(a, b)
	case op.Sub:
		return m.Minus(a, b)
	case op.Mul:
		return m.Times(a, m.Factor(b))
	}
	panic(fmt.Sprint("no kernel for operation ", o))
}

// load emits the handler that turns up to 16 columns of a packet's rows into registers, four rows at a
// time. rA has the source in its lower half, times 8, and the number of columns in its upper half. rB is
// the offset of the first column in a row. The accumulator survives.
func (n neon) load() {
	const rSlices = "R13"
	rows := []string{"R19", "R20", "R21", "R22"}
	n.I("AND $0xffff, %s, %s", rA, rSlices)
	n.I("MOVD (%s)(%s), %[2]s", rSources, rSlices)
	n.I("LSR $16, %s", rA)
	n.I("ADD %s, %s", rRegs, rDst)
	n.Set(rWord, fmt.Sprint("$", n.Bytes()))
	n.Set(rVectors, fmt.Sprint("$", neonVectors))
	n.Loop(rVectors, 1, func() {
		for _, row := range rows {
			n.I("MOVD.P %d(%s), %s", sliceBytes, rSlices, row)
			n.I("ADD %s, %s", rB, row)
			n.I("PRFM %s, PLDL1KEEP", at(row, prefetchBytes))
		}
		n.Set(rAt, rDst)
		n.Set(rLeft, rA)
		n.While("squares", rLeft, n.Lanes(), func() {
			n.Flow(vOperand, func(w *asm.Flow) {
				var square []*asm.Value
				for _, row := range rows {
					square = append(square, w.LoadNext(row, rWord))
				}
				for c, column := range w.Transpose(square) {
					w.Store(column, at(rAt, c*n.slot()))
				}
			})
			n.Advance(rAt, n.Lanes()*n.slot())
		})
		n.While("columns", rLeft, 1, func() {
			for lane, row := range rows {
				n.I("VLD1.P 4(%s), V%d.S[%d]", row, vOperand, lane)
			}
			n.I("FMOVQ.P F%d, %s", vOperand, at(rAt, n.slot()))
		})
		n.Advance(rDst, n.Bytes())
	})
}
