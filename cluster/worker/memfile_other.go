//go:build !linux || portable

package worker

import (
	"crypto/rand"
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

const (
	hasSeals    = false
	mapPopulate = 0
)

// newMemoryFile returns a POSIX shared memory object whose name is removed before it holds any data. The file's
// descriptor allows only reading.
//
// On macOS, the size of such an object can be set only once and is rounded up to whole pages. The
// object has no seals (Linux's way to restrict changes to a file), and only a shared mapping can read or write it.
func newMemoryFile(size int64) (*memoryFile, error) {
	writable, readable, err := createSharedMemory()
	if err != nil {
		return nil, err
	}
	defer writable.Close()
	f := &memoryFile{File: readable, size: size, padding: -size & int64(os.Getpagesize()-1), direct: true}
	err = writable.Truncate(size + f.padding)
	if err == nil {
		f.mapped, err = unix.Mmap(int(writable.Fd()), 0, int(size+f.padding), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
		err = os.NewSyscallError("mmap", err)
	}
	if err != nil {
		readable.Close()
		return nil, err
	}
	return f, nil
}

// newGrowingFile returns a file to which maxBytes can be appended. It is only for Write and ReadAt.
// Its pages are allocated as they are written.
func newGrowingFile(maxBytes int64) (*memoryFile, error) { return newMemoryFile(maxBytes) }

// createSharedMemory returns two descriptors of a new, empty object that has no name.
func createSharedMemory() (writable, readable *os.File, err error) {
	name := "/rpp-" + rand.Text()[:24] // macOS allows 31 bytes.
	writable, err = shmOpen(name, unix.O_RDWR|unix.O_CREAT|unix.O_EXCL)
	if err != nil {
		return nil, nil, err
	}
	readable, err = shmOpen(name, unix.O_RDONLY)
	err = errors.Join(err, shmUnlink(name))
	if err != nil {
		writable.Close()
		readable.Close() // This does nothing for a nil file.
		return nil, nil, err
	}
	return writable, readable, nil
}
