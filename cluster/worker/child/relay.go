package child

import (
	"context"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

const (
	// flushTimeout is how long the last pieces of a task may take to leave.
	flushTimeout = 200 * time.Millisecond
	// helperGrace is how long a helper that is stopped may take to end its step. To kill it would cost
	// its keys, and what the next conductor can use.
	helperGrace = 10 * time.Second
)

// relay carries pieces between a task's links and its process, unread.
type relay struct {
	out     []*device.Queue
	flushed chan struct{} // gets a token for each
}

// relay starts two goroutines for each link; they end with it. The process hears of its end, or of ctx's.
func (p *process) relay(ctx context.Context, id uint64, links []worker.Link) *relay {
	r := &relay{flushed: make(chan struct{}, len(links))}
	for i, l := range links {
		out := device.NewQueue()
		r.out = append(r.out, out)
		pass := func(data []byte) error {
			p.sending.Lock()
			defer p.sending.Unlock()
			return device.Write(p.in, &device.Piece{ID: id, Link: uint8(i), Data: data})
		}
		go func() {
			end := func() { _ = pass(nil) } // a pipe that is broken shows where it is read
			defer context.AfterFunc(ctx, end)()
			defer end()
			for {
				if m, err := l.Receive(); err != nil || len(m.Data) == 0 || pass(m.Data) != nil {
					return
				}
			}
		}()
		go func() {
			for data := out.Take(); data != nil && l.Send(&internalv1.Piece{Data: data}) == nil; {
				data = out.Take()
			}
			l.Close()
			r.flushed <- struct{}{}
		}()
	}
	return r
}

func (r *relay) put(m *device.Piece) {
	if int(m.Link) < len(r.out) {
		r.out[m.Link].Put(m.Data)
	}
}

// end closes the links, after what is left to send.
func (r *relay) end() {
	for _, q := range r.out {
		q.Put(nil)
	}
	for range r.out {
		select {
		case <-r.flushed:
		case <-time.After(flushTimeout):
			return
		}
	}
}

// graceful is a context that ends helperGrace after ctx.
func graceful(ctx context.Context) (context.Context, context.CancelFunc) {
	later, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(helperGrace, cancel) })
	return later, func() { stop(); cancel() }
}
