package worker

import (
	"errors"
	"io"
	"os"
	"sync"

	"golang.org/x/sys/unix"
)

// memoryFile is a file without a name that lives in memory. The worker receives witnesses and preprocessed values into
// such files, which the processes of its devices then map. The pages are allocated as they are written, and freed when
// the last descriptor and mapping are gone. It is safe for concurrent use, but only one goroutine may append.
type memoryFile struct {
	*os.File
	size    int64
	padding int64 // the unused bytes after the contents
	// direct says that reads and writes use the mapping. Otherwise they are system calls, which fill a new page faster,
	// and report a lack of memory as an error.
	direct  bool
	written int64 // the bytes that Write has appended

	mu     sync.RWMutex
	mapped []byte // guarded by mu; it includes the padding; nil until it is needed, unless direct is set
	sealed bool   // guarded by mu
	closed bool   // guarded by mu
}

// Write appends bytes.
func (f *memoryFile) Write(b []byte) (int, error) {
	n, err := f.WriteAt(b, f.written)
	f.written += int64(n)
	return n, err
}

// WriteAt implements io.WriterAt. It writes nothing if the bytes do not fit.
func (f *memoryFile) WriteAt(b []byte, offset int64) (int, error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	switch {
	case f.closed:
		return 0, os.ErrClosed
	case f.sealed:
		return 0, os.ErrPermission
	case int64(len(b)) > f.size-offset:
		return 0, io.ErrShortWrite
	case f.direct:
		return copy(f.mapped[offset:], b), nil
	}
	return f.File.WriteAt(b, offset)
}

// ReadAt implements io.ReaderAt.
func (f *memoryFile) ReadAt(b []byte, offset int64) (n int, err error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	offset = min(offset, f.size)
	wanted := b[:min(int64(len(b)), f.size-offset)]
	switch {
	case f.closed:
		return 0, os.ErrClosed
	case f.direct:
		n = copy(wanted, f.mapped[offset:])
	default:
		n, err = f.File.ReadAt(wanted, offset)
	}
	if err == nil && n < len(b) {
		err = io.EOF
	}
	return n, err
}

// window implements feed.Memory. The caller must make sure that the file is not closed while it uses the result.
func (f *memoryFile) window(n int) []byte {
	f.mu.RLock()
	defer f.mu.RUnlock()
	if !f.direct || f.closed || f.sealed {
		return nil
	}
	return f.mapped[f.written:min(f.written+int64(n), f.size)]
}

// withContents maps the file if necessary, and calls use, which must not keep the contents. It may write them only if
// the file is not yet sealed.
func (f *memoryFile) withContents(use func(contents []byte)) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.ensureMapped(); err != nil {
		return err
	}
	use(f.mapped[:f.size])
	return nil
}

// ensureMapped maps the file unless it is mapped. The caller must hold f.mu.
func (f *memoryFile) ensureMapped() (err error) {
	if f.closed {
		return os.ErrClosed
	}
	if f.mapped == nil {
		f.mapped, err = unix.Mmap(int(f.Fd()), 0, int(f.size+f.padding), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED|mapPopulate)
	}
	return os.NewSyscallError("mmap", err)
}

// seal refuses further writes, so that the file's digest stays true.
func (f *memoryFile) seal() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sealed = true
	return f.protect(unix.PROT_READ)
}

// protect sets the permissions of the mapping, if the system cannot protect the file in another way. The caller must
// hold f.mu.
func (f *memoryFile) protect(permissions int) error {
	if hasSeals {
		return nil
	}
	return os.NewSyscallError("mprotect", unix.Mprotect(f.mapped, permissions))
}

// recycle closes a file whose pages all exist, and returns an empty file that has those pages. They are overwritten
// with zeros. No device may read the file any more.
func (f *memoryFile) recycle() (*memoryFile, error) {
	f.mu.Lock()
	err := f.ensureMapped()
	if err == nil {
		err = f.protect(unix.PROT_READ | unix.PROT_WRITE)
	}
	if err != nil {
		f.mu.Unlock()
		return nil, errors.Join(err, f.Close())
	}
	empty := &memoryFile{File: f.File, size: f.size + f.padding, direct: true, mapped: f.mapped}
	f.mapped, f.closed = nil, true
	f.mu.Unlock()
	clear(empty.mapped[:f.size])
	return empty, nil
}

// shorten turns the end of an empty file into padding.
func (f *memoryFile) shorten(size int64) {
	f.padding += f.size - size
	f.size = size
}

// Close frees the memory, once no device maps it.
func (f *memoryFile) Close() (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return os.ErrClosed
	}
	if f.mapped != nil {
		err = unix.Munmap(f.mapped)
	}
	f.mapped, f.closed = nil, true
	return errors.Join(err, f.File.Close())
}
