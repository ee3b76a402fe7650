//go:build !portable

package prefault

import (
	"syscall"
	"unsafe"
)

const (
	// heapBytes is less than the heap that every command uses, so no process grows.
	heapBytes = 2 << 20
	// stepBytes keeps each call short, because it delays the runtime's own changes to the address space.
	stepBytes = 256 << 10
	// largeObjectBytes is a size for which the runtime takes new pages, which are at the end of the young heap.
	largeObjectBytes = 40 << 10

	populateWrite = 23 // MADV_POPULATE_WRITE
)

func init() { go populateAfter(make([]byte, largeObjectBytes)) }

// populateAfter brings in the pages from an object on. The advice changes no contents, and fails for addresses that are
// not mapped, so it is safe wherever the object lies.
func populateAfter(object []byte) {
	start := uintptr(unsafe.Pointer(unsafe.SliceData(object))) &^ uintptr(syscall.Getpagesize()-1)
	for at := start; at < start+heapBytes; at += stepBytes {
		if _, _, errno := syscall.Syscall(syscall.SYS_MADVISE, at, stepBytes, populateWrite); errno != 0 {
			return
		}
	}
}
