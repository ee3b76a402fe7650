package field

// extState is what a kernel is given beside its vectors. Its layout is known to internal/gen.
type extState[T Element] struct {
	extConstants
	// With n = len(T), the first n² words hold a matrix of D rows and D columns, and the next n
	// hold an element to be added.
	words [WideDegree + 1]T
}

// extConstants is the beginning of an extState, through which a kernel addresses all of it.
type extConstants struct{ half Elem }

const (
	vectorWords = 8 // elements in the largest vector

	// extStretch is the number of elements that one call of a kernel works on, in less than 100 µs.
	extStretch = 1 << 11
)

// prepare fills the state's constants.
func (x Arithmetic[T]) prepare(s *extState[T]) { s.half = x.Base.half }
