// Package guard allocates kernel operands next to inaccessible guard pages, so that a test fails if
// a kernel reads or writes out of bounds. Canary values around an operand would detect only writes.
//
// The tests of the packages with kernels use it. It is safe for concurrent use. A slice is valid
// until its test ends.
package guard
