package device

import (
	"bytes"
	"cmp"
	"slices"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A witness can reach this process in a memory file, which the process maps. The prover copies the traces out of
// it, and would then hold them twice. It therefore calls Free for each range that it has copied, and Settle at the end
// (see handover.Witness.Take). The bytes outside the traces are still needed, and must stay at their addresses.
//
// What the two calls do depends on whether the system can punch holes, which means freeing a part of a file:
//
//	                         Free                     Settle
//	with holes               frees the pages at once  does nothing
//	no holes (freesLate)     records the range        frees the whole file, and keeps a copy of the other bytes

// freedRanges records the unneeded ranges of a memory file that can be freed only as a whole.
type freedRanges struct {
	mu     sync.Mutex
	ranges []byteRange // guarded by mu
}

type byteRange struct{ from, to int64 }

// FreesLate implements handover.Memory.
func (m *mappedFile) FreesLate() bool { return m.freesLate }

// Free implements handover.Memory.
func (m *mappedFile) Free(offset, size int64) {
	if !m.freesLate {
		_ = punchHole(int(m.file.Fd()), offset, size) // If this fails, the pages are freed with the file.
		return
	}
	m.freed.mu.Lock()
	defer m.freed.mu.Unlock()
	m.freed.ranges = append(m.freed.ranges, byteRange{offset, offset + size})
}

// Settle implements handover.Memory. Without holes, the file can be freed only as a whole. Settle therefore saves the
// bytes that were not freed, maps anonymous memory over the file's mapping, and writes those bytes back. Anonymous
// pages occupy no memory until they are written.
//
// For example, if Free has recorded [100, 500) and [400, 900) in a file of 1000 bytes, Settle keeps [0, 100) and
// [900, 1000).
func (m *mappedFile) Settle() {
	if !m.freesLate {
		return
	}
	size := int64(len(m.bytes))
	// Save the gaps between the freed ranges, by offset. The empty range at the end makes the file's tail such a gap.
	freed := append(m.freed.ranges, byteRange{size, size})
	slices.SortFunc(freed, func(a, b byteRange) int { return cmp.Compare(a.from, b.from) })
	kept, freedUpTo := map[int64][]byte{}, int64(0)
	for _, r := range freed {
		if freedUpTo < r.from {
			kept[freedUpTo] = bytes.Clone(m.bytes[freedUpTo:r.from])
		}
		freedUpTo = max(freedUpTo, r.to)
	}
	// MAP_FIXED replaces the mapping in place. The new mapping is read-only, and only the kept pages become writable,
	// so that the others do not count towards RLIMIT_DATA.
	if _, err := unix.MmapPtr(-1 /* no file */, 0 /* offset */, unsafe.Pointer(&m.bytes[0]), uintptr(size), unix.PROT_READ, unix.MAP_ANON|unix.MAP_PRIVATE|unix.MAP_FIXED); err != nil {
		panic("device: cannot replace the mapping of a witness: " + err.Error())
	}
	for offset, b := range kept {
		page := offset &^ int64(unix.Getpagesize()-1) // Mprotect needs an address at the start of a page.
		if err := unix.Mprotect(m.bytes[page:offset+int64(len(b))], unix.PROT_READ|unix.PROT_WRITE); err != nil {
			panic("device: cannot restore the statement of a witness: " + err.Error())
		}
		copy(m.bytes[offset:], b)
		clear(b) // It may hold the witness's secret seed.
	}
	m.file.Close()
}
