//go:build !linux || portable

package memory

// mapRegion maps n words, rounded up to whole pages. It panics if the system has no more memory.
func mapRegion(n int) region {
	raw := mapBytes(mapSize(n))
	return region{words: words(raw), raw: raw}
}

func hugePages() bool { return false }

// discard gives back the pages of a mapping's end, which nobody will use again. It replaces them, because
// MADV_DONTNEED frees nothing on macOS.
func discard(end []uint32) {
	renew(end) // If this fails, they go with the mapping.
}

// populate leaves each page to its first use.
func populate([]byte) error { return nil }

// ReleaseProgram leaves the program's pages to the system.
func ReleaseProgram() {}

// Recycle gives the waiting buffers back and lets no buffer wait, because only Linux can move pages between buffers.
func Recycle(int64) {
	Keep(0)
	Trim()
}

func mapRecycled(n int) (r region, used bool) { return mapRegion(n), false }
