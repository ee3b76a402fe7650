// Package wire reads the binary formats of proof files, verifying keys and specs. Integers are
// little-endian and have a fixed width.
//
// A Reader keeps its first error. After an error, every read returns zeros, so a decoder needs to
// check only at the end. A Reader never allocates memory for a length that it has read. It
// belongs to one goroutine, and the package starts no goroutines.
package wire
