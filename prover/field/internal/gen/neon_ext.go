package main

import (
	"slices"

	"rpp-node/prover/internal/asm"
)

// neonExt emits the NEON kernels of one modulus, which work on four elements at a time.
//
// Four elements are d vectors in one of two forms. By coefficient, vector i holds coefficient i of each
// element. By element, each group of four vectors holds four coefficients of one element after another,
// as they lie in memory. The fifth vector of degree 5 is by coefficient in both forms. Sums work in
// either form, so only the factors of a product are transposed.
type neonExt struct {
	*asm.File
	shape *ext
}

// rState addresses the state.
const rState = "R5"

// The vector registers that hold two more constants of a kernel, and the first register after them.
const (
	vFirst, vSecond = firstVector, firstVector + 1
	firstExtVector  = firstVector + 2
)

func neonExtensions(f *asm.File) {
	for _, shape := range []*ext{newExt(nil, "4", 4, false), newExt(nil, "5", 5, true), newExt(nil, "8", 8, false)} {
		e := neonExt{f, shape}
		e.products()
		e.mulBase()
		e.affine()
		e.fold()
	}
	// The other kernels of degree 5 do not depend on the modulus.
	neonExt{f, newExt(nil, "Binomial5", 5, false)}.products()
}

// An operand is an argument of a kernel, and the size of what it holds for one element of the result.
type operand struct {
	name  string
	bytes int
}

// kernel emits func(dst, a, b, n, state). It loads the given words of the state into vFirst and vSecond.
func (e neonExt) kernel(name string, a, b operand, words []int, body func(quad)) {
	e.Text(name+e.shape.suffix, 0, 40)
	e.Set(rDst, "dst+0(FP)")
	e.Set(rA, a.name+"+8(FP)")
	e.Set(rB, b.name+"+16(FP)")
	e.Set(rCount, "n+24(FP)")
	e.Set(rState, "s+32(FP)")
	e.LoadPrime(at(rState, stateP), at(rState, stateMU), rWord)
	for i, offset := range words {
		e.LoadWord(at(rState, offset), rWord, vFirst+i)
	}
	e.Loop(rCount, e.Lanes(), func() {
		e.Summing(firstExtVector, func(s asm.Summing) { body(quad{s, e.shape}) })
		clearFifthWords(e.File, e.shape)
		e.Advance(rDst, e.Lanes()*e.shape.elementBytes)
		e.Advance(rA, e.Lanes()*a.bytes)
		if b.bytes > 0 {
			e.Advance(rB, e.Lanes()*b.bytes)
		}
	})
	e.Return()
}

// clearFifthWords completes four elements of degree 4 at rDst, if they have space for five coefficients.
func clearFifthWords(f *asm.File, shape *ext) {
	if shape.d == 4 && shape.words == 5 {
		for i := range f.Lanes() {
			f.I("MOVW ZR, %s", at(rDst, i*shape.elementBytes+16))
		}
	}
}

// quad is the arithmetic on four elements within a flow.
type quad struct {
	asm.Summing
	shape *ext
}

// loadGroup reads the vectors from first on, up to four of them, by element.
func (q quad) loadGroup(reg string, offset, stride, first int) []*asm.Value {
	fifth := q.shape.d-first == 1
	if fifth {
		first -= 3 // The fifth coefficient is the last word of a vector that ends with the element.
	}
	rows := make([]*asm.Value, q.Lanes())
	for i := range rows {
		rows[i] = q.Load(at(reg, offset+i*stride+4*first))
	}
	if fifth {
		return []*asm.Value{q.LastLanes(rows)}
	}
	return rows
}

// turn changes vectors from one form to the other.
func (q quad) turn(v []*asm.Value) (turned []*asm.Value) {
	for group := range slices.Chunk(v, q.Lanes()) {
		if len(group) > 1 {
			group = q.Transpose(group)
		}
		turned = append(turned, group...)
	}
	return turned
}

// read loads four adjacent elements, by coefficient.
func (q quad) read(reg string) (v []*asm.Value) {
	for first := 0; first < q.shape.d; first += 4 {
		v = append(v, q.turn(q.loadGroup(reg, 0, q.shape.elementBytes, first))...)
	}
	return v
}

// An addend returns the group of vectors from first on, by element.
type addend func(first int) []*asm.Value

// destination is the addend that the result replaces.
func (q quad) destination(first int) []*asm.Value {
	return q.loadGroup(rDst, 0, q.shape.elementBytes, first)
}

// constant is the addend that repeats one element.
func (q quad) constant(reg string, offset int) addend {
	return func(first int) []*asm.Value {
		from := at(reg, offset+4*first)
		if q.shape.d-first == 1 {
			return []*asm.Value{q.Broadcast(from)}
		}
		return slices.Repeat([]*asm.Value{q.Load(from)}, q.Lanes())
	}
}

// write stores four elements at rDst, plus an addend unless that is nil. It asks for the highest
// coefficient first, and stores each group as soon as it is complete.
func (q quad) write(coefficient func(k int) *asm.Value, plus addend) {
	for first := (q.shape.d - 1) &^ 3; first >= 0; first -= 4 {
		group := make([]*asm.Value, min(4, q.shape.d-first))
		for i := range slices.Backward(group) {
			group[i] = coefficient(first + i)
		}
		group = q.turn(group)
		if plus != nil {
			for i, v := range plus(first) {
				group[i] = q.Plus(group[i], v)
			}
		}
		for i := range q.Lanes() {
			if to := at(rDst, i*q.shape.elementBytes+4*first); len(group) == 1 {
				q.StoreLane(group[0], i, to)
			} else {
				q.Store(group[i], to)
			}
		}
	}
}

// product returns the coefficients of a·b, and computes each entry of b's matrix when it is first needed.
func (q quad) product(a, b []*asm.Value) func(k int) *asm.Value {
	d, w := q.shape.d, asm.Factor{W: asm.Fixed(vFirst), WMU: asm.Fixed(vSecond)}
	entries := append(slices.Clone(b), make([]*asm.Value, d-1)...)
	if q.shape.trinomial {
		entries[5], entries[6], entries[7] = q.Minus(b[1], b[4]), q.Minus(b[0], b[3]), q.Minus(b[4], b[2])
		entries[8] = q.Minus(b[3], entries[5])
	}
	return func(k int) *asm.Value {
		return q.Dot(a, func(i int) asm.Multiplier {
			entry := q.shape.entry(k, i)
			if entries[entry] == nil {
				entries[entry] = q.Times(b[entry-d+1], w)
			}
			return asm.EachLane(entries[entry])
		})
	}
}

// transformed returns the coefficients of the product of the state's matrix and a.
func (q quad) transformed(a []*asm.Value) func(k int) *asm.Value {
	return func(k int) *asm.Value {
		var row *asm.Value
		return q.Dot(a, func(i int) asm.Multiplier {
			if i%4 == 0 {
				row = q.Load(at(rState, stateMat+4*(k*q.shape.d+i)))
			}
			return asm.OneLane(row, i%4)
		})
	}
}

// scaled multiplies coefficients by the base-field vector at rB.
func (q quad) scaled(a []*asm.Value) (products []*asm.Value) {
	b := q.Factor(q.Load(at(rB, 0)))
	for _, v := range a {
		products = append(products, q.Times(v, b))
	}
	return products
}

// products emits dst = a·b and dst += a·b.
func (e neonExt) products() {
	a, b, w := operand{"a", e.shape.elementBytes}, operand{"b", e.shape.elementBytes}, []int{stateW, stateWMU}
	e.kernel("extMul", a, b, w, func(q quad) { q.write(q.product(q.read(rA), q.read(rB)), nil) })
	e.kernel("extMulAdd", a, b, w, func(q quad) { q.write(q.product(q.read(rA), q.read(rB)), q.destination) })
}

// mulBase emits dst = a·b for a base-field vector b.
func (e neonExt) mulBase() {
	e.kernel("extMulBase", operand{"a", e.shape.elementBytes}, operand{"b", 4}, nil, func(q quad) {
		products := q.scaled(q.read(rA))
		q.write(func(k int) *asm.Value { return products[k] }, nil)
	})
}

// affine emits the kernels that multiply by the matrix m of the state: dst = add + m·a, dst += m·a, and,
// for base-field vectors x and y, dst = m·(y, y·x, y·x², …).
func (e neonExt) affine() {
	a, unused := operand{"a", e.shape.elementBytes}, operand{"b", 0}
	e.kernel("extAffine", a, unused, nil, func(q quad) {
		q.write(q.transformed(q.read(rA)), q.constant(rState, q.shape.stateAdd))
	})
	e.kernel("extScaleAdd", a, unused, nil, func(q quad) { q.write(q.transformed(q.read(rA)), q.destination) })
	e.kernel("extPoly", operand{"x", 4}, operand{"y", 4}, nil, func(q quad) {
		x, powers := q.Factor(q.Load(at(rA, 0))), []*asm.Value{q.Load(at(rB, 0))}
		for i := 1; i < q.shape.d; i++ {
			powers = append(powers, q.Times(powers[i-1], x))
		}
		q.write(q.transformed(powers), nil)
	})
}

// fold emits dst_i = (lo + hi)/2 + β(lo - hi)·inv_i for the pairs of src, where the state has the matrix
// of β. Every coefficient of a result depends on all loads, so dst may be src.
func (e neonExt) fold() {
	size := e.shape.elementBytes
	e.kernel("extFold", operand{"src", 2 * size}, operand{"inv", 4}, []int{stateOne}, func(q quad) {
		var means, differences []*asm.Value
		for first := 0; first < q.shape.d; first += 4 {
			lo, hi := q.loadGroup(rA, 0, 2*size, first), q.loadGroup(rA, size, 2*size, first)
			for i := range lo {
				sum := q.Plus(lo[i], hi[i])
				odd := q.Do(asm.TestBits, sum, asm.Fixed(vFirst))
				means = append(means, q.Do(asm.AddHalved, sum, q.Do(asm.And, odd, q.P)))
				differences = append(differences, q.Minus(lo[i], hi[i]))
			}
		}
		q.write(q.transformed(q.scaled(q.turn(differences))), func(first int) []*asm.Value {
			return means[first:min(first+4, len(means))]
		})
	})
}
