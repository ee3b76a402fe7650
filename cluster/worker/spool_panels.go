package worker

import (
	"errors"
	"io"
	"os"
	"sort"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/worker/device"
	"rpp-node/prover/engine/handover"
)

// The workers of a split proof pass the witness on to each other. A worker receives it into a spool, which is a buffer
// that can be read while it is written, so it can forward the first bytes before the last have arrived.
//
// The bytes normally arrive in file order, row by row. However, a sender whose prover has taken over the witness's
// memory must recover the values with a transform, which yields whole columns (see package handover). It therefore
// sends a few columns, called a panel, at a time. For example, with 2 rows, 4 columns and panels of 2 columns:
//
//	file order:   a0 a1 a2 a3  b0 b1 b2 b3
//	panel order:  a0 a1 b0 b1  a2 a3 b2 b3
//
// Each piece comes with an extent, which says where it belongs in the file. With 4-byte values, the piece a2 a3 b2 b3
// has Offset 8, Run 8 and Stride 16: it consists of two runs of 8 bytes, which belong at the offsets 8 and 24. A
// position counts bytes in panel order, so this piece lies between the positions 16 and 32.
//
// The file has gaps until the last panel arrives, so it cannot be forwarded in file order. Instead, scatter remembers
// the extents, and gather uses them to read the same pieces back for the next worker.

// placedPiece records where scatter has put a piece.
type placedPiece struct {
	handover.Extent
	end int64 // the position after the piece, which is where the next piece begins
}

// scatter copies the runs of the next piece to their places in the spool, which must be backed by a memory file.
func (s *spool) scatter(e handover.Extent, data []byte) error {
	end := s.scatteredBytes() + int64(len(data))
	if !e.Fits(len(data), s.file.size) || end > s.file.size || len(data) > device.MaxPieceBytes {
		return errors.New("a piece lies outside the witness")
	}
	if err := s.file.withContents(func(witness []byte) { e.Scatter(witness, data) }); err != nil {
		return err
	}
	s.mu.Lock()
	s.placed = append(s.placed, placedPiece{e, end})
	s.mu.Unlock()
	// Wake the readers. The spool's size stays, because it counts only the bytes in file order.
	s.update(0 /* written */, false /* finished */)
	return nil
}

// scatteredBytes is the number of bytes that have arrived in panel order.
func (s *spool) scatteredBytes() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.placed) == 0 {
		return 0
	}
	return s.placed[len(s.placed)-1].end
}

// receivedBytes is the number of bytes that have arrived, in the order that has come further.
func (s *spool) receivedBytes() int64 {
	size, _, _ := s.status()
	return max(size, s.scatteredBytes())
}

// gather reads back the bytes from a position to the end of its piece, using buffer. In the example above, position 24
// gives b2 b3 with Offset 24. The position must begin a run and be less than scatteredBytes, and the buffer must have
// at least device.MaxPieceBytes.
func (s *spool) gather(buffer []byte, position int64) (handover.Piece, error) {
	s.mu.Lock()
	i := sort.Search(len(s.placed), func(i int) bool { return s.placed[i].end > position })
	placed, skip := s.placed[i], position
	if i > 0 {
		skip -= s.placed[i-1].end
	}
	s.mu.Unlock()
	if skip%placed.Run != 0 {
		return handover.Piece{}, errors.New("the position is not at the beginning of a row")
	}
	p := handover.Piece{Extent: placed.Skip(skip), Data: buffer[:placed.end-position]}
	if err := s.file.withContents(func(witness []byte) { p.Gather(witness, p.Data) }); err != nil {
		return handover.Piece{}, err
	}
	if s.isClosed() { // This check follows the copy, because a device may have freed the bytes while they were copied.
		return handover.Piece{}, os.ErrClosed
	}
	return p, nil
}

// digest hashes the spool's whole file. It is needed after pieces in panel order, which are not hashed on arrival.
func (s *spool) digest() ([32]byte, error) {
	hash, buffer := blake3.New(), make([]byte, device.MaxPieceBytes)
	defer clear(buffer)
	_, err := io.CopyBuffer(hash, io.NewSectionReader(s.file, 0, s.file.size), buffer)
	return [32]byte(hash.Sum(nil)), err
}
