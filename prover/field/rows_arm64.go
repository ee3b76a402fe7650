package field

import "rpp-node/prover/platform/kernels"

//go:noescape
func rowSumNEON(acc *uint64, rows *Elem, stride, width int, weights *int32, count int, p, mu uint32)

// The kernels of RowDots write n elements, where n is a positive multiple of neonLanes. The stride is in bytes.

//go:noescape
func rowDots4NEON(dst, rows *Elem, stride, width, n int, powers *int32, shift *Elem, p, mu uint32)

//go:noescape
func rowDots5NEON(dst, rows *Elem, stride, width, n int, powers *int32, shift *Elem, p, mu uint32)

// rowDots4Of8NEON writes four of the eight coefficients of each element.
//
//go:noescape
func rowDots4Of8NEON(dst, rows *Elem, stride, width, n int, powers *int32, shift *Elem, p, mu uint32)

// rowSumKernel adds a block of rows to the accumulators of as many columns, and reports whether there is
// a kernel. A call reads at most a few thousand elements.
func (s *RowSumOf[T]) rowSumKernel(acc []uint64, rows []Elem, stride, width int, weights []int32) bool {
	if kernels.Active() != kernels.NEON {
		return false
	}
	f := s.x.Base
	rowSumNEON(&acc[0], &rows[0], 4*stride, width, &weights[0], s.count, f.p, f.mu)
	return true
}

// dotsStretch is the number of elements that one call of a kernel of RowDots reads, unless four rows
// have more.
const dotsStretch = 1 << 13

// dotsKernel is RowDots for at least one row and column. It reports whether there is a kernel.
func (p *PowersOf[T]) dotsKernel(dst []T, rows []Elem, width, stride int) bool {
	if kernels.Active() != kernels.NEON {
		return false
	}
	whole, most := len(dst)&-neonLanes, max(neonLanes, dotsStretch/width&-neonLanes)
	for i := 0; i < whole; i += most {
		p.dots(dst[i:min(i+most, whole)], &rows[i*stride], width, stride)
	}
	for i := whole; i < len(dst); i++ {
		var copies [neonLanes]T // The kernel reads the same row in all lanes.
		p.dots(copies[:], &rows[i*stride], width, 0)
		dst[i] = copies[0]
	}
	return true
}

// dots calls the kernel of the extension's degree.
func (p *PowersOf[T]) dots(dst []T, rows *Elem, width, stride int) {
	f, shift := p.f, &p.shift[width]
	for t := range tableCount[T]() {
		to, powers, add := &dst[0][t*p.d], &p.tables[t][0], &(*shift)[t*p.d]
		switch {
		case Stride[T]() == WideDegree:
			rowDots4Of8NEON(to, rows, 4*stride, width, len(dst), powers, add, f.p, f.mu)
		case p.d == 4:
			rowDots4NEON(to, rows, 4*stride, width, len(dst), powers, add, f.p, f.mu)
		default:
			rowDots5NEON(to, rows, 4*stride, width, len(dst), powers, add, f.p, f.mu)
		}
	}
}
