// Package goldilocks has no code. The packages below it are the prover's second instance, whose
// elements have 64 bits.
//
// The protocol is written once, in the packages of prover. The command internal/gen copies those
// packages here and rewrites only their imports, so that the copies use the Goldilocks field. A marker
// above the package clause of a source file makes an exception:
//
//   - "//width:31" says that the file belongs to the 31-bit fields. It is not copied, and its
//     counterpart is written by hand, under the same name.
//   - "//width:any" says that the file does not depend on the width. It exists once, and the copy of
//     the package gets aliases of its exported names. Errors must be declared in such files, so that
//     errors.Is and errors.As work for both instances.
//   - "//width:both" says that a test file is copied too.
//
// The copy of the GPU's steps lies in prover/gpu/internal/goldilocks.
//
// Assembly, files for one architecture and doc.go are never copied. Code outside prover reaches both
// instances through package custom.
package goldilocks

//go:generate go run ./internal/gen
