package driver

import (
	"bytes"
	"strings"
)

// Handles of a driver.
type (
	Buffer  uintptr
	Program uintptr
	Kernel  uintptr
)

// Arg is an argument of a kernel: a Buffer of 8 bytes, or a word of 4.
type Arg struct {
	Value uint64
	Bytes int
}

// Driver runs what it is given in that order. Only Launch returns before the host's memory, if any, has
// been read or written; its failure may be reported by a later call.
type Driver interface {
	Build(name, text string) (Program, error)
	Kernel(p Program, name string) (Kernel, error)
	Alloc(words int) (Buffer, error)
	Free(b Buffer) error
	Upload(dst Buffer, src []uint32) error
	Download(dst []uint32, src Buffer, from int) error
	// Launch runs so many groups of source.Group items for each column.
	Launch(k Kernel, groups, columns int, args []Arg) error
	Close() error
}

// Text is a string of C.
func Text(b []byte) string {
	b, _, _ = bytes.Cut(b, []byte{0})
	return strings.TrimSpace(strings.ToValidUTF8(string(b), "?"))
}
