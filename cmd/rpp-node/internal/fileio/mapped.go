package fileio

import (
	"bytes"
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// Map returns the contents of a file, - being standard input, and a function that frees them. A regular
// file is mapped, so it takes no memory of the process, and must not shrink while it is in use. Anything
// else is read as by OpenSized. The contents are read-only.
func Map(name, prefix string, limit int64) (contents []byte, free func(), err error) {
	in, err := Open(name)
	if err != nil {
		return nil, nil, err
	}
	defer in.Close()
	if section, ok := in.at.(*io.SectionReader); ok && in.size <= limit {
		file, start, size := section.Outer()
		// Some file systems cannot map, and are read below.
		if mapped, err := unix.Mmap(int(file.(*os.File).Fd()), 0, int(start+size), unix.PROT_READ, unix.MAP_SHARED); err == nil {
			return mapped[start:], func() { _ = unix.Munmap(mapped) }, nil // it fails only for another slice
		}
	}
	if contents = in.Head; bytes.HasPrefix(contents, []byte(prefix)) {
		contents, err = in.ReadAll(limit)
	}
	return contents, func() {}, err
}
