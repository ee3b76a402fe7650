//go:build !linux || portable

package worker

import (
	"crypto/rand"
	"errors"
	"io"
	"os"
	"sync"

	"golang.org/x/sys/unix"
)

// memoryFile holds large data, such as a witness, that the worker passes to a device's process without a copy. This
// portable version is a POSIX shared memory object whose name is removed before it holds any data. It is safe for
// concurrent use.
//
// On macOS, the size of such an object can be set only once and is rounded up to whole pages. The
// object has no seals (Linux's way to restrict changes to a file), and only a shared mapping can read or write it.
type memoryFile struct {
	*os.File       // a descriptor that allows only reading
	padding  int64 // the bytes after the contents, up to the end of the last page
	size     int64

	mu      sync.RWMutex
	mapped  []byte // guarded by mu; nil after Close
	written int    // guarded by mu
	sealed  bool   // guarded by mu
}

func newMemoryFile(size int64) (*memoryFile, error) {
	writable, readable, err := createSharedMemory()
	if err != nil {
		return nil, err
	}
	defer writable.Close()
	f := &memoryFile{File: readable, size: size, padding: -size & int64(os.Getpagesize()-1)}
	err = writable.Truncate(size + f.padding)
	if err == nil {
		f.mapped, err = unix.Mmap(int(writable.Fd()), 0, int(size), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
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

// Write appends bytes.
func (f *memoryFile) Write(b []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	n, err := f.put(b, f.written)
	f.written += n
	return n, err
}

// WriteAt implements io.WriterAt.
func (f *memoryFile) WriteAt(b []byte, offset int64) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.put(b, int(offset))
}

// put writes all bytes or none. The caller holds mu.
func (f *memoryFile) put(b []byte, offset int) (int, error) {
	switch {
	case f.mapped == nil:
		return 0, os.ErrClosed
	case f.sealed:
		return 0, os.ErrPermission
	case len(b) > len(f.mapped)-offset:
		return 0, io.ErrShortWrite
	}
	return copy(f.mapped[offset:], b), nil
}

// ReadAt implements io.ReaderAt.
func (f *memoryFile) ReadAt(b []byte, offset int64) (int, error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.mapped == nil {
		return 0, os.ErrClosed
	}
	if n := copy(b, f.mapped[min(offset, int64(len(f.mapped))):]); n < len(b) {
		return n, io.EOF
	}
	return len(b), nil
}

// withContents calls use with the contents, which use must not keep. It may write them only if the file is not yet
// sealed.
func (f *memoryFile) withContents(use func(contents []byte)) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mapped == nil {
		return os.ErrClosed
	}
	use(f.mapped)
	return nil
}

// seal makes the only writable mapping read-only, so that the file's digest stays true.
func (f *memoryFile) seal() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sealed = true
	return os.NewSyscallError("mprotect", unix.Mprotect(f.mapped, unix.PROT_READ))
}

// Close frees the memory, once no device maps it.
func (f *memoryFile) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	mapped := f.mapped
	f.mapped = nil
	return errors.Join(f.File.Close(), unix.Munmap(mapped))
}
