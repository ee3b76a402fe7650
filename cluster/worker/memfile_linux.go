//go:build !portable

package worker

import (
	"os"

	"golang.org/x/sys/unix"
)

const (
	hasSeals    = true
	mapPopulate = unix.MAP_POPULATE
)

// newMemoryFile returns a file whose size is fixed by seals, so that an access to a mapping cannot fault. The seals do
// not forbid writing, because that would also keep a device from freeing the pages that it has copied.
func newMemoryFile(size int64) (*memoryFile, error) {
	f, err := createMemoryFile()
	if err != nil {
		return nil, err
	}
	err = f.Truncate(size)
	if err == nil {
		_, err = unix.FcntlInt(f.Fd(), unix.F_ADD_SEALS, unix.F_SEAL_GROW|unix.F_SEAL_SHRINK|unix.F_SEAL_SEAL)
		err = os.NewSyscallError("fcntl", err)
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return &memoryFile{File: f, size: size}, nil
}

// newGrowingFile returns an empty file that is only for Write and ReadAt, and grows up to maxBytes as it is written.
func newGrowingFile(maxBytes int64) (*memoryFile, error) {
	f, err := createMemoryFile()
	if err != nil {
		return nil, err
	}
	return &memoryFile{File: f, size: maxBytes}, nil
}

func createMemoryFile() (*os.File, error) {
	const name = "rpp-witness"
	fd, err := unix.MemfdCreate(name, unix.MFD_CLOEXEC|unix.MFD_ALLOW_SEALING)
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	return os.NewFile(uintptr(fd), name), nil
}
