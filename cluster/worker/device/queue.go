package device

import "sync"

// Queue buffers the pieces of one direction of a stream between two participants of a split proof. Put never blocks,
// because a device's pipes carry several streams, and one slow reader must not stall the others. Instead, a stream that
// exceeds its limit is ended. After the end, Put ignores pieces, and Take returns those that are still queued.
type Queue struct {
	notify     chan struct{} // capacity 1; wakes Take after a Put
	limitBytes int

	mu     sync.Mutex // guards the rest
	pieces [][]byte
	bytes  int // the total length of pieces
	ended  bool
}

// NewQueue returns an empty queue that can hold a proof's quotient of the given size (see MaxUnreadBytes).
func NewQueue(quotientBytes int64) *Queue {
	return &Queue{notify: make(chan struct{}, 1), limitBytes: int(MaxUnreadBytes(quotientBytes))}
}

// Put adds a piece without copying it. An empty piece ends the stream. So does a piece that would exceed the limit.
// No step of a proof sends enough to reach that limit.
func (q *Queue) Put(piece []byte) {
	const overhead = 64 // bytes charged for each queued piece, so that tiny pieces also reach the limit
	q.mu.Lock()
	defer q.mu.Unlock()
	exceedsLimit := q.bytes+len(piece)+overhead*len(q.pieces) > q.limitBytes
	if len(piece) == 0 || exceedsLimit {
		q.ended = true
	}
	if !q.ended {
		q.pieces = append(q.pieces, piece)
		q.bytes += len(piece)
	}
	select {
	case q.notify <- struct{}{}:
	default:
	}
}

// Discard ends the stream, and frees the pieces that have not been taken.
func (q *Queue) Discard() {
	q.Put(nil)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.pieces, q.bytes = nil, 0
}

// Take waits for the next piece. It returns nil once the stream has ended and is empty. Only one goroutine may call it
// at a time.
func (q *Queue) Take() (piece []byte) {
	for ; ; <-q.notify {
		q.mu.Lock()
		if len(q.pieces) > 0 {
			piece, q.pieces[0] = q.pieces[0], nil
			q.pieces, q.bytes = q.pieces[1:], q.bytes-len(piece)
		}
		ended := q.ended
		q.mu.Unlock()
		if piece != nil || ended {
			return piece
		}
	}
}
