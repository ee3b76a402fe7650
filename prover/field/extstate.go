//width:31

package field

// extState is what a kernel is given beside its vectors. Its layout is known to internal/gen.
type extState[T Element] struct {
	extConstants
	// With n = len(T), the first n² words hold a matrix of D rows and D columns, and the next n
	// hold an element to be added. The rest is scratch space for the kernel's own vectors, which it aligns.
	words [104]T
}

// extConstants is the beginning of an extState, through which a kernel addresses all of it.
type extConstants struct {
	p, mu, w, wmu uint32
	one, half     uint32 // the integers 1 and (p+1)/2
	m             uint64 // p·2^32
}

const (
	vectorWords = 16 // 32-bit words of the largest vector

	// extStretch is the number of elements that one call of a kernel works on, in less
	// than 100 µs.
	extStretch = 1 << 13
)

// prepare fills the state's constants.
func (x Arithmetic[T]) prepare(s *extState[T]) {
	f := x.Base
	s.p, s.mu, s.w, s.wmu, s.m = f.p, f.mu, uint32(x.ext.w), uint32(x.ext.w)*f.mu, f.m()
	s.one, s.half = 1, f.p/2+1
}

// setColumn sets column j of the matrix of an extension of degree d.
func (s *extState[T]) setColumn(d, j int, column *T) {
	matrix := Flatten(s.words[:len(*column)])
	for i := range d {
		matrix[i*d+j] = (*column)[i]
	}
}

// setAddend sets the element that is added to each product.
func (s *extState[T]) setAddend(add *T) { s.words[len(*add)] = *add }
