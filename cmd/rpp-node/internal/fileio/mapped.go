package fileio

import (
	"io"

	"golang.org/x/sys/unix"

	"rpp-node/cmd/rpp-node/internal/host"
)

// Map returns the read-only contents of the file, and a function that frees them. They stay valid after Close.
//
// A regular file is mapped, so it takes no memory of the process. Reading the mapping causes a fault if the file has
// shrunk, so every reader must turn that fault into an error, as package caller does.
func (f *Sized) Map() (contents []byte, free func(), err error) {
	if f.kept != nil {
		return f.kept, func() {}, nil
	}
	if file, start := f.regular(); file != nil {
		// Some file systems cannot map, and are read below.
		if mapped, err := unix.Mmap(int(file.Fd()), 0, int(start+f.Size), unix.PROT_READ, unix.MAP_SHARED); err == nil {
			return mapped[start:], func() { _ = unix.Munmap(mapped) }, nil // it fails only for another slice
		}
	}
	if err := checkMemory(f.Size, host.AvailableMemory); err != nil {
		return nil, nil, err
	}
	contents = make([]byte, f.Size)
	_, err = io.ReadFull(io.NewSectionReader(f, 0, f.Size), contents)
	return contents, func() {}, err
}
