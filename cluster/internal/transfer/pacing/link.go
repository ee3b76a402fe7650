package pacing

import (
	"io"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
)

const (
	// queuedMax messages may wait behind a large one before Send blocks.
	queuedMax = 256
	// piecesPerLease sets the window's target: a heartbeat waits for one piece at most.
	piecesPerLease = 10
)

// Stream is one end of a session. One goroutine sends, and one receives.
type Stream[Out, In any] interface {
	Send(Out) error
	Receive() (In, error)
}

type message interface {
	proto.Message
	GetFragment() *internalv1.Fragment
	GetFragmentAck() *internalv1.FragmentAck
}

// link is what both ends have in common.
type link[Out, In message] struct {
	stream   Stream[Out, In]
	now      func() time.Time
	bytesMax int // of a message that arrives in fragments
	fragment func(*internalv1.Fragment) Out
	ack      Out
	empty    func() In
	// admit, if set, is called after the first of several fragments, with the size of their message. The other end sends
	// no further fragment until proceed is called, but its heartbeats continue.
	admit func(bytes int, proceed func())
	// awaitsAdmission is true from a call of admit to that of its proceed.
	awaitsAdmission atomic.Bool

	sending sync.Mutex // held during stream.Send

	mu      sync.Mutex
	window  Window // guarded by mu
	pending int    // guarded by mu; messages that are queued or in transit

	queue   chan queued[Out]
	acked   chan struct{} // the other end has our fragment
	owed    chan struct{} // the other end waits for our acknowledgement
	quit    chan struct{}
	closing sync.Once
	stopped chan struct{} // closed when pump has ended
	err     error         // why it has; read after stopped is closed
}

type queued[Out any] struct {
	message   Out
	delivered func()
}

func (l *link[Out, In]) start() {
	l.queue = make(chan queued[Out], queuedMax)
	l.acked, l.owed = make(chan struct{}, 1), make(chan struct{}, 1)
	l.quit, l.stopped = make(chan struct{}), make(chan struct{})
	go func() {
		defer close(l.stopped)
		l.err = l.pump()
	}()
}

// setLease adapts the time of a fragment to the session's lease period.
func (l *link[Out, In]) setLease(w *internalv1.Welcome) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.window.Target = time.Duration(w.LeaseMs) * time.Millisecond / piecesPerLease
}

func (l *link[Out, In]) close() {
	l.closing.Do(func() { close(l.quit) })
	<-l.stopped
}

// sendNow sends a message whole, ahead of the queue.
func (l *link[Out, In]) sendNow(m Out) error {
	l.sending.Lock()
	defer l.sending.Unlock()
	return l.stream.Send(m)
}

// sendInOrder sends a message after all earlier ones. If the message has to be queued, delay is
// called first, and the function that it returns is called when the message has been delivered.
func (l *link[Out, In]) sendInOrder(m Out, delay func() (delivered func())) error {
	l.mu.Lock()
	whole := l.pending == 0 && proto.Size(m) <= l.window.Size(l.now())
	if !whole {
		l.pending++
	}
	l.mu.Unlock()
	if whole {
		return l.sendNow(m)
	}
	select {
	case l.queue <- queued[Out]{m, delay()}:
		return nil
	case <-l.stopped:
		return l.err
	}
}

// pump sends queued messages and acknowledgements.
func (l *link[Out, In]) pump() error {
	for {
		q, err := await(l, l.queue)
		if err == nil {
			err = l.transmit(q.message)
		}
		if err != nil {
			return err
		}
		q.delivered()
		l.mu.Lock()
		l.pending--
		l.mu.Unlock()
	}
}

// await waits for a value, and meanwhile acknowledges the other end's fragments.
func await[Out, In message, T any](l *link[Out, In], c <-chan T) (v T, err error) {
	for err == nil {
		select {
		case v = <-c:
			return v, nil
		case <-l.owed:
			err = l.sendNow(l.ack)
		case <-l.quit:
			err = io.EOF
		}
	}
	return v, err
}

// transmit sends a message in fragments, and returns when the last one is acknowledged.
func (l *link[Out, In]) transmit(m Out) error {
	rest, err := proto.Marshal(m)
	if err != nil {
		return err
	}
	defer clear(rest) // it may hold a witness
	for len(rest) > 0 {
		sent := l.now()
		l.mu.Lock()
		size := min(len(rest), l.window.Size(sent))
		l.mu.Unlock()
		if err := l.sendNow(l.fragment(&internalv1.Fragment{Data: rest[:size], Remaining: uint64(len(rest) - size)})); err != nil {
			return err
		}
		if _, err := await(l, l.acked); err != nil {
			return err
		}
		l.mu.Lock()
		l.window.Delivered(size, sent, l.now())
		l.mu.Unlock()
		rest = rest[size:]
	}
	return nil
}

// receive returns the next whole message. partial belongs to the goroutine that receives.
func (l *link[Out, In]) receive(partial *assembly) (none In, _ error) {
	for {
		m, err := l.stream.Receive()
		if err != nil {
			partial.reset()
			return none, err
		}
		if m.GetFragmentAck() != nil {
			signal(l.acked)
			continue
		}
		if m.GetFragment() == nil {
			return m, nil
		}
		whole, err := l.assemble(partial, m.GetFragment())
		if err != nil {
			partial.reset()
			return none, err
		}
		if whole {
			m = l.empty()
			err := proto.Unmarshal(partial.bytes, m)
			if partial.reset(); err != nil {
				return none, fault.New(fault.CodeField, "fragment: %w", err)
			}
			return m, nil
		}
	}
}

// assemble adds a fragment to its message, and has it acknowledged as soon as the next fragment may come.
func (l *link[Out, In]) assemble(partial *assembly, f *internalv1.Fragment) (whole bool, err error) {
	if l.awaitsAdmission.Load() {
		return false, fault.New(fault.CodeField, "fragment: the previous fragment has not been acknowledged")
	}
	first := partial.size == 0
	whole, err = partial.add(f, l.bytesMax)
	if err != nil {
		return false, err
	}
	if whole || !first || l.admit == nil {
		signal(l.owed)
		return whole, nil
	}
	l.awaitsAdmission.Store(true)
	l.admit(partial.size, func() {
		l.awaitsAdmission.Store(false)
		signal(l.owed)
	})
	return false, nil
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// assembly collects the fragments of one message. It allocates the whole message only for the second fragment.
type assembly struct {
	bytes []byte
	size  int // of the whole message; 0 between messages
}

func (a *assembly) add(f *internalv1.Fragment, bytesMax int) (whole bool, err error) {
	defer clear(f.Data)
	if f.Remaining > uint64(bytesMax) || len(f.Data) > bytesMax-int(f.Remaining) {
		return false, fault.New(fault.CodeTooBig, "fragment: the message has more than %d bytes", bytesMax)
	}
	size := len(f.Data) + int(f.Remaining)
	if a.size == 0 {
		a.size = size
	} else if cap(a.bytes) < a.size {
		first := a.bytes
		a.bytes = append(make([]byte, 0, a.size), first...)
		clear(first)
	}
	if missing := a.size - len(a.bytes); len(f.Data) == 0 || size != missing {
		return false, fault.New(fault.CodeField, "fragment: has %d bytes and announces %d more, but the message needs %d", len(f.Data), f.Remaining, missing)
	}
	a.bytes = append(a.bytes, f.Data...)
	return f.Remaining == 0, nil
}

func (a *assembly) reset() {
	clear(a.bytes)
	*a = assembly{}
}
