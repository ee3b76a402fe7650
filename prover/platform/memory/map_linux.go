//go:build !portable

package memory

import (
	"syscall"
	"unsafe"
)

// hugePage is the size of a huge page on the architectures that we run on. Mappings that
// are large enough for one begin at one.
const hugePage = 2 << 20

// mapRegion maps n words, rounded up to whole pages. It panics where the system has no
// more memory, as the Go runtime does for its heap; callers that must not fail predict
// their peak first.
func mapRegion(n int) region {
	size := mapSize(n)
	if size < hugePage || !hugePages() {
		raw := mapBytes(size)
		return region{words: words(raw), raw: raw}
	}
	raw := mapBytes(size)
	skip := toHugePage(raw)
	if skip != 0 { // kernels before 6.7 begin anywhere
		unmapRegion(region{raw: raw})
		raw = mapBytes(size + hugePage)
		skip = toHugePage(raw)
	}
	b := raw[skip : skip+size]
	adviseHugePages(b)
	return region{words: words(b), raw: raw}
}

// toHugePage is how far b is from the next boundary of huge pages.
func toHugePage(b []byte) int {
	return int(-uintptr(unsafe.Pointer(unsafe.SliceData(b))) & (hugePage - 1))
}

// discard gives back the pages of a mapping's end, which nobody will use again.
func discard(end []uint32) {
	_ = syscall.Madvise(bytes(end), syscall.MADV_DONTNEED) // otherwise they go with the mapping
}

const populateWrite = 23 // MADV_POPULATE_WRITE

// populate has the system bring in all pages that lie within b, which is about to be
// written, in one call. Otherwise each costs an exception at its first use: several times the
// time on a virtual machine. Where the kernel does not know the advice (before 5.14), they do.
func populate(b []byte) error {
	page := syscall.Getpagesize()
	skip := -int(uintptr(unsafe.Pointer(unsafe.SliceData(b)))) & (page - 1)
	n := (len(b) - skip) &^ (page - 1)
	if n <= 0 {
		return nil
	}
	return syscall.Madvise(b[skip:skip+n], populateWrite)
}
