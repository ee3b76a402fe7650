package memory

import (
	"syscall"
	"unsafe"
)

// GetShared returns a buffer of n words with room for capacity, whose first n words are a shared
// mapping of a memory file from the given offset. Writing to them changes the file, and giving
// the buffer back frees those pages of the file. The offset is a multiple of 64 KiB, and the file
// goes on to the next such multiple after the words.
//
// It returns nil if the words are too few to be worth a mapping, or if the file cannot be mapped.
func GetShared(fd int, offset int64, n, capacity int) []uint32 {
	if n < minWords {
		return nil
	}
	pool.Lock()
	defer pool.Unlock()
	trim(pool.kept - Size(capacity))
	// The file may lie on huge pages. Those are mapped whole only at an address that is congruent
	// to the offset.
	r := region{raw: mapBytes(mapSize(capacity) + hugePage)}
	b := r.raw[(toHugePage(r.raw)+int(offset%hugePage))%hugePage:][:mapSize(capacity)]
	if hugePages() {
		_ = syscall.Madvise(b, syscall.MADV_HUGEPAGE) // advice only
	}
	r.words = words(b)
	first := unsafe.SliceData(r.words)
	_, _, errno := syscall.Syscall6(syscall.SYS_MMAP, uintptr(unsafe.Pointer(first)), uintptr(mapSize(n)),
		syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED|syscall.MAP_FIXED, uintptr(fd), uintptr(offset))
	if errno != 0 {
		unmapRegion(r)
		return nil
	}
	r.shared = mapSize(n) / 4
	r.asked, r.ready = capacity, r.shared
	pool.add(r)
	pool.used[first] = r
	return r.words[:n:capacity]
}

// freeShared frees the pages of the file that a region maps, although other mappings keep the file.
func freeShared(r region) {
	if r.shared > 0 {
		_ = syscall.Madvise(bytes(r.words[:r.shared]), syscall.MADV_REMOVE) // otherwise they go with the file
	}
}
