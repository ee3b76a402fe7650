package lookup

import "rpp-node/prover/field"

// Algebra is the arithmetic in which the equations at the out-of-domain point are written. It has
// two implementations: field.Arithmetic computes, and the compiler of recursive verifiers records
// the operations. Code that takes an Algebra must not look inside a T. The zero value of T is zero.
type Algebra[T field.Element] interface {
	One() T
	Add(a, b T) T
	Sub(a, b T) T
	SubBase(a T, b field.Elem) T
	Mul(a, b T) T
	MulBase(a T, b field.Elem) T
	Exp(a T, n uint64) T
	// Exp2 returns a^(2^k).
	Exp2(a T, k int) T
	// Inv returns 1/a. A recorded inversion also asserts that a is not zero.
	Inv(a T) T
	// FromBasis returns Σ X^i·c[i], where X generates the extension.
	FromBasis(c []T) T
}
