package pacing

import "time"

const (
	// PieceMin is the size of the first piece, and of every piece on the slowest links.
	PieceMin = 16 << 10
	pieceMax = 2 << 20
	// growthMax bounds the growth from piece to piece: a traffic shaper lets a short burst
	// pass much faster than a long transfer.
	growthMax = 4
	// memory is how long a measurement is trusted.
	memory = time.Second
)

// Window chooses how many bytes to have in transit. It is not safe for concurrent use.
type Window struct {
	// Target is how long one piece should take.
	Target time.Duration

	size     int
	measured time.Time
}

// Size is the largest piece to send now.
func (w *Window) Size(now time.Time) int {
	if age := now.Sub(w.measured); w.size == 0 || age < 0 || age > memory {
		w.size = PieceMin
	}
	return w.size
}

// Delivered records that a piece was sent at one time and acknowledged at another.
func (w *Window) Delivered(bytes int, sent, now time.Time) {
	took := max(now.Sub(sent), time.Microsecond)
	w.measured = now
	if bytes < w.size && took <= w.Target {
		return // a short last piece says little about larger ones
	}
	fits := float64(bytes) * float64(w.Target) / float64(took)
	w.size = max(PieceMin, int(min(fits, float64(growthMax*w.size), pieceMax)))
}
