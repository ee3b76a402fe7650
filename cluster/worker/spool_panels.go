package worker

import (
	"errors"
	"io"
	"os"
	"sort"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/worker/device"
	"rpp-node/prover/handover"
)

// A spool is a buffer for a witness that can be read while it is written. It is normally filled in file order.
//
// A witness can also arrive in panel order: all rows of a table's first few columns, then all rows of the next few
// columns, and so on (see package handover). A position counts bytes in that order. Each piece consists of equal runs,
// one for each row, and its extent says where they belong in the file. The spool records the extents, so that it can
// pass the pieces on before the witness is complete. For example, with 2 rows, 4 columns and panels of 2 columns:
//
//	file order:   a0 a1 a2 a3  b0 b1 b2 b3
//	panel order:  a0 a1 b0 b1  a2 a3 b2 b3   (the runs are a0 a1, b0 b1, a2 a3 and b2 b3)

// placedPiece is a piece in panel order that a spool has received.
type placedPiece struct {
	handover.Extent
	end int64 // the position after it
}

// scatter writes the next piece in panel order to a spool in a memory file.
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
	s.update(0, false) // Wake the readers. The spool's size stays, because it counts the bytes in file order.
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

// gather copies the rest of the piece that contains a position into buffer, and returns it. The position must be less
// than scatteredBytes, and the buffer must have device.MaxPieceBytes.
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

// digest hashes the whole file of a spool.
func (s *spool) digest() ([32]byte, error) {
	hash, buffer := blake3.New(), make([]byte, device.MaxPieceBytes)
	defer clear(buffer)
	_, err := io.CopyBuffer(hash, io.NewSectionReader(s.file, 0, s.file.size), buffer)
	return [32]byte(hash.Sum(nil)), err
}
