package fakenet

import (
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"time"
)

// segmentBytes is the most that arrives at once, like a record of TLS.
const segmentBytes = 16 << 10

// A chunk is a segment of a write, readable from a time on.
type chunk struct {
	at     time.Time
	data   []byte
	queued bool // It has waited for a slow link, so a cut after the write loses it too.
}

// half is one direction of a pipe.
type half struct {
	mu      sync.Mutex
	chunks  []chunk
	lost    bool // a write went into a cut link: nothing that follows arrives
	closed  bool // by the writer
	changed chan struct{}
}

func newHalf() *half { return &half{changed: make(chan struct{})} }

func (h *half) wake() {
	close(h.changed)
	h.changed = make(chan struct{})
}

func (h *half) write(c chunk, arrives bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.lost = h.lost || !arrives
	if !h.lost {
		h.chunks = append(h.chunks, c)
		h.wake()
	}
}

func (h *half) close(arrives bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.lost = h.lost || !arrives
	if !h.lost {
		h.closed = true
		h.wake()
	}
}

// take reads what is there, or says what to wait for.
func (h *half) take(b []byte, now time.Time, linked func() bool) (n int, changed <-chan struct{}, until time.Duration, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.chunks) == 0 {
		if h.closed {
			return 0, nil, 0, io.EOF
		}
		return 0, h.changed, 0, nil
	}
	c := &h.chunks[0]
	if d := c.at.Sub(now); d > 0 {
		return 0, h.changed, d, nil
	}
	if c.queued && !linked() {
		h.lost, h.closed = true, false
		h.chunks = nil
		return 0, h.changed, 0, nil
	}
	n = copy(b, c.data)
	if c.data = c.data[n:]; len(c.data) == 0 {
		h.chunks = h.chunks[1:]
	}
	return n, nil, 0, nil
}

// pipe is one end of a stream.
type pipe struct {
	from, to string
	links    *Links
	route    func() (delay time.Duration, arrives bool)
	in, out  *half
	once     sync.Once
	done     chan struct{} // closed by Close

	mu       sync.Mutex
	deadline time.Time // for reading; writes never wait
	moved    chan struct{}
	sentAt   time.Time // when the last byte that was written leaves this end
}

var errUnreachable = errors.New("fakenet: no route")

// dial opens a stream, and gives its other end to the transport at an address.
func (n *network[T]) dial(from T, to string, timeout time.Duration) (net.Conn, error) {
	peer, delay := n.route(from, to, false)
	var none T
	if peer != none {
		if back, _ := n.route(peer, from.end().address, false); back != from {
			peer = none
		}
	}
	if peer == none || delay > timeout {
		time.Sleep(timeout)
		return nil, errUnreachable
	}
	time.Sleep(delay)
	x, y := newHalf(), newHalf()
	select {
	case peer.end().streams <- n.newPipe(peer, from, y, x):
		return n.newPipe(from, peer, x, y), nil
	default:
		return nil, errUnreachable
	}
}

func (n *network[T]) newPipe(from, to T, in, out *half) *pipe {
	route := func() (time.Duration, bool) {
		receiver, delay := n.route(from, to.end().address, false)
		return delay, receiver == to
	}
	return &pipe{
		from: from.end().address, to: to.end().address, links: n.Links, route: route,
		in: in, out: out, done: make(chan struct{}), moved: make(chan struct{}),
	}
}

func (p *pipe) linked() bool { return p.links.Linked(p.from, p.to) }

func (p *pipe) Read(b []byte) (int, error) {
	for {
		p.mu.Lock()
		deadline, moved := p.deadline, p.moved
		p.mu.Unlock()
		now := time.Now()
		if !deadline.IsZero() && !now.Before(deadline) {
			return 0, os.ErrDeadlineExceeded
		}
		select {
		case <-p.done:
			return 0, net.ErrClosed
		default:
		}
		n, changed, wait, err := p.in.take(b, now, p.linked)
		if changed == nil {
			return n, err
		}
		if !deadline.IsZero() && (wait == 0 || deadline.Sub(now) < wait) {
			wait = deadline.Sub(now)
		}
		var timer *time.Timer
		var expired <-chan time.Time
		if wait > 0 {
			timer = time.NewTimer(wait)
			expired = timer.C
		}
		select {
		case <-changed:
		case <-moved:
		case <-expired:
		case <-p.done:
		}
		if timer != nil {
			timer.Stop()
		}
	}
}

func (p *pipe) Write(b []byte) (int, error) {
	select {
	case <-p.done:
		return 0, net.ErrClosed
	default:
	}
	delay, arrives := p.route()
	p.mu.Lock()
	defer p.mu.Unlock()
	if now := time.Now(); p.sentAt.Before(now) {
		p.sentAt = now
	}
	for segment := range slices.Chunk(b, segmentBytes) {
		takes := p.links.sendingTime(len(segment))
		p.sentAt = p.sentAt.Add(takes)
		p.out.write(chunk{at: p.sentAt.Add(delay), data: slices.Clone(segment), queued: takes > 0}, arrives)
	}
	return len(b), nil
}

func (p *pipe) Close() error {
	p.once.Do(func() {
		close(p.done)
		_, arrives := p.route()
		p.out.close(arrives)
	})
	return nil
}

func (p *pipe) LocalAddr() net.Addr  { return addr(p.from) }
func (p *pipe) RemoteAddr() net.Addr { return addr(p.to) }

func (p *pipe) SetDeadline(t time.Time) error { return p.SetReadDeadline(t) }

func (p *pipe) SetReadDeadline(t time.Time) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.deadline = t
	close(p.moved)
	p.moved = make(chan struct{})
	return nil
}

func (p *pipe) SetWriteDeadline(time.Time) error { return nil }
