package main

import "rpp-node/prover/internal/asm"

// extMul emits dst = add + a·b. The factors' coefficients wait in scratch, from where loads split them.
func (g gen) extMul() {
	g.Text("extMul", "degree", "AX", "dst", "DI", "add", "DX", "addStep", "R8", "a", "SI", "b", "BX", "n", "CX", "scratch", "R9")
	g.I("ADDQ $63, R9")
	g.I("ANDQ $-64, R9")
	g.eachDegree([]string{"DI", "SI", "BX"}, func(x extension) {
		g.Flow(0, func(w asm.Goldilocks) {
			slots := 0
			keep := func(v *asm.Value) string {
				address := asm.At(slots*g.Bytes(), "R9")
				slots++
				w.Store(v, address)
				return address
			}
			// Column j of the matrix is b·X^j.
			matrix, left := [][]string{nil}, []string(nil)
			a, b := x.cursor(w, "SI"), x.cursor(w, "BX")
			for range x.d {
				matrix[0] = append(matrix[0], keep(b.read()))
			}
			for j := range x.d - 1 {
				top := matrix[j][x.d-1]
				column := append([]string{top}, matrix[j][:x.d-1]...)
				if x.w != 0 {
					column[0] = keep(w.MulSmall(w.Load(top), x.w))
				} else {
					column[1] = keep(w.Add(w.Load(column[1]), w.Load(top)))
				}
				matrix = append(matrix, column)
			}
			for range x.d {
				left = append(left, keep(a.read()))
			}
			dst, add := x.cursor(w, "DI"), x.cursor(w, "DX")
			for e := range x.d {
				var sum asm.Products
				for j, column := range matrix {
					w.AddProduct(&sum, w.LoadHalves(left[j]), w.LoadHalves(column[e]))
				}
				dst.write(w.Total(&sum, add.read()))
			}
		})
		g.I("ADDQ R8, DX")
	})
}

// extMulBase emits dst = a·b for b in the base field.
func (g gen) extMulBase() {
	g.Text("extMulBase", "degree", "AX", "dst", "DI", "a", "SI", "b", "BX", "n", "CX")
	g.eachDegree([]string{"DI", "SI"}, func(x extension) {
		g.Flow(0, func(w asm.Goldilocks) {
			dst, a, b := x.cursor(w, "DI"), x.cursor(w, "SI"), w.LoadHalves("(BX)")
			for range x.d {
				dst.write(w.Mul(w.Split(a.read()), b))
			}
		})
		g.Advance("BX", g.Bytes())
	})
}

// extHalves emits mean = (lo + hi)/2 and slope = (lo - hi)·inv for the neighbours lo and hi in word.
func (g gen) extHalves() {
	g.Text("extHalves", "degree", "AX", "mean", "DI", "slope", "DX", "word", "SI", "inv", "BX", "n", "CX")
	g.eachDegree([]string{"DI", "DX", "SI", "SI"}, func(x extension) {
		g.Flow(0, func(w asm.Goldilocks) {
			mean, slope, lo, hi := x.cursor(w, "DI"), x.cursor(w, "DX"), x.cursor(w, "SI"), x.cursor(w, "SI")
			lo.step, hi.step, hi.offset = 2*x.bytes(), 2*x.bytes(), x.bytes()
			for range x.d {
				u, v := lo.read(), hi.read()
				difference := w.Sub(u, v)
				mean.write(w.Halve(w.Add(u, v)))
				slope.write(w.Mul(w.Split(difference), w.LoadHalves("(BX)")))
			}
		})
		g.Advance("BX", g.Bytes())
	})
}

// extLadder emits the elements whose coefficient j is y·at^j.
func (g gen) extLadder() {
	g.Text("extLadder", "degree", "AX", "dst", "DI", "at", "SI", "y", "BX", "n", "CX")
	g.eachDegree([]string{"DI"}, func(x extension) {
		g.Flow(0, func(w asm.Goldilocks) {
			dst, v := x.cursor(w, "DI"), w.Load("(BX)")
			dst.write(v)
			for range x.d - 1 {
				v = w.Mul(w.Split(v), w.LoadHalves("(SI)"))
				dst.write(v)
			}
		})
		g.Advance("SI", g.Bytes())
		g.Advance("BX", g.Bytes())
	})
}
