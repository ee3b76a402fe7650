//width:31

package field

import "slices"

// PowersOf holds the powers of an extension element, prepared for the reduction of matrices'
// rows to one element each. Only Set writes them; goroutines share them.
//
// An extension of degree 8 has one table for the lower four coefficients and one for the upper
// four, so that the kernels of degree 4 serve it. The other extensions have one table.
type PowersOf[T Element] struct {
	f      *Field
	d      int        // the number of coefficients in a table
	tables [2][]int32 // centred, coefficient e of power c at [c/16][e][c%16]
	shift  []T        // h·Σ of the first c powers, by c
}

// tableCount returns the number of tables that PowersOf[T] uses.
func tableCount[T Element]() int { return Stride[T]() / 4 }

// NewPowers prepares base^0, …, base^(n-1).
func (x Arithmetic[T]) NewPowers(base T, n int) *PowersOf[T] {
	p := &PowersOf[T]{}
	p.Set(x, base, n)
	return p
}

// Set is NewPowers in the memory of the zero value, or of powers that nobody uses any more.
func (p *PowersOf[T]) Set(x Arithmetic[T], base T, n int) {
	f, d := x.Base, x.D/tableCount[T]()
	p.f, p.d = f, d
	p.shift = slices.Grow(p.shift[:0], n+1)[:n+1]
	clear(p.shift[:1])
	powers := p.shift[1:]
	x.fillPowers(powers, base)
	size := (n+15)/16*16*d + 16 // kernels also load one word later
	for t := range tableCount[T]() {
		words := slices.Grow(p.tables[t][:0], size)[:size]
		clear(words)
		for c := range powers {
			for e := range d {
				words[c/16*16*d+e*16+c%16] = f.centred(powers[c][t*d+e])
			}
		}
		p.tables[t] = words
	}
	for c, v := range powers {
		p.shift[c+1] = x.Add(p.shift[c], x.MulBase(v, Elem(f.shift())))
	}
}

// RowDots sets dst[i] = Σ base^c·rows[i·stride+c] for c below width, which is at most the
// number of powers.
func (p *PowersOf[T]) RowDots(dst []T, rows []Elem, width, stride int) {
	shift := &p.shift[width]
	if len(dst) == 0 {
		return
	}
	if width == 0 {
		clear(dst)
		return
	}
	_ = rows[(len(dst)-1)*stride+width-1]
	if p.dotsKernel(dst, rows, width, stride) {
		return
	}
	for i := range dst {
		dst[i] = p.dot(rows[i*stride:i*stride+width], shift)
	}
}

// dot is the portable kernel, for one row.
func (p *PowersOf[T]) dot(row []Elem, shift *T) (r T) {
	f, d := p.f, p.d
	m, h := f.m(), int64(f.shift())
	for t := range tableCount[T]() {
		words := p.tables[t]
		var acc [MaxDegree]uint64
		for c := 0; c < len(row); c += blockRows {
			n := min(blockRows, len(row)-c)
			at := c/16*16*d + c%16
			for e := range d {
				w := words[at+e*16 : at+e*16+n]
				var sum int64
				for i, v := range row[c : c+n] {
					sum += int64(w[i]) * (int64(v) - h)
				}
				acc[e] = accumulate(acc[e], sum, m)
			}
		}
		for e := range d {
			r[t*d+e] = f.Add(f.reduce(acc[e]), (*shift)[t*d+e])
		}
	}
	return r
}
