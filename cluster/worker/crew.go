package worker

import (
	"context"
	"io"
	"sync"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
)

const (
	// callTimeout is how long a conductor tries to reach a helper.
	callTimeout = 2 * time.Second
	// grantWait is how long a call waits for the helper's grant, which left the leader with the conductor's.
	grantWait = time.Second
)

// call begins to link a part with the others of its crew. What it returns waits for the links, which
// end with the part; those that could not be had are nil.
func (w *Worker) call(p *part) func() (links []Link, unreached []uint32, err error) {
	if p.Helps() {
		late := time.After(workerstate.ConductorWait)
		return func() ([]Link, []uint32, error) {
			select {
			case l := <-p.conductor:
				return []Link{l}, nil, nil
			case <-late:
			case <-p.ctx.Done():
			}
			if len(p.conductor) > 0 { // while the inputs took their time
				return []Link{<-p.conductor}, nil, nil
			}
			return nil, nil, &device.Error{Outcome: device.Orphaned, Code: fault.CodeNoLease, Reason: "the coordinator did not connect"}
		}
	}
	count := max(len(p.Crew.GetSeats())-1, 0)
	links, errs := make([]Link, count), make([]error, count)
	var calls sync.WaitGroup
	for i := range count {
		calls.Go(func() { links[i], errs[i] = w.dial(p, p.Crew.Seats[1+i]) })
	}
	return func() (_ []Link, unreached []uint32, _ error) {
		calls.Wait()
		for i, err := range errs {
			if err != nil && !fault.Is(err, fault.CodeNoLease) {
				w.cfg.Log.Warn("a helper cannot be reached", "device", p.Crew.Seats[1+i].Device, "error", err)
				unreached = append(unreached, uint32(1+i))
			}
		}
		return links, unreached, nil
	}
}

func (w *Worker) dial(p *part, to *internalv1.Seat) (Link, error) {
	ctx, cancel := context.WithTimeout(p.ctx, callTimeout)
	defer cancel()
	l, err := w.cfg.Peers.Conduct(ctx, to)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(p.ctx, l.Close)
	defer context.AfterFunc(ctx, l.Close)()
	_ = l.Send(&internalv1.Piece{Seat: to.Fence}) // Receive says why not
	if _, err := l.Receive(); err != nil {
		return nil, err
	}
	return meteredLink{p.meter.wrap(l, w.cfg.Now), l}, nil
}

// CutOf is how a group's devices are to divide its proof. c may be nil.
func CutOf(c *internalv1.Crew) device.Cut {
	cut := device.Cut{LogShards: uint8(c.GetLogShards()), Accelerated: c.GetAccelerated()}
	if c.GetSeat() == 0 && !c.GetResumes() {
		for _, s := range c.GetSeats() {
			cut.Shares = append(cut.Shares, uint8(s.Shards))
		}
	}
	return cut
}

// roleOf is what a device is told of its crew. A conductor without any helper, and with nothing to go on
// from, is faster with the whole proof.
func roleOf(c *internalv1.Crew, links []Link) (device.Role, []Link) {
	role, alone := device.Conducts, true
	for i, l := range links {
		if l == nil {
			links[i] = nowhere{}
		} else {
			alone = false
		}
	}
	if c.GetSeat() > 0 {
		role = device.Helps
	}
	if c.GetResumes() {
		return role | device.Resumes, links
	} else if alone {
		return device.Whole, nil
	}
	return role, links
}

// nowhere keeps the number of a seat that stays empty.
type nowhere struct{}

func (nowhere) Send(*internalv1.Piece) error        { return io.ErrClosedPipe }
func (nowhere) Receive() (*internalv1.Piece, error) { return nil, io.EOF }
func (nowhere) Close()                              {}

// Help serves a node whose certificate names it, if a grant of this worker names it as the conductor, or
// as a later seat that asks for cargo.
// It sends nothing after it has returned; a Receive that waits must fail then.
func (w *Worker) Help(ctx context.Context, caller [32]byte, stream Pieces) error {
	first, err := stream.Receive()
	if err != nil {
		return err
	}
	p, err := w.seat(ctx, caller, first)
	if err != nil {
		return err
	}
	if first.Cargo != internalv1.Cargo_CARGO_UNSPECIFIED {
		return w.passOn(ctx, p, first, stream)
	}
	l := &served{Pieces: stream, out: make(chan *internalv1.Piece)}
	l.ctx, l.cancel = context.WithCancel(p.ctx)
	defer l.cancel()
	p.conductor <- l
	for m := new(internalv1.Piece); ; {
		if err := stream.Send(m); err != nil {
			return err
		}
		select {
		case m = <-l.out:
		case <-l.ctx.Done():
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// seat waits for the part that the first piece of a stream asks for.
func (w *Worker) seat(ctx context.Context, caller [32]byte, first *internalv1.Piece) (*part, error) {
	f, find := workerstate.FenceOf(first.Seat), w.books.Seat
	pulls := first.Cargo != internalv1.Cargo_CARGO_UNSPECIFIED
	if pulls {
		find = w.books.Source
	}
	ctx, cancel := context.WithTimeout(ctx, grantWait)
	defer cancel()
	for {
		w.mu.Lock()
		p, changed := w.parts[find(caller, f)], w.changed
		free := p != nil && (pulls || !p.called)
		if free && !pulls {
			p.called = true
		}
		w.mu.Unlock()
		if free {
			return p, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, fault.New(fault.CodeNoLease, "this worker has no part with fence %s in a proof that the caller coordinates or helps with", f)
		}
	}
}

// served is a helper's end of a link.
type served struct {
	Pieces
	out    chan *internalv1.Piece
	ctx    context.Context
	cancel context.CancelFunc
}

func (l *served) Close() { l.cancel() }

func (l *served) Send(m *internalv1.Piece) error {
	select {
	case l.out <- m:
		return nil
	case <-l.ctx.Done():
		return io.ErrClosedPipe
	}
}
