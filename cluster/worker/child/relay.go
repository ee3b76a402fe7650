package child

import (
	"context"
	"sync"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// flushTimeout is how long the last pieces of a task may take to leave.
const flushTimeout = 200 * time.Millisecond

// relay carries pieces between a task's links and its process, unread.
type relay struct {
	process *process
	taskID  uint64
	closed  chan struct{}
	senders sync.WaitGroup

	// start sets these two.
	quotientBytes int64
	isHelper      bool

	mu       sync.Mutex
	outbound map[uint8]*device.Queue // guarded by mu; nil after the end
}

// newRelay returns the relay of a task, which has no links yet.
func (p *process) newRelay(taskID uint64) *relay {
	p.helperJoined.Store(false)
	return &relay{process: p, taskID: taskID, closed: make(chan struct{}), outbound: map[uint8]*device.Queue{}}
}

// start starts two goroutines for each link; they end with it. The process hears of its end, and a helper also of ctx's.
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

// acceptJoins tells the process of each helper that joins, and relays its link.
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

// forwardInbound passes what arrives on a link to the process.
func (r *relay) forwardInbound(ctx context.Context, link uint8, l worker.Link) {
	sendEOF := func() {
		// A coordinator must get its Cancel first, or it would begin to compute the shards of its helpers.
		if r.isHelper || ctx.Err() == nil {
			_ = r.process.writeMessage(&device.Piece{ID: r.taskID, Link: link}) // A broken pipe shows where it is read.
		}
	}
	defer context.AfterFunc(ctx, sendEOF)()
	defer sendEOF()
	for {
		m, err := l.Receive()
		if err != nil || len(m.Data) == 0 {
			return
		}
		if err := r.process.writeMessage(&device.Piece{ID: r.taskID, Link: link, Data: m.Data}); err != nil {
			return
		}
	}
}

// startSender begins to send what the process writes for a link. After the relay's end, it closes the link and returns false.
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
			if err := l.Send(&internalv1.Piece{Data: data}); err != nil {
				break
			}
		}
		l.Close()
	})
	return true
}

func (r *relay) enqueueOutbound(m *device.Piece) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if q := r.outbound[m.Link]; q != nil {
		q.Put(m.Data)
	}
}

// close closes the links, after what is left to send.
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
		q.Put(nil)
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

// untilDisplaced returns a context that ends when ctx has ended and displaced is closed.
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
