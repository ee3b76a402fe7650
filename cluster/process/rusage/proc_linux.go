//go:build !portable

package rusage

import (
	"io"
	"os"
	"syscall"
)

// OpenProc opens a file of /proc with the given flags. os.OpenFile would offer the file to the network poller, which
// takes several more system calls, and a worker and its device open six such files for each proof.
func OpenProc(path string, flags int) (*os.File, error) {
	fd, err := syscall.Open(path, flags|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, &os.PathError{Op: "open", Path: path, Err: err}
	}
	return os.NewFile(uintptr(fd), path), nil
}

// ReadProc returns the content of a file of /proc.
func ReadProc(path string) ([]byte, error) {
	f, err := OpenProc(path, os.O_RDONLY)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(f)
}
