package worker

import (
	"time"

	"rpp-node/cluster/internal/feed"
	"rpp-node/cluster/worker/device"
)

const (
	// piecesMin is the number of pieces into which a payload is cut before its pieces grow. Each link of a chain delays
	// the payload by one piece, so 16 participants wait for less than a tenth of the transfer.
	piecesMin = 256
	// quickPiece is the time within which a link must pass a piece to get a larger one.
	quickPiece = 100 * time.Millisecond
)

// pieceSize chooses how many bytes of a payload a participant sends or receives at a time. Large pieces wake fewer
// threads. But the timeouts apply to each piece, so a slow link keeps the smallest size.
type pieceSize struct {
	bytes, maxBytes int
}

func newPieceSize(payloadBytes int64) pieceSize {
	return pieceSize{device.MaxPieceBytes, int(min(max(payloadBytes/piecesMin, device.MaxPieceBytes), feed.MaxPieceBytes))}
}

// record takes the time of the latest piece.
func (s *pieceSize) record(took time.Duration) {
	if took < quickPiece {
		s.bytes = min(2*s.bytes, s.maxBytes)
	} else {
		s.bytes = device.MaxPieceBytes
	}
}
