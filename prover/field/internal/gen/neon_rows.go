package main

import (
	"fmt"

	"rpp-node/prover/internal/asm"
)

// The general registers of the kernels on rows. Distances are in bytes.
const (
	rStride, rLeft, rTable, rStep = "R5", "R6", "R7", "R8"
	rAt, rWidth, rToggle          = "R9", "R10", "R11"
)

// rowPointer points into one of up to eight rows.
func rowPointer(r int) string { return fmt.Sprint("R", 19+r) }

// vCentre holds -h, which centres an element. The kernels' other registers follow it.
const vCentre = firstVector

func neonRows(f *asm.File) {
	neonRowSum(f)
	for _, shape := range []*ext{
		newExt(nil, "4", 4, false),
		newExt(nil, "5", 5, false),
		{suffix: "4Of8", d: 4, words: 8, elementBytes: 32},
	} {
		neonRowDots(f, shape)
	}
}

// loadCentre emits -h, which is -(p>>1).
func loadCentre(f *asm.File) {
	f.Zero(vCentre + 1)
	f.I("VUSHR $1, V0.S4, V%d.S4", vCentre)
	f.I("VSUB V%d.S4, V%d.S4, V%[1]d.S4", vCentre, vCentre+1)
}

// pointToRows emits the pointers to n rows from rA on.
func pointToRows(f *asm.File, n int) {
	f.Set(rowPointer(0), rA)
	for r := 1; r < n; r++ {
		f.I("ADD %s, %s, %s", rStride, rowPointer(r-1), rowPointer(r))
	}
}

// neonRowSum emits func(acc, rows, stride, width, weights, count, p, mu), which adds eight rows, each times
// its weights, to the accumulators. It works on four columns at a time, ordered so that one half of a sum
// has the even columns and the other half has the odd columns.
func neonRowSum(f *asm.File) {
	const order, firstRow = vCentre + 1, vCentre + 2
	f.Text("rowSum", 0, 56)
	f.Set(rDst, "acc+0(FP)")
	f.Set(rA, "rows+8(FP)")
	f.Set(rStride, "stride+16(FP)")
	f.Set(rWidth, "width+24(FP)")
	f.Set(rB, "weights+32(FP)")
	f.Set(rCount, "count+40(FP)")
	f.LoadPrime("p+48(FP)", "mu+52(FP)", rWord)
	loadCentre(f)
	f.Set(rWord, "$"+f.Words("evensFirst", 0x03020100, 0x0b0a0908, 0x07060504, 0x0f0e0d0c)+"(SB)")
	f.I("FMOVQ (%s), F%d", rWord, order)
	pointToRows(f, blockRows)
	f.Set(rStep, "$0") // from the accumulators of 16 columns to those of the current four

	f.Label("columns")
	f.I("CMP $%d, %s", f.Lanes(), rWidth)
	f.I("BLT %s", f.L("few"))
	for r := range blockRows {
		f.I("FMOVQ.P %d(%s), F%d", f.Bytes(), rowPointer(r), firstRow+r)
	}
	f.Label("loaded")
	for r := firstRow; r < firstRow+blockRows; r++ {
		f.I("VADD V%d.S4, V%d.S4, V%[2]d.S4", vCentre, r)
		f.I("VTBL V%d.B16, [V%d.B16], V%[2]d.B16", order, r)
	}
	f.Set(rTable, rB)
	f.Set(rLeft, rCount)
	f.I("ADD %s, %s, %s", rStep, rDst, rAt)
	f.Loop(rLeft, 1, func() {
		f.Summing(firstRow+blockRows, func(s asm.Summing) {
			weights := []*asm.Value{s.Load(at(rTable, 0)), s.Load(at(rTable, f.Bytes()))}
			var sum asm.Wide
			for r := range blockRows {
				sum = s.AddSignedProduct(sum, asm.Fixed(firstRow+r), asm.OneLane(weights[r/4], r%4))
			}
			for parity, half := range sum {
				acc := at(rAt, 64*parity)
				s.Store(s.Join(s.Load(acc), half), acc)
			}
		})
		f.Advance(rTable, 4*blockRows)
		f.Advance(rAt, 128)
	})
	f.Advance(rStep, f.Bytes())
	f.I("ANDS $63, %s", rStep)
	f.I("ADD %s<<7, %s, %s", rCount, rDst, rWord)
	f.I("CSEL EQ, %s, %s, %[2]s", rWord, rDst)
	f.I("SUBS $%d, %s", f.Lanes(), rWidth)
	f.I("BGT %s", f.L("columns"))
	f.Return()

	// The last one to three columns. The other lanes are zero, and go to accumulators that are padding.
	f.Label("few")
	for r := range blockRows {
		f.I("FMOVS.P 4(%s), F%d", rowPointer(r), firstRow+r)
	}
	for lane := 1; lane < f.Lanes()-1; lane++ {
		f.JumpIf(rWidth, lane, "loaded")
		for r := range blockRows {
			f.I("VLD1.P 4(%s), V%d.S[%d]", rowPointer(r), firstRow+r, lane)
		}
	}
	f.I("B %s", f.L("loaded"))
}

// neonRowDots emits func(dst, rows, stride, width, n, powers, shift, p, mu), which sets n elements, a
// multiple of four, to shift plus the products of their rows with the powers. Each lane works on one row.
func neonRowDots(f *asm.File, shape *ext) {
	const column, firstSum = vCentre + 1, vCentre + 2
	free := firstSum + 2*shape.d
	sums := func(e int) asm.Wide { return asm.Wide{asm.Fixed(firstSum + 2*e), asm.Fixed(firstSum + 2*e + 1)} }
	// add adds the products of up to eight columns and the powers at rTable to the sums.
	add := func(s asm.Summing, columns []*asm.Value) {
		for c := range columns {
			columns[c] = s.Do(asm.Add, columns[c], asm.Fixed(vCentre))
		}
		for e := range shape.d {
			var sum asm.Wide
			var powers *asm.Value
			for c, x := range columns {
				if c%4 == 0 {
					powers = s.Load(at(rTable, 64*e+4*c))
				}
				sum = s.AddSignedProduct(sum, x, asm.OneLane(powers, c%4))
			}
			for half, acc := range sums(e) {
				s.Assign(acc, s.Join(acc, sum[half]))
			}
		}
	}
	addVectors := func(vectors int) {
		f.Summing(free, func(s asm.Summing) {
			var columns []*asm.Value
			for range vectors {
				rows := make([]*asm.Value, f.Lanes())
				for r := range rows {
					rows[r] = s.LoadNext(rowPointer(r), rAt)
				}
				columns = append(columns, s.Transpose(rows)...)
			}
			add(s, columns)
		})
	}

	f.Text("rowDots"+shape.suffix, 0, 64)
	f.Set(rDst, "dst+0(FP)")
	f.Set(rA, "rows+8(FP)")
	f.Set(rStride, "stride+16(FP)")
	f.Set(rWidth, "width+24(FP)")
	f.Set(rCount, "n+32(FP)")
	f.Set(rB, "shift+48(FP)")
	f.LoadPrime("p+56(FP)", "mu+60(FP)", rWord)
	loadCentre(f)
	f.Set(rAt, fmt.Sprint("$", f.Bytes()))
	// The powers lie in blocks of 16 columns, so the step to the next eight alternates between two values.
	const within = 4 * blockRows
	f.Set(rToggle, fmt.Sprint("$", within^(64*shape.d-within)))
	f.Loop(rCount, f.Lanes(), func() {
		pointToRows(f, f.Lanes())
		f.Set(rTable, "powers+40(FP)")
		f.Set(rStep, fmt.Sprint("$", within))
		f.Set(rLeft, rWidth)
		for reg := firstSum; reg < free; reg++ {
			f.Zero(reg)
		}
		f.While("eight", rLeft, blockRows, func() {
			addVectors(blockRows / f.Lanes())
			f.I("ADD %s, %s", rStep, rTable)
			f.I("EOR %s, %s", rToggle, rStep)
		})
		f.While("four", rLeft, f.Lanes(), func() {
			addVectors(1)
			f.Advance(rTable, f.Bytes())
		})
		f.While("one", rLeft, 1, func() {
			for r := range f.Lanes() {
				f.I("VLD1.P 4(%s), V%d.S[%d]", rowPointer(r), column, r)
			}
			f.Summing(free, func(s asm.Summing) { add(s, []*asm.Value{asm.Fixed(column)}) })
			f.Advance(rTable, 4)
		})
		f.Summing(free, func(s asm.Summing) {
			q := quad{s, shape}
			q.write(func(e int) *asm.Value { return s.Montgomery(sums(e)) }, q.constant(rB, 0))
		})
		clearFifthWords(f, shape)
		f.Advance(rDst, f.Lanes()*shape.elementBytes)
		f.I("ADD %s<<2, %s", rStride, rA)
	})
	f.Return()
}
