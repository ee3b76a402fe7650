package bundle

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"rpp-node/prover/definition/container"
)

// VerifyStream is Verify for a bundle that is not in memory. It holds one child at a time, and
// checks the child's size, its header and its link to the child before it calls verify. If r can
// seek, it checks all links before the first call of verify.
func VerifyStream(r io.Reader, verify func(*container.File) error) (Span, error) {
	if s, ok := r.(io.Seeker); ok {
		if start, err := s.Seek(0, io.SeekCurrent); err == nil {
			if _, err := scan(r, func(*container.File) error { return nil }); err != nil {
				return Span{}, err
			}
			if _, err := s.Seek(start, io.SeekStart); err != nil {
				return Span{}, err
			}
		}
	}
	return scan(r, verify)
}

// scan reads a bundle once. It checks every link itself, so a file that changes between two scans
// gains nothing.
func scan(r io.Reader, verify func(*container.File) error) (Span, error) {
	header := make([]byte, headerBytes)
	if err := fill(r, header); err != nil {
		return Span{}, err
	}
	count, err := countChildren(header)
	if err != nil {
		return Span{}, err
	}
	var stated []Statement
	rest := &io.LimitedReader{R: r, N: int64(MaxBytes - headerBytes)}
	for i := range count {
		f, err := readChild(rest)
		if err != nil {
			return Span{}, &ChildError{i + 1, err}
		}
		stated = append(stated, Of(f))
		if _, _, err = boundaries(stated[i]); err == nil && i > 0 {
			err = Follows(stated[i-1], stated[i])
		}
		if err == nil {
			err = verify(f)
		}
		if err != nil {
			return Span{}, &ChildError{i + 1, err}
		}
	}
	switch _, err := io.ReadFull(r, header[:1]); {
	case err == nil:
		return Span{}, fmt.Errorf("%w: unexpected bytes follow the last child", ErrFile)
	case !errors.Is(err, io.EOF):
		return Span{}, err
	}
	return Check(stated)
}

func readChild(r *io.LimitedReader) (*container.File, error) {
	var word [4]byte
	if err := fill(r, word[:]); err != nil {
		return nil, err
	}
	size := int64(binary.LittleEndian.Uint32(word[:]))
	switch {
	case size > container.MaxBytes:
		return nil, fmt.Errorf("%w: a child has %d bytes, but the limit for a proof file is %d", ErrFile, size, container.MaxBytes)
	case size > r.N:
		return nil, fmt.Errorf("%w: the file has more than %d bytes", ErrFile, MaxBytes)
	}
	header := make([]byte, min(int(size), container.HeaderBytes))
	if err := fill(r, header); err != nil {
		return nil, err
	}
	if err := container.CheckHeader(header); err != nil {
		return nil, err
	}
	file := make([]byte, size)
	if err := fill(r, file[copy(file, header):]); err != nil {
		return nil, err
	}
	return container.Decode(file)
}

// fill reads exactly len(b) bytes. A file that ends early is invalid; other errors are the reader's.
func fill(r io.Reader, b []byte) error {
	_, err := io.ReadFull(r, b)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%w: the file is truncated", ErrFile)
	}
	return err
}
