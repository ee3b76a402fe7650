//width:31

package poseidon2

import (
	"unsafe"

	"rpp-node/prover/field"
	"rpp-node/prover/poseidon2/internal/plan"
)

// successive are the states of Lanes witnesses, then of the next Lanes, and so on. Before
// the first S-box, x³, every element is c·w + k for a witness w, so that after it and the
// matrix it is a polynomial of degree 3 in w. From one value to the next such a polynomial
// takes three additions.
type successive struct {
	perm    *Perm
	buf     *searchBuffer
	next    uint64          // the first witness that buf stands for
	began   bool            // buf stands for some
	coeffs  [4][]field.Elem // of w³, w², w and 1, each element's once for every lane
	witness []field.Elem    // of the lane, for every element
	values  [4][]field.Elem // at successive places, then their differences
}

// searchBuffer is what the kernel that draws from successive states works on. It lies on
// cache lines.
type searchBuffer [plan.SearchBytes / 4]uint32

func (b *searchBuffer) row(i int) *[Lanes]uint32 { return (*[Lanes]uint32)(b[i*Lanes:]) }

func newSuccessive(p *Perm, state []field.Elem, at int) *successive {
	const cacheLine = 64
	raw := make([]byte, plan.SearchBytes+cacheLine)
	skip := -uintptr(unsafe.Pointer(unsafe.SliceData(raw))) % cacheLine
	s := &successive{perm: p, buf: (*searchBuffer)(unsafe.Pointer(&raw[skip])), witness: make([]field.Elem, p.width*Lanes)}
	for i, q := range p.afterFirstRound(state, at) {
		s.values[i] = make([]field.Elem, p.width*Lanes)
		for _, v := range q {
			for range Lanes {
				s.coeffs[i] = append(s.coeffs[i], v)
			}
		}
	}
	return s
}

// afterFirstRound are the coefficients of the elements before the second round's S-box, of
// w³, w², w and 1, if w stands at a place of the state. For IFMA they have that round's
// constants, and the factor of the kernel's words there: see table.full.
func (p *Perm) afterFirstRound(state []field.Elem, at int) (q [4][]field.Elem) {
	f := p.f
	c, k := make([]field.Elem, p.width), append([]field.Elem(nil), state...)
	c[at], k[at] = f.One(), 0
	p.ExternalLinear(c)
	p.ExternalLinear(k)
	f.AddVec(k, k, p.external[0][0])
	for i := range q {
		q[i] = make([]field.Elem, p.width)
	}
	three := f.FromUint(3)
	for i := range c {
		q[0][i] = f.Mul(f.Square(c[i]), c[i])
		q[1][i] = f.Mul(three, f.Mul(f.Square(c[i]), k[i]))
		q[2][i] = f.Mul(three, f.Mul(c[i], f.Square(k[i])))
		q[3][i] = f.Mul(f.Square(k[i]), k[i])
	}
	for i := range q {
		p.ExternalLinear(q[i])
		if !p.kernels.wide() {
			continue
		}
		if i == 3 {
			f.AddVec(q[i], q[i], p.external[0][1])
		}
		f.ScaleVec(q[i], q[i], p.wordFactor())
	}
	return q
}

// start brings the buffer to the witnesses from a given one on: it evaluates the polynomials
// there and at the next three places, and takes differences.
func (s *successive) start(from uint64) {
	f := s.perm.f
	for l := range s.witness {
		s.witness[l] = f.FromUint(from + uint64(l%Lanes))
	}
	for _, v := range s.values {
		copy(v, s.coeffs[0])
		for _, c := range s.coeffs[1:] {
			f.MulVec(v, v, s.witness)
			f.AddVec(v, v, c)
		}
		f.AddScalarVec(s.witness, s.witness, f.FromUint(Lanes))
	}
	for order := 1; order < len(s.values); order++ {
		for i := len(s.values) - 1; i >= order; i-- {
			f.SubVec(s.values[i], s.values[i], s.values[i-1])
		}
	}
	third := s.buf[plan.ThirdRow*Lanes:]
	for i := range s.perm.width {
		for order := range plan.ValueRows {
			copy(s.buf.row(plan.ValuesRow + plan.ValueRows*i + order)[:], field.Words(s.values[order][i*Lanes:][:Lanes]))
		}
		third[i] = uint32(s.values[plan.ValueRows][i*Lanes])
	}
	s.next, s.began = from, true
}

// draw returns the integers that are drawn after the witnesses from a given one on. It is
// fastest if these follow those of the last call.
func (s *successive) draw(from uint64) *[Lanes]uint32 {
	if !s.began || s.next != from {
		s.start(from)
	}
	s.perm.kernels.draw(s.buf, s.perm)
	s.next += Lanes
	return s.buf.row(plan.DrawnRow)
}
