package bundle

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"rpp-node/prover/definition/container"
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
var ErrFile = errors.New("invalid bundle file")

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

// headerBytes is the size of the magic, the version and the number of children.
const headerBytes = len(magic) + 1 + 4

// countChildren checks the header at the start of a file and returns the number of children.
func countChildren(file []byte) (int, error) {
	switch {
	case !Is(file) || len(file) < headerBytes:
		return 0, fmt.Errorf("%w: the file does not begin with the magic bytes of a bundle", ErrFile)
	case file[len(magic)] != version:
		return 0, fmt.Errorf("%w: the file has format version %d, but this software version reads version %d", ErrFile, file[len(magic)], version)
	}
	count := binary.LittleEndian.Uint32(file[headerBytes-4:])
	if count < 1 || count > MaxChildren {
		return 0, fmt.Errorf("%w: %d children, want 1 to %d", ErrFile, count, MaxChildren)
	}
	return int(count), nil
}

// Decode returns the proof files of a bundle, unread. They alias it.
func Decode(file []byte) (children [][]byte, err error) {
	count, err := countChildren(file)
	if err != nil {
		return nil, err
	}
	if len(file) > MaxBytes {
		return nil, fmt.Errorf("%w: %d bytes, but the limit is %d", ErrFile, len(file), MaxBytes)
	}
	rest := file[headerBytes:]
	for i := range count {
		if len(rest) < 4 || binary.LittleEndian.Uint32(rest) > uint32(len(rest)-4) {
			return nil, &ChildError{i + 1, fmt.Errorf("%w: the file is truncated", ErrFile)}
		}
		end := 4 + binary.LittleEndian.Uint32(rest)
		children, rest = append(children, rest[4:end:end]), rest[end:]
	}
	if len(rest) > 0 {
		return nil, fmt.Errorf("%w: %d bytes follow the last child", ErrFile, len(rest))
	}
	return children, nil
}

// Verify checks what links the children of a file, which is cheap, and then has verify judge
// every child.
func Verify(file []byte, verify func(*container.File) error) (Span, error) {
	children, err := Decode(file)
	if err != nil {
		return Span{}, err
	}
	files, stated := make([]*container.File, len(children)), make([]Statement, len(children))
	for i, c := range children {
		if files[i], err = container.Decode(c); err != nil {
			return Span{}, &ChildError{i + 1, err}
		}
		stated[i] = Of(files[i])
	}
	span, err := Check(stated)
	if err != nil {
		return Span{}, err
	}
	for i, f := range files {
		if err := verify(f); err != nil {
			return Span{}, &ChildError{i + 1, err}
		}
	}
	return span, nil
}
