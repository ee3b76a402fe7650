package crew

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/zeebo/blake3"
)

// ErrFrame is wrapped by the error for bytes that are not of the format.
var ErrFrame = errors.New("crew: malformed frame")

const headerBytes, digestBytes = 8, 32

// Link is one end of a stream of frames. Its first error ends it.
type Link struct {
	Stream         io.ReadWriteCloser
	Err            error
	Sent, Received int64 // bytes
}

func (l *Link) fail(err error) error {
	if l.Err == nil && err != nil {
		l.Err = err
		_ = l.Stream.Close() // so that the other end does not wait; the first error says more
	}
	return l.Err
}

// send writes what visit visits as a frame. The length stands twice, because a reader would wait
// for ever for the end of a frame whose length has grown on the way.
func (l *Link) send(visit func(*coder)) error {
	if l.Err != nil {
		return l.Err
	}
	n := sizeOf(visit)
	c := &coder{mode: writing, b: make([]byte, headerBytes, headerBytes+n+digestBytes)}
	binary.LittleEndian.PutUint32(c.b, uint32(n))
	binary.LittleEndian.PutUint32(c.b[4:], ^uint32(n))
	visit(c)
	digest := blake3.Sum256(c.b[headerBytes:])
	written, err := l.Stream.Write(append(c.b, digest[:]...))
	l.Sent += int64(written)
	return l.fail(err)
}

// receive reads a frame of at most so many bytes into what visit visits. It returns io.EOF only
// between frames.
func (l *Link) receive(limit int, visit func(*coder)) error {
	if l.Err != nil {
		return l.Err
	}
	var header [headerBytes]byte
	if _, err := io.ReadFull(l.Stream, header[:]); err != nil {
		return l.fail(err)
	}
	n := int(binary.LittleEndian.Uint32(header[:]))
	if binary.LittleEndian.Uint32(header[4:]) != ^uint32(n) || n > limit {
		return l.fail(fmt.Errorf("%w: header %x, want at most %d bytes", ErrFrame, header, limit))
	}
	b := make([]byte, n+digestBytes)
	if _, err := io.ReadFull(l.Stream, b); err != nil {
		return l.fail(fmt.Errorf("%w: cut short: %v", ErrFrame, err))
	}
	l.Received += int64(headerBytes + len(b))
	if blake3.Sum256(b[:n]) != [digestBytes]byte(b[n:]) {
		return l.fail(fmt.Errorf("%w: wrong digest", ErrFrame))
	}
	return l.fail(decode(b[:n], visit))
}
