// Package field implements the finite-field arithmetic on which the rest of the prover is built:
// Plonky3's 31-bit prime fields KoalaBear (the default) and BabyBear, and their extension fields of
// degree 4, 5 and 8, from which challenges are drawn. Both prime fields use the same code.
//
// Elements are in Montgomery form with R = 2^32, and are always fully reduced. This is the memory
// layout of gnark-crypto's koalabear.Element and babybear.Element. It is also the word that Plonky3
// writes to proofs and byte transcripts. Encoding a proof therefore needs no multiplication, and a
// []Elem can be passed to gnark-crypto's vector operations without a copy.
//
// The package has two encodings. AppendWord and FromWord use Plonky3's Montgomery encoding, for proofs
// and transcripts. Uint and FromUint32 use the canonical encoding, for this project's own formats.
// Both decoders reject values that are not below the modulus.
//
// Vector and matrix operations run on the active kernel set (package kernels). The command
// internal/gen generates the assembly, and the portable code next to each call computes the same
// results. The files are:
//
//   - field.go and scalar.go: the base fields and their single elements.
//   - vector.go: vectors over the base field.
//   - ext.go, arithmetic.go, coefficients.go and extmul.go: the extension fields and their single elements.
//   - extvec.go and extstate.go: vectors over an extension field.
//   - narrow.go: the forms of the generic code for elements of type E.
//   - inverse.go: batch inversion.
//   - points.go and barycentric.go: the points of domains, and values that depend on them.
//   - rowsum.go and rowdots.go: sums over the rows of a matrix.
//
// The base field and the extension field are values (Field, Ext) and not type parameters, because a
// circuit file selects them at run time. Only the type of an extension's elements is a type
// parameter: it is E for degrees 4 and 5, and E8 for degree 8. Code that works in every extension
// takes an Arithmetic[T]. The methods of Ext, RowSum and Powers work with E only.
//
// The package starts no goroutines, and has no state that changes after initialisation.
//
// The package does not defend against timing side channels. No operation is guaranteed to take
// constant time, although the witness of a hiding proof is secret. Someone who can measure the
// prover's timing or cache use may learn something about that witness.
package field
