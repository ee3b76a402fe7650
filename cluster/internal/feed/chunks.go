package feed

import (
	"encoding/binary"
	"time"

	"github.com/klauspost/compress/zstd"
)

// maxSkipped bounds the chunks that are sent without an attempt to compress them, after an attempt
// that did not pay. Each such attempt doubles the number.
const maxSkipped = 64

// chunker cuts the pieces of a blob into encoded chunks.
type chunker struct {
	pieces [][]byte
	offset int // into pieces[0]

	raw, packed   []byte        // each starts with space for a header
	encoder       *zstd.Encoder // nil if nothing is compressed
	skip, skipped int           // chunks to skip from now on, and after the last attempt
	bottleneck    bottleneck
}

func newChunker(b Blob) (*chunker, error) {
	c := &chunker{pieces: b.Pieces, raw: make([]byte, headBytes+min(b.size(), chunkBytes))}
	if !b.Compress {
		return c, nil
	}
	var err error
	c.packed = make([]byte, headBytes, len(c.raw))
	c.encoder, err = zstd.NewWriter(nil,
		zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(chunkBytes), zstd.WithEncoderCRC(false))
	return c, err
}

// next returns the next chunk with its head, valid until the next call, and its uncompressed size.
// After the last chunk it returns the end mark, whose size is 0.
func (c *chunker) next() (encoded []byte, size int) {
	body := c.raw[headBytes:]
	for size < len(body) && len(c.pieces) > 0 {
		n := copy(body[size:], c.pieces[0][c.offset:])
		size += n
		if c.offset += n; c.offset == len(c.pieces[0]) {
			c.pieces, c.offset = c.pieces[1:], 0
		}
	}
	if c.compress(body[:size]) {
		binary.LittleEndian.PutUint32(c.packed, uint32(len(c.packed)-headBytes)|compressedBit)
		return c.packed, size
	}
	binary.LittleEndian.PutUint32(c.raw, uint32(size))
	return c.raw[:headBytes+size], size
}

// compress fills packed if the link is slow, and reports whether that saves a tenth.
func (c *chunker) compress(body []byte) bool {
	if c.encoder == nil || len(body) == 0 || !c.bottleneck.isLink() {
		return false
	}
	if c.skip > 0 {
		c.skip--
		return false
	}
	began := time.Now()
	c.packed = c.encoder.EncodeAll(body, c.packed[:headBytes])
	c.bottleneck.compressed(time.Since(began))
	if 10*(len(c.packed)-headBytes) <= 9*len(body) {
		c.skipped = 0
		return true
	}
	c.skipped = min(max(2*c.skipped, 1), maxSkipped)
	c.skip = c.skipped
	return false
}

// wipe overwrites the copies of the traces.
func (c *chunker) wipe() {
	clear(c.raw)
	clear(c.packed[:cap(c.packed)])
}
