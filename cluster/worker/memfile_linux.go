package worker

import (
	"os"

	"golang.org/x/sys/unix"
)

// newMemoryFile returns a file without a name that lives in memory. Its pages are allocated as they
// are written, and freed when its last descriptor and mapping are gone.
func newMemoryFile(size int64) (*os.File, error) {
	const name = "rpp-witness"
	fd, err := unix.MemfdCreate(name, unix.MFD_CLOEXEC|unix.MFD_ALLOW_SEALING)
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	f := os.NewFile(uintptr(fd), name)
	if err := f.Truncate(size); err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// seal forbids every later change to a memory file, so that its digest stays true.
func seal(f *os.File) error {
	_, err := unix.FcntlInt(f.Fd(), unix.F_ADD_SEALS, unix.F_SEAL_WRITE|unix.F_SEAL_GROW|unix.F_SEAL_SHRINK|unix.F_SEAL_SEAL)
	return os.NewSyscallError("fcntl", err)
}
