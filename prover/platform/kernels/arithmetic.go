package kernels

// Arithmetic names one of the two kinds of AVX-512 kernels for Poseidon2 over the 31-bit fields.
type Arithmetic uint8

// Neither kind is the faster one on every CPU. Floating point needs fewer instructions, but some CPUs have only one
// execution port for them, and IFMA shortens the integer kernels.
const (
	Fastest Arithmetic = iota // the kind that package poseidon2 measures to be faster
	Integer
	Float
)

var arithmeticNames = [...]string{"avx512", "avx512-integer", "avx512-float"}

// String returns the value of Variable that selects AVX-512 with this arithmetic.
func (a Arithmetic) String() string { return arithmeticNames[a] }

// Forced returns the arithmetic that Variable or Select has forced, or Fastest.
func Forced() Arithmetic { return forced }
