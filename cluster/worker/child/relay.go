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
	id      uint64
	ended   chan struct{}
	flushed sync.WaitGroup

	// start sets these two.
	quotientBytes int64
	helps         bool

	mu  sync.Mutex
	out map[uint8]*device.Queue // guarded by mu; nil after the end
}

// relay returns the relay of a task, which has no links yet.
func (p *process) relay(id uint64) *relay {
	p.helperJoined.Store(false)
	return &relay{process: p, id: id, ended: make(chan struct{}), out: map[uint8]*device.Queue{}}
}

// start starts two goroutines for each link; they end with it. The process hears of its end, and a helper also of ctx's.
func (r *relay) start(ctx context.Context, t *worker.Task) {
	r.quotientBytes, r.helps = t.QuotientBytes, t.Role&device.Helps != 0
	for i, l := range t.Links {
		r.send(uint8(i), l)
		go r.receive(ctx, uint8(i), l)
	}
	if t.Joins != nil {
		go r.admit(ctx, t.Joins)
	}
}

// admit tells the process of each helper that joins, and relays its link.
func (r *relay) admit(ctx context.Context, joins <-chan worker.Joiner) {
	for {
		select {
		case j := <-joins:
			r.process.helperJoined.Store(true)
			if r.send(j.Rank, j.Link) && r.process.writeMessage(&device.Join{ID: r.id, Rank: j.Rank, Shares: j.Shares}) == nil {
				go r.receive(ctx, j.Rank, j.Link)
			}
		case <-r.ended:
			return
		}
	}
}

// receive passes what arrives on a link to the process.
func (r *relay) receive(ctx context.Context, link uint8, l worker.Link) {
	end := func() {
		// A coordinator must get its Cancel first, or it would begin to compute the shards of its helpers.
		if r.helps || ctx.Err() == nil {
			_ = r.process.writeMessage(&device.Piece{ID: r.id, Link: link}) // A broken pipe shows where it is read.
		}
	}
	defer context.AfterFunc(ctx, end)()
	defer end()
	for {
		if m, err := l.Receive(); err != nil || len(m.Data) == 0 || r.process.writeMessage(&device.Piece{ID: r.id, Link: link, Data: m.Data}) != nil {
			return
		}
	}
}

// send begins to send what the process writes for a link. After the relay's end, it closes the link and returns false.
func (r *relay) send(link uint8, l worker.Link) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.out == nil {
		l.Close()
		return false
	}
	out := device.NewQueue(r.quotientBytes)
	r.out[link] = out
	r.flushed.Go(func() {
		for data := out.Take(); data != nil && l.Send(&internalv1.Piece{Data: data}) == nil; {
			data = out.Take()
		}
		l.Close()
	})
	return true
}

func (r *relay) put(m *device.Piece) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if q := r.out[m.Link]; q != nil {
		q.Put(m.Data)
	}
}

// end closes the links, after what is left to send.
func (r *relay) end() {
	r.mu.Lock()
	out := r.out
	r.out = nil
	r.mu.Unlock()
	if close(r.ended); len(out) == 0 {
		return
	}
	for _, q := range out {
		q.Put(nil)
	}
	flushed := make(chan struct{})
	go func() {
		r.flushed.Wait()
		close(flushed)
	}()
	select {
	case <-flushed:
	case <-time.After(flushTimeout):
	}
}

// untilDisplaced returns a context that ends when ctx has ended and displaced is closed.
func untilDisplaced(ctx context.Context, displaced <-chan struct{}) (context.Context, context.CancelFunc) {
	later, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		select {
		case <-displaced:
			cancel()
		case <-later.Done():
		}
	})
	return later, func() { stop(); cancel() }
}
