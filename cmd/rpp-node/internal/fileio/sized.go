package fileio

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"

	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/prover/definition"
)

// Format bounds a kind of binary file.
type Format struct {
	// Limit is the size above which the format's decoder refuses a file without reading it.
	Limit int64
	// Announced reads the beginning of a file, and returns the largest size that this allows. It is nil if the format
	// does not announce a size.
	Announced func(io.ReaderAt) (int64, error)
}

// Sized is an input whose size is known before it is decoded, so that it can be refused at once.
type Sized struct {
	Size  int64
	Close func()

	data io.ReaderAt
	kept []byte // the contents of a pipe or a device
}

// OpenSized opens a file, - being standard input. It reads a pipe or a device into memory, but only as far as the format
// allows, and one byte more.
func OpenSized(name string, format Format) (*Sized, error) {
	in, err := Open(name)
	if err != nil {
		return nil, err
	}
	if in.size >= 0 {
		return &Sized{Size: in.size, Close: in.Close, data: in.at}, nil
	}
	defer in.Close()
	b, err := format.readStream(in)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return &Sized{Size: int64(len(b)), Close: func() {}, data: bytes.NewReader(b), kept: b}, nil
}

func (f Format) readStream(source io.Reader) ([]byte, error) {
	s := &stream{source: source}
	if f.Announced == nil {
		err := s.fillGradually(f.Limit + 1)
		return s.kept, err
	}
	announced, err := f.Announced(s)
	if err == nil {
		err = s.fill(announced + 1)
	}
	return s.kept, cmp.Or(err, checkEnd(int64(len(s.kept)), announced))
}

func checkEnd(size, announced int64) error {
	if size > announced {
		return fmt.Errorf("%w: more data follows the end of the file, whose header allows %d bytes", definition.ErrFile, announced)
	}
	return nil
}

// ReadAt implements io.ReaderAt. It reports a file that has shrunk since it was opened.
func (f *Sized) ReadAt(p []byte, offset int64) (int, error) {
	n, err := f.data.ReadAt(p, offset)
	if err == io.EOF && n < len(p) && offset+int64(n) < f.Size {
		err = fmt.Errorf("%w: the file became shorter while it was read", definition.ErrFile)
	}
	return n, err
}

// regular returns the open file and the offset at which the contents begin, or nil if they are in memory.
func (f *Sized) regular() (file *os.File, start int64) {
	if section, ok := f.data.(*io.SectionReader); ok {
		outer, start, _ := section.Outer()
		return outer.(*os.File), start
	}
	return nil, 0
}

// ReadSized opens a file and decodes it with read, which may keep all of it in memory. It prefixes errors with the file
// name.
func ReadSized[T any](name string, format Format, read func(io.ReaderAt, int64) (T, error)) (result T, err error) {
	f, err := OpenSized(name, format)
	if err != nil {
		return result, err
	}
	defer f.Close()
	if err = format.checkLarge(f); err == nil {
		result, err = read(f, f.Size)
	}
	if err != nil {
		return result, fmt.Errorf("%s: %w", name, err)
	}
	return result, nil
}

// checkLarge refuses a large file that is longer than it announces, or that does not fit in memory.
func (f Format) checkLarge(file *Sized) error {
	if file.Size < largeBytes || file.Size > f.Limit {
		return nil
	}
	if f.Announced != nil {
		if err := checkMemoryToDecode(file.Size); err != nil {
			return err
		}
		announced, err := f.Announced(file)
		if err = cmp.Or(err, checkEnd(file.Size, announced)); err != nil {
			return err
		}
	}
	return checkMemory(file.Size, host.TotalMemory)
}
