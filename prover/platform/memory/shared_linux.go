//go:build !portable

package memory

import (
	"syscall"
	"unsafe"
)

// GetShared returns a buffer of n words that can grow to capacity, and whose first n words are a shared
// mapping of a memory file from the given offset. Writing to them changes the file, and giving
// the buffer back frees those pages of the file, unless Unshare follows. The offset is a multiple of 64 KiB, and the file
// goes on to the next such multiple after the words.
//
// It returns nil if the words are too few to be worth a mapping, or if the file cannot be mapped.
func GetShared(fd int, offset int64, n, capacity int) []uint32 {
	if n < minWords {
		return nil
	}
	pool.Lock()
	defer pool.Unlock()
	r, reused := takeFree(capacity)
	if !reused {
		trim(pool.kept - Size(capacity))
		r = mapCongruent(capacity, offset)
		pool.add(r)
	}
	shared := mapSize(n) / 4
	if !remap(r.words[:shared], syscall.MAP_SHARED, fd, offset) {
		pool.mapped -= r.size()
		unmapRegion(r)
		return nil
	}
	r.shared, r.asked, r.ready = shared, capacity, max(r.ready, shared)
	pool.used[unsafe.SliceData(r.words)] = r
	return r.words[:n:capacity]
}

// mapCongruent maps n words at an address that is congruent to a file's offset. The file may lie on huge
// pages, which are mapped whole only at such an address.
func mapCongruent(n int, offset int64) region {
	raw := mapBytes(mapSize(n) + hugePage)
	b := raw[(toHugePage(raw)+int(offset%hugePage))%hugePage:][:mapSize(n)]
	adviseHugePages(b)
	return region{words: words(b), raw: raw}
}

// detach makes an ordinary region of a region that maps a file.
func detach(r *region) bool {
	head := r.words[:r.shared]
	r.shared, r.ready = 0, 0
	if !renew(head) {
		return false
	}
	adviseHugePages(bytes(head))
	return true
}

// freeShared frees the pages of the file that a region maps, although other mappings keep the file.
func freeShared(r region) {
	if r.shared > 0 {
		_ = syscall.Madvise(bytes(r.words[:r.shared]), syscall.MADV_REMOVE) // otherwise they go with the file
	}
}
