package field

import "slices"

// PowersOf holds the powers of an extension element, prepared for the reduction of matrices' rows to
// one element each. Only Set writes them; goroutines share them.
type PowersOf[T Element] struct {
	d      int
	powers []T
}

// NewPowers prepares base^0, …, base^(n-1).
func (x Arithmetic[T]) NewPowers(base T, n int) *PowersOf[T] {
	p := &PowersOf[T]{}
	p.Set(x, base, n)
	return p
}

// Set is NewPowers in the memory of the zero value, or of powers that nobody uses any more.
func (p *PowersOf[T]) Set(x Arithmetic[T], base T, n int) {
	p.d, p.powers = x.D, slices.Grow(p.powers[:0], n)[:n]
	x.fillPowers(p.powers, base)
}

// RowDots sets dst[i] = Σ base^c·rows[i·stride+c] for c below width, which is at most the number of
// powers.
func (p *PowersOf[T]) RowDots(dst []T, rows []Elem, width, stride int) {
	if len(dst) == 0 || width == 0 {
		clear(dst)
		return
	}
	_, _ = p.powers[width-1], rows[(len(dst)-1)*stride+width-1]
	for i := range dst {
		dst[i] = p.dot(rows[i*stride:][:width])
	}
}

// dot is the portable kernel, for one row.
func (p *PowersOf[T]) dot(row []Elem) (r T) {
	powers := p.powers[:len(row)]
	for e := range p.d {
		var s sum
		for c, v := range row {
			s = s.plus(powers[c][e], v)
		}
		r[e] = s.value()
	}
	return r
}
