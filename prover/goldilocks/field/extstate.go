package field

// extState is what a kernel is given beside its vectors.
type extState[T Element] struct{ extConstants }

// extConstants is the content of an extState, for every element type.
type extConstants struct {
	matrix  [WideDegree * WideDegree]prepared  // D columns of D rows
	addend  [vectorWords * WideDegree]Elem     // a vector that repeats one element
	scratch [scratchElements * WideDegree]Elem // for intermediate results
}

const (
	vectorWords     = 8  // elements in the largest vector
	scratchElements = 32 // extension elements in the scratch of a state

	// extStretch is the number of elements that one call of a kernel works on, in less than 100 µs.
	extStretch = 1 << 10
)

// prepare has nothing to do, because the kernels contain their constants.
func (x Arithmetic[T]) prepare(*extState[T]) {}

// setColumn sets column j of the matrix of an extension of degree d.
func (s *extState[T]) setColumn(d, j int, column *T) {
	for i := range d {
		s.matrix[j*d+i] = newPrepared((*column)[i])
	}
}

// setAddend sets the element that is added to each product.
func (s *extState[T]) setAddend(add *T) {
	for i := range vectorWords {
		copy(s.addend[i*len(*add):], Parts(add))
	}
}
