//go:build !linux

package memory

// mapRegion takes the Go heap where there is no mapping of our own.
func mapRegion(n int) region { return region{words: make([]uint32, n)} }

func hugePages() bool { return false }

func unmapRegion(region) {}

func discard([]uint32) {}

func populate([]byte) error { return nil }

func mapSize(n int) int { return 4 * n }

// ReleaseProgram leaves the program's pages to the system.
func ReleaseProgram() {}
