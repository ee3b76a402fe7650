package device

import "sync"

// Queue holds the pieces of one direction of a stream, so that who puts them never waits: the pipes of a
// device carry several streams.
type Queue struct {
	notify     chan struct{} // of one
	limitBytes int

	mu     sync.Mutex // guards the rest
	pieces [][]byte
	bytes  int
	ended  bool
}

// NewQueue returns an empty queue with room for a quotient of that size.
func NewQueue(quotientBytes int64) *Queue {
	return &Queue{notify: make(chan struct{}, 1), limitBytes: int(MaxUnreadBytes(quotientBytes))}
}

// Put adds a piece. An empty one ends the stream, and so does more than any step has.
func (q *Queue) Put(piece []byte) {
	const overhead = 64
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.ended = q.ended || len(piece) == 0 || q.bytes+len(piece)+overhead*len(q.pieces) > q.limitBytes; !q.ended {
		q.pieces, q.bytes = append(q.pieces, piece), q.bytes+len(piece)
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

// Take waits for the next piece; nil after the last. One goroutine at a time calls it.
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
