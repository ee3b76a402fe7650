//go:build !portable

package worker

import (
	"errors"
	"os"
	"sync"

	"golang.org/x/sys/unix"
)

// memoryFile is a file without a name that lives in memory. Its pages are allocated as they
// are written, and freed when its last descriptor and mapping are gone. The worker receives witnesses and
// preprocessed values into such files, which the processes of its devices then map.
type memoryFile struct {
	*os.File
	padding int64 // unused bytes at the end; 0 here, but other systems round the size up (see memfile_other.go)
	size    int64

	mu     sync.Mutex
	mapped []byte // guarded by mu; nil until withContents is called
	closed bool   // guarded by mu
}

func newMemoryFile(size int64) (*memoryFile, error) {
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
	return &memoryFile{File: f, size: size}, nil
}

// newGrowingFile returns an empty file that is only for Write and ReadAt. The argument is the capacity that the caller
// needs. It is ignored here, because the file grows as it is written.
func newGrowingFile(int64) (*memoryFile, error) { return newMemoryFile(0) }

// withContents maps the file if necessary, and calls use, which may read or write the contents but must not keep them.
func (f *memoryFile) withContents(use func(contents []byte)) (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return os.ErrClosed
	}
	if f.mapped == nil {
		f.mapped, err = unix.Mmap(int(f.Fd()), 0, int(f.size), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
		if err != nil {
			return os.NewSyscallError("mmap", err)
		}
	}
	use(f.mapped)
	return nil
}

// seal fixes the size of the file, so that an access to a mapping cannot fault. It does not forbid writing, because
// that would also keep a device from freeing the pages that it has copied.
func (f *memoryFile) seal() error {
	_, err := unix.FcntlInt(f.Fd(), unix.F_ADD_SEALS, unix.F_SEAL_GROW|unix.F_SEAL_SHRINK|unix.F_SEAL_SEAL)
	return os.NewSyscallError("fcntl", err)
}

// Close frees the memory, once no device maps it.
func (f *memoryFile) Close() (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mapped != nil {
		err = unix.Munmap(f.mapped)
	}
	f.mapped, f.closed = nil, true
	return errors.Join(err, f.File.Close())
}
