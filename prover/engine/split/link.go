package split

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/zeebo/blake3"
)

const headerBytes, digestBytes = 8, 32

// Link is one end of the connection between two participants of a distributed proof, which exchange messages as frames.
// A frame has three parts: an 8-byte header with the length of the payload, the payload, and its 32-byte digest. The
// first error closes the stream and stays in Err, and all later operations return it. A Link is not safe for concurrent
// use, but Stream may be closed to interrupt an operation.
type Link Peer

// fail records err and closes the stream, if err is the link's first error. It returns the first error, or nil.
func (l *Link) fail(err error) error {
	if l.Err == nil && err != nil {
		l.Err = err
		_ = l.Stream.Close() // This unblocks the other end. Only the first error is reported.
	}
	return l.Err
}

// Digest is a hash, such as the BLAKE3 digest of a frame's payload.
type Digest = [digestBytes]byte

// frame is a payload with its header and its digest, or one of these three parts (see encodeChunks).
type frame []byte

var errChecksum = fmt.Errorf("%w: checksum mismatch", ErrFrame)

// repeatByte, multiplied by a byte, repeats that byte in all four bytes of a word.
const repeatByte = 0x01010101

// appendHeader appends the header for a payload of n bytes: the low 32 bits of n, and then their complement. The
// complement exposes a corrupt length, which could otherwise make the reader wait forever for the end of the frame.
// Bits 32 to 39 of n are XORed into each byte of the complement:
//
//	n = 5          0x00000005 0xfffffffa
//	n = 2^32 + 5   0x00000005 0xfefefefb
func appendHeader(b []byte, n int) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(n))
	return binary.LittleEndian.AppendUint32(b, ^uint32(n)^uint32(n>>32)*repeatByte)
}

// parseHeader is the inverse of appendHeader. valid is false if the two words are inconsistent.
func parseHeader(header []byte) (n int, valid bool) {
	low := binary.LittleEndian.Uint32(header)
	flipped := binary.LittleEndian.Uint32(header[4:]) ^ ^low
	high := flipped & 0xff
	return int(high)<<32 | int(low), flipped == high*repeatByte
}

// encodeFrame encodes a message. visit passes the message's fields to a coder, which measures, encodes or decodes them
// according to its mode.
func encodeFrame(visit func(*coder)) frame {
	n := encodedBytes(visit)
	c := &coder{mode: modeEncode, buf: appendHeader(make([]byte, 0, headerBytes+n+digestBytes), n)}
	visit(c)
	digest := blake3.Sum256(c.buf[headerBytes:])
	return append(c.buf, digest[:]...)
}

func (f frame) digest() Digest { return Digest(f[len(f)-digestBytes:]) }

func (l *Link) send(frames ...frame) error {
	for _, f := range frames {
		if l.Err == nil {
			written, err := l.Stream.Write(f)
			l.Sent += int64(written)
			l.fail(err)
		}
	}
	return l.Err
}

// receive reads a frame with a payload of at most limit bytes, and decodes it with visit. It returns io.EOF only
// between frames.
func (l *Link) receive(limit int, visit func(*coder)) error {
	_, err := l.receiveFrame(limit, visit)
	return err
}

// receiveFrame is like receive, but also returns the frame's digest.
func (l *Link) receiveFrame(limit int, visit func(*coder)) (digest Digest, err error) {
	n, err := l.readHeader(0, limit)
	if err != nil {
		return digest, err
	}
	payload := make([]byte, n)
	if err := l.readPayload(payload, &digest); err != nil {
		return digest, err
	}
	if blake3.Sum256(payload) != digest {
		return digest, l.fail(errChecksum)
	}
	return digest, l.fail(decode(payload, visit))
}

// receiveUnchecked reads a frame whose payload has a known length. The caller checks the digest.
func (l *Link) receiveUnchecked(payload []byte, digest *Digest) error {
	if _, err := l.readHeader(len(payload), len(payload)); err != nil {
		return err
	}
	return l.readPayload(payload, digest)
}

// readHeader returns the length of the next payload, which must lie within the bounds.
func (l *Link) readHeader(minBytes, maxBytes int) (int, error) {
	if l.Err != nil {
		return 0, l.Err
	}
	var header [headerBytes]byte
	if _, err := io.ReadFull(l.Stream, header[:]); err != nil {
		return 0, l.fail(err)
	}
	n, valid := parseHeader(header[:])
	if !valid || n < minBytes || n > maxBytes {
		return 0, l.fail(fmt.Errorf("%w: header %x, want %d to %d bytes", ErrFrame, header, minBytes, maxBytes))
	}
	return n, nil
}

func (l *Link) readPayload(payload []byte, digest *Digest) error {
	for _, part := range [...][]byte{payload, digest[:]} {
		if _, err := io.ReadFull(l.Stream, part); err != nil {
			return l.fail(fmt.Errorf("%w: truncated: %v", ErrFrame, err))
		}
	}
	l.Received += int64(headerBytes + len(payload) + digestBytes)
	return nil
}
