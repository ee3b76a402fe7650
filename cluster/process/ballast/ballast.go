package ballast

import (
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Bytes is the size of a ballast.
const Bytes = 48 << 20

// New returns a ballast.
func New() []byte {
	b := make([]byte, Bytes)
	// If the runtime has used any of these pages before, it writes zeros to all of them, which makes them resident.
	page := os.Getpagesize()
	whole := b[-uintptr(unsafe.Pointer(&b[0]))%uintptr(page):]
	_ = unix.Madvise(whole[:len(whole)/page*page], unix.MADV_DONTNEED) // A failure only costs memory.
	return b
}
