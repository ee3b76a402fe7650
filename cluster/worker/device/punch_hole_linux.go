//go:build !portable

package device

import "golang.org/x/sys/unix"

// CanPunchHoles reports whether this system can free a part of a memory file. Some sandboxes, such as gVisor, cannot.
func CanPunchHoles() bool {
	fd, err := unix.MemfdCreate("rpp-probe", unix.MFD_CLOEXEC)
	if err != nil {
		return false
	}
	defer unix.Close(fd)
	return punchHole(fd, 0, int64(unix.Getpagesize())) == nil
}

// punchHole frees the pages in a range of a memory file, which keeps its size. The range then reads as zeros.
func punchHole(fd int, offset, size int64) error {
	return unix.Fallocate(fd, unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, offset, size)
}
