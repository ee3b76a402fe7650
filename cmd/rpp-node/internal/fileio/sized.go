package fileio

import (
	"bytes"
	"fmt"
	"io"
)

// Sized is an input whose size is known before it is read, so that it can be refused at once.
type Sized struct {
	io.ReaderAt
	Size  int64
	Close func()
}

// OpenSized opens a file, - being standard input. A pipe or a device is read into memory: at most
// limit bytes and one more, and only its first bytes unless they begin with the given prefix.
func OpenSized(name, prefix string, limit int64) (*Sized, error) {
	in, err := Open(name)
	if err != nil {
		return nil, err
	}
	if in.size >= 0 {
		return &Sized{in.at, in.size, in.Close}, nil
	}
	defer in.Close()
	b := in.Head
	if bytes.HasPrefix(b, []byte(prefix)) {
		b, err = io.ReadAll(io.LimitReader(in, limit+1))
	}
	return &Sized{bytes.NewReader(b), int64(len(b)), func() {}}, err
}

// ReadSized opens a file and decodes it with read. It prefixes errors with the file name.
func ReadSized[T any](name, prefix string, limit int64, read func(io.ReaderAt, int64) (T, error)) (result T, err error) {
	f, err := OpenSized(name, prefix, limit)
	if err != nil {
		return result, err
	}
	defer f.Close()
	if result, err = read(f, f.Size); err != nil {
		return result, fmt.Errorf("%s: %w", name, err)
	}
	return result, nil
}
