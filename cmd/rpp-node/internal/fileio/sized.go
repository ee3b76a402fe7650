package fileio

import (
	"bytes"
	"fmt"
	"io"
	"os"

	"rpp-node/cmd/rpp-node/internal/exit"
)

// sizedFile is an input whose size is known before it is read, so that it can be refused at once.
type sizedFile struct {
	io.ReaderAt
	Size  int64
	Close func()
}

// OpenSized opens a file, - being standard input. A pipe or a device is read into memory: at most
// limit bytes and one more, and only its first bytes unless they begin with the given prefix.
func OpenSized(name, prefix string, limit int64) (*sizedFile, error) {
	f, done := os.Stdin, func() {}
	if name != "-" {
		var err error
		if f, err = os.Open(name); err != nil {
			return nil, exit.UsageError(err)
		}
		done = func() { _ = f.Close() } // it was only read
	}
	info, err := f.Stat()
	if err == nil && info.Mode().IsRegular() {
		return &sizedFile{f, info.Size(), done}, nil
	}
	defer done()
	if err != nil {
		return nil, err
	}
	if info.IsDir() {
		return nil, exit.UsageError(fmt.Errorf("%s: is a directory, want a file", name))
	}
	const sample = 64
	var b bytes.Buffer
	if _, err = b.ReadFrom(io.LimitReader(f, sample)); err == nil && bytes.HasPrefix(b.Bytes(), []byte(prefix)) {
		_, err = b.ReadFrom(io.LimitReader(f, limit+1-int64(b.Len())))
	}
	return &sizedFile{bytes.NewReader(b.Bytes()), int64(b.Len()), func() {}}, err
}

// ReadSized has read decode a file, and puts the file's name before its errors.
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
