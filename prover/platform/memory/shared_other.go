//go:build !linux || portable

package memory

// GetShared maps a memory file on Linux. On other systems it returns nil, and the caller copies the words.
func GetShared(fd int, offset int64, n, capacity int) []uint32 { return nil }

func freeShared(region) {}

func detach(*region) bool { return true }
