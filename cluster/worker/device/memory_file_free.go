package device

import (
	"bytes"
	"cmp"
	"slices"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A witness can reach this process in a memory file, which the process maps. To avoid holding the traces twice, the
// prover frees that file while it copies them out: it calls Free for each range that it has copied, and Settle at the
// end. Where the system can punch holes into a file, Free releases the pages at once. Elsewhere (mappedFile.freesLate),
// Free only records the range, and Settle releases the whole file.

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

// Settle implements handover.Memory. If Free could not punch holes, Settle replaces the file's mapping with anonymous
// memory at the same address, and copies back the bytes that were not freed. Only those bytes then occupy pages.
func (m *mappedFile) Settle() {
	if !m.freesLate {
		return
	}
	size := int64(len(m.bytes))
	// Save the gaps between the freed ranges, by offset. The empty range at the end makes the file's tail such a gap.
	freed := append(m.freed.ranges, byteRange{size, size})
	slices.SortFunc(freed, func(a, b byteRange) int { return cmp.Compare(a.from, b.from) })
	kept, end := map[int64][]byte{}, int64(0)
	for _, r := range freed {
		if end < r.from {
			kept[end] = bytes.Clone(m.bytes[end:r.from])
		}
		end = max(end, r.to)
	}
	// Only the kept pages become writable, so that the others do not count towards RLIMIT_DATA.
	if _, err := unix.MmapPtr(-1, 0, unsafe.Pointer(&m.bytes[0]), uintptr(size), unix.PROT_READ, unix.MAP_ANON|unix.MAP_PRIVATE|unix.MAP_FIXED); err != nil {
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
