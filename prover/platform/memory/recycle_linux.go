//go:build !portable

package memory

import (
	"syscall"
	"unsafe"
)

// Recycle is Keep for a process whose buffers differ in size. Until the next call of Keep, a new buffer takes the
// pages of the waiting buffers. The process therefore maps no more than it has used at once, and a later proof has almost no
// page faults. Buffers that have waited under Keep are given back, because they may belong to a much larger proof.
func Recycle(bytes int64) {
	pool.Lock()
	defer pool.Unlock()
	if !pool.recycles {
		trim(0)
	}
	pool.kept = bytes
	pool.recycles = true
	trim(bytes)
}

// jointsMax bounds the kernel's mappings within one region, because a process can have only some 65,000 mappings.
const jointsMax = 64

// mapRecycled is mapRegion for a region that takes pages from the ends of the waiting regions. It reports whether any
// page has been used before.
func mapRecycled(n int) (r region, used bool) {
	r = mapRegion(n)
	unit := smallPage / 4
	if hugePages() { // Any other cut would split huge pages.
		unit = hugePage / 4
	}
	least := max(minWords, len(r.words)/jointsMax)
	for filled := 0; len(r.words)-filled >= unit && len(pool.free) > 0; {
		last := len(pool.free) - 1
		donor := &pool.free[last]
		if donor.shared > 0 {
			unmapFree(last)
			continue
		}
		from, to := donor.lastJoint(), len(donor.words)/unit*unit
		if to-from >= least {
			from = max(from, to-(len(r.words)-filled)/unit*unit)
			if !movePages(r.words[filled:], donor.words[from:to]) {
				unmapRegion(r) // It may have a hole now.
				trim(0)
				return mapRegion(n), false
			}
			filled += to - from
			r.joints = append(r.joints, filled)
			r.ready = filled // To populate pages that are there still takes a quarter of the time of new pages.
		}
		shortenFree(last, from)
	}
	return r, len(r.joints) > 0
}

// lastJoint is where the last of the kernel's mappings within a region begins.
func (r *region) lastJoint() (at int) {
	for _, joint := range r.joints {
		if joint < len(r.words) {
			at = joint
		}
	}
	return at
}

// shortenFree gives up the end of a waiting region, or the whole region if too little remains.
func shortenFree(i, words int) {
	r := &pool.free[i]
	if words < minWords {
		unmapFree(i)
		return
	}
	end := r.words[words:]
	discard(end)
	_ = syscall.Mprotect(bytes(end), syscall.PROT_NONE) // Otherwise the end counts towards RLIMIT_DATA until the region goes.
	pool.mapped -= int64(len(bytes(end)))
	r.words = r.words[:words]
	r.ready = min(r.ready, words)
}

// movePages moves the pages of from, which lies within one mapping of the kernel, to the beginning of to. It leaves from
// mapped. It fails before Linux 5.7.
func movePages(to, from []uint32) bool {
	const mayMove, fixed, dontUnmap = 1, 2, 4 // the flags of mremap(2)
	size := uintptr(4 * len(from))
	_, _, errno := syscall.Syscall6(syscall.SYS_MREMAP, uintptr(unsafe.Pointer(unsafe.SliceData(from))), size, size,
		mayMove|fixed|dontUnmap, uintptr(unsafe.Pointer(unsafe.SliceData(to))), 0)
	return errno == 0
}
