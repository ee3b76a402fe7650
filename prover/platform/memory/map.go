package memory

import (
	"fmt"
	"unsafe"
)

// smallPage is the largest size of an ordinary page on any architecture.
const smallPage = 64 << 10

// mapSize is the number of bytes that a region of n words takes.
func mapSize(n int) int {
	return (4*n + smallPage - 1) &^ (smallPage - 1)
}

func words(b []byte) []uint32 {
	return unsafe.Slice((*uint32)(unsafe.Pointer(unsafe.SliceData(b))), len(b)/4)
}

// ExhaustedError says that the operating system has refused memory. Get and the functions that call it panic with this
// error, also from inside the parallel loops of a device.CPU. Catch turns that panic into a result.
type ExhaustedError struct {
	Bytes int64 // that were asked for
	Err   error // from the system
}

func (e *ExhaustedError) Error() string {
	return fmt.Sprintf("the system refuses %d MiB of memory (%v); raise the memory limit of the process, or use fewer threads or shorter tables",
		(e.Bytes+1<<20-1)>>20, e.Err)
}

// Unwrap returns the system's error.
func (e *ExhaustedError) Unwrap() error { return e.Err }

// Catch, when it is deferred, ends a panic with an *ExhaustedError or a *FaultError, and stores that error. Other panics continue.
func Catch(err *error) {
	switch cause := recover().(type) {
	case nil:
	case *ExhaustedError:
		*err = cause
	case *FaultError:
		*err = cause
	default:
		panic(cause)
	}
}

// Probe returns an *ExhaustedError if the system would now refuse the process so many further bytes. It uses no
// pages, so it sees limits on address space and data, but not the limit of a container.
func Probe(bytes int64) error {
	if bytes <= 0 {
		return nil
	}
	if err := probe(bytes); err != nil {
		return &ExhaustedError{Bytes: bytes, Err: err}
	}
	return nil
}

// MappingsAreLimited reports whether the process has a limit on its address space or its data, such as ulimit -v.
// Unlike Probe, it takes nothing from other goroutines.
func MappingsAreLimited() bool { return mappingsAreLimited() }

func mapBytes(size int) []byte {
	raw, err := allocate(size)
	if err != nil {
		panic(&ExhaustedError{Bytes: int64(size), Err: err})
	}
	return raw
}
