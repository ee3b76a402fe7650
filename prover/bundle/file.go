package bundle

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"rpp-node/prover/container"
)

// The first 8 bytes of a file.
const (
	magic   = "RPPBNDL"
	version = 1
)

// What a bundle holds at most: 131,072 transactions.
const (
	MaxChildren = 256
	MaxBytes    = 512 << 20
)

// ErrFile is wrapped by the errors of Decode and Encode.
var ErrFile = errors.New("no bundle file")

// Is says whether a file means to be a bundle, by its first bytes.
func Is(file []byte) bool { return bytes.HasPrefix(file, []byte(magic)) }

// Encode puts proof files into one.
func Encode(children [][]byte) ([]byte, error) {
	b := binary.LittleEndian.AppendUint32(append([]byte(magic), version), uint32(len(children)))
	for _, c := range children {
		b = append(binary.LittleEndian.AppendUint32(b, uint32(len(c))), c...)
	}
	_, err := Decode(b)
	return b, err
}

// Decode returns the proof files of a bundle, unread. They alias it.
func Decode(file []byte) (children [][]byte, err error) {
	const head = len(magic) + 1 + 4
	switch {
	case !Is(file) || len(file) < head:
		return nil, fmt.Errorf("%w: it does not begin like one", ErrFile)
	case file[len(magic)] != version:
		return nil, fmt.Errorf("%w: version %d, this release reads %d", ErrFile, file[len(magic)], version)
	case len(file) > MaxBytes:
		return nil, fmt.Errorf("%w: %d bytes, at most %d", ErrFile, len(file), MaxBytes)
	}
	count, rest := binary.LittleEndian.Uint32(file[head-4:]), file[head:]
	if count < 1 || count > MaxChildren {
		return nil, fmt.Errorf("%w: %d children, want 1 to %d", ErrFile, count, MaxChildren)
	}
	for i := range int(count) {
		if len(rest) < 4 || binary.LittleEndian.Uint32(rest) > uint32(len(rest)-4) {
			return nil, &ChildError{i + 1, fmt.Errorf("%w: it is cut short", ErrFile)}
		}
		end := 4 + binary.LittleEndian.Uint32(rest)
		children, rest = append(children, rest[4:end:end]), rest[end:]
	}
	if len(rest) > 0 {
		return nil, fmt.Errorf("%w: %d bytes follow the last child", ErrFile, len(rest))
	}
	return children, nil
}

// Verify has verify judge every child of a file, and then checks what links them.
func Verify(file []byte, verify func(*container.File) error) (Span, error) {
	children, err := Decode(file)
	if err != nil {
		return Span{}, err
	}
	var stated []Statement
	for i, c := range children {
		f, err := container.Decode(c)
		if err == nil {
			err = verify(f)
		}
		if err != nil {
			return Span{}, &ChildError{i + 1, err}
		}
		stated = append(stated, Of(f))
	}
	return Check(stated)
}
