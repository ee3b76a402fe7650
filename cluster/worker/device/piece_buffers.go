package device

import (
	"encoding/binary"
	"fmt"
	"io"
	"sync"
)

// The quotient passes between a worker and its device in hundreds of large pieces. New memory for each would cost more in
// page faults and garbage collection than the pipe does, so their buffers are used again.

const (
	// pieceHeadBytes precede the data in the payload of a Piece: its ID and its link.
	pieceHeadBytes = 8 + 1
	// reusedPieceBytesMin bounds the share of a buffer that a queued piece leaves unused.
	reusedPieceBytesMin = pieceHeadBytes + MaxPieceBytes*3/4
)

var pieceBuffers = sync.Pool{New: func() any { return new([MaxPieceBytes]byte) }}

// readLargePiece reads the payload of a Piece, whose size has been checked.
func readLargePiece(r io.Reader, size int) (Message, error) {
	var head [pieceHeadBytes]byte
	data := pieceBuffers.Get().(*[MaxPieceBytes]byte)[:size-pieceHeadBytes]
	for _, part := range [][]byte{head[:], data} {
		if _, err := io.ReadFull(r, part); err != nil {
			return nil, fmt.Errorf("%w: kind %d: %w", ErrFrame, KindPiece, err)
		}
	}
	return &Piece{ID: binary.LittleEndian.Uint64(head[:]), Link: head[8], Data: data}, nil
}

// ReleasePiece overwrites the data of a Piece from Read, and lets a later piece use its memory.
func ReleasePiece(data []byte) {
	clear(data)
	if cap(data) == MaxPieceBytes {
		pieceBuffers.Put((*[MaxPieceBytes]byte)(data[:MaxPieceBytes]))
	}
}
