package child

import (
	"context"
	"sync"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// flushTimeout is how long relay.close waits for the last pieces of a task to be sent.
const flushTimeout = 200 * time.Millisecond

// relay connects a device's process to the other participants of a split proof, for the duration of one task. The
// participants exchange byte streams in pieces over links (worker.Link), which end in the worker and not in the
// process. The relay copies the pieces between the links and the process's pipes, without decoding them:
//
//	link -> forwardInbound -> standard input of the process
//	link <- sender goroutine <- queue <- enqueueOutbound <- standard output of the process
//
// The queues keep a slow link from blocking the goroutine that reads the process's output. A link is identified by a
// number: its index in worker.Task.Links, or the rank of a helper that joins later. A piece without data ends a link's
// stream.
type relay struct {
	process *process
	taskID  uint64
	closed  chan struct{}  // closed by the close method
	senders sync.WaitGroup // the goroutines of startSender

	// start sets these two fields.
	quotientBytes int64 // the size of the proof's quotient, which determines the capacity of each queue
	isHelper      bool  // the process is a helper, and not the coordinator of the proof

	mu       sync.Mutex
	outbound map[uint8]*device.Queue // guarded by mu; the queue of each link; nil after close
}

// newRelay returns the relay for a task. The relay has no links until start is called.
func (p *process) newRelay(taskID uint64) *relay {
	p.helperJoined.Store(false)
	return &relay{process: p, taskID: taskID, closed: make(chan struct{}), outbound: map[uint8]*device.Queue{}}
}

// start starts a sending and a receiving goroutine for each of the task's links, and accepts helpers that join later.
// The goroutines of a link end when the link does.
func (r *relay) start(ctx context.Context, t *worker.Task) {
	r.quotientBytes, r.isHelper = t.QuotientBytes, t.Role&device.Helps != 0
	for i, l := range t.Links {
		r.startSender(uint8(i), l)
		go r.forwardInbound(ctx, uint8(i), l)
	}
	if t.Joins != nil {
		go r.acceptJoins(ctx, t.Joins)
	}
}

// acceptJoins announces each joining helper to the process and relays the helper's link, until the relay is closed.
func (r *relay) acceptJoins(ctx context.Context, joins <-chan worker.Joiner) {
	for {
		select {
		case j := <-joins:
			r.process.helperJoined.Store(true)
			started := r.startSender(j.Rank, j.Link)
			if !started {
				continue
			}
			if err := r.process.writeMessage(&device.Join{ID: r.taskID, Rank: j.Rank, Shares: j.Shares}); err == nil {
				go r.forwardInbound(ctx, j.Rank, j.Link)
			}
		case <-r.closed:
			return
		}
	}
}

// forwardInbound passes the pieces that arrive on a link to the process, followed by an empty piece when the link ends.
// A helper also gets the empty piece as soon as ctx ends.
func (r *relay) forwardInbound(ctx context.Context, link uint8, l worker.Link) {
	sendEOF := func() {
		// A cancelled coordinator must not see its links end before it gets its Cancel message. It would take its
		// helpers for lost, and begin to compute their shards.
		if r.isHelper || ctx.Err() == nil {
			_ = r.process.writeMessage(&device.Piece{ID: r.taskID, Link: link}) // The reader detects a dead process.
		}
	}
	// Receive does not watch ctx, so AfterFunc sends the empty piece if ctx ends first. The deferred call unregisters it.
	defer context.AfterFunc(ctx, sendEOF)()
	defer sendEOF()
	buffer := make([]byte, device.MaxPieceBytes)
	defer clear(buffer)
	for {
		m, err := l.Receive(buffer)
		if err != nil || len(m.Data) == 0 {
			return
		}
		if err := r.process.writeMessage(&device.Piece{ID: r.taskID, Link: link, Data: m.Data}); err != nil {
			return
		}
	}
}

// startSender creates the queue of a link, and starts the goroutine that sends the queued pieces and finally closes the
// link. If the relay is already closed, startSender closes the link and returns false.
func (r *relay) startSender(link uint8, l worker.Link) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.outbound == nil {
		l.Close()
		return false
	}
	out := device.NewQueue(r.quotientBytes)
	r.outbound[link] = out
	r.senders.Go(func() {
		for data := out.Take(); data != nil; data = out.Take() {
			err := l.Send(&internalv1.Piece{Data: data})
			device.ReleasePiece(data)
			if err != nil {
				break
			}
		}
		l.Close()
	})
	return true
}

// enqueueOutbound queues a piece from the process for its link, without blocking. It drops the piece if the link is
// unknown or the relay is closed.
func (r *relay) enqueueOutbound(m *device.Piece) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if q := r.outbound[m.Link]; q != nil {
		q.Put(m.Data)
	}
}

// close ends all queues, so that each sender closes its link after the remaining pieces. It waits for the senders for
// at most flushTimeout.
func (r *relay) close() {
	r.mu.Lock()
	out := r.outbound
	r.outbound = nil
	r.mu.Unlock()
	close(r.closed)
	if len(out) == 0 {
		return
	}
	for _, q := range out {
		q.Put(nil) // nil ends the queue
	}
	flushed := make(chan struct{})
	go func() {
		r.senders.Wait()
		close(flushed)
	}()
	select {
	case <-flushed:
	case <-time.After(flushTimeout):
	}
}

// untilDisplaced returns a context that ends only when ctx has ended and displaced is closed. It lets a helper finish
// its step after ctx has ended, for as long as its results may still be used (see worker.Task.Displaced).
func untilDisplaced(ctx context.Context, displaced <-chan struct{}) (context.Context, context.CancelFunc) {
	delayed, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		select {
		case <-displaced:
			cancel()
		case <-delayed.Done():
		}
	})
	return delayed, func() { stop(); cancel() }
}
