package device

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// Each direction of the pipes between a worker and a device's process carries Magic and then frames. A frame consists
// of the payload's length (u32, little-endian), a Kind (one byte) and the payload.

// Magic is the first thing that each side sends: the protocol and its version.
const Magic = "RPPDEV\x00\x01"

// ErrFrame is wrapped by every error about an invalid, oversized or truncated payload, and about a wrong Magic.
var ErrFrame = errors.New("device: invalid frame")

const headerBytes = 4 + 1

// Write writes one frame.
func Write(w io.Writer, m Message) error {
	head, tail := m.encode() // The payload is head and then tail, which is written without being copied.
	size := len(head) + len(tail)
	if limit := maxPayloadBytes[m.kind()]; size > limit {
		return fmt.Errorf("%w: kind %d: %d bytes, but the limit is %d", ErrFrame, m.kind(), size, limit)
	}
	b := binary.LittleEndian.AppendUint32(make([]byte, 0, headerBytes+len(head)), uint32(size))
	b = append(append(b, byte(m.kind())), head...)
	if _, err := w.Write(b); err != nil || len(tail) == 0 {
		return err
	}
	_, err := w.Write(tail)
	return err
}

// Read reads one frame. It returns io.EOF itself, unwrapped, if the input ends between two frames.
func Read(r io.Reader) (Message, error) {
	var h [headerBytes]byte
	if _, err := io.ReadFull(r, h[:]); err != nil {
		return nil, err
	}
	k := Kind(h[4])
	size := binary.LittleEndian.Uint32(h[:])
	if limit := maxPayloadBytes[k]; uint64(size) > uint64(limit) {
		return nil, fmt.Errorf("%w: kind %d: %d bytes, but the limit is %d", ErrFrame, k, size, limit)
	}
	if k == KindPiece && size >= reusedPieceBytesMin {
		return readLargePiece(r, int(size))
	}
	b, err := readPayload(r, int(size))
	if err != nil {
		return nil, fmt.Errorf("%w: kind %d: %w", ErrFrame, k, err)
	}
	return decodeMessage(k, b)
}

// readPayload allocates a large payload only after its beginning has arrived, so a stray header costs little memory.
func readPayload(r io.Reader, size int) ([]byte, error) {
	const beginningBytes = 2 * MaxPieceBytes // The frequent messages need no second buffer.
	beginning := make([]byte, min(size, beginningBytes))
	if _, err := io.ReadFull(r, beginning); err != nil || len(beginning) == size {
		return beginning, err
	}
	b := make([]byte, size)
	copy(b, beginning)
	clear(beginning) // It can hold a part of a witness.
	_, err := io.ReadFull(r, b[len(beginning):])
	return b, err
}

// WriteMagic writes Magic, with which every stream begins.
func WriteMagic(w io.Writer) error {
	_, err := io.WriteString(w, Magic)
	return err
}

// ReadMagic reads the beginning of a stream, and returns an error for another protocol or another version.
func ReadMagic(r io.Reader) error {
	b := make([]byte, len(Magic))
	if _, err := io.ReadFull(r, b); err != nil {
		return err
	}
	if string(b) != Magic {
		return fmt.Errorf("%w: got %q, but expected protocol %q", ErrFrame, b, Magic)
	}
	return nil
}
