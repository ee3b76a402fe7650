package worker

import (
	"context"
	"io"
	"sync"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/stretch"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
)

const (
	// callTimeout is how long a conductor tries to reach a helper.
	callTimeout = 2 * time.Second
	// grantWait is how long a call waits for the helper's grant, which left the leader with the conductor's.
	grantWait = time.Second
)

// calls waits for the links of a part, which end with the part. Those that could not be had are nil.
type calls func() (links []Link, unreached []uint32, err error)

// call begins to link a part with the others of its group. The books are locked.
func (w *Worker) call(p *part) calls {
	if p.Helps() {
		late := time.After(stretch.Timeout(workerstate.ConductorWait))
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
	count := max(len(firstSeats(p.Crew))-1, 0)
	links, failed := make([]Link, count), make([]bool, count)
	var dialling sync.WaitGroup
	for position, seat := range p.Crew.GetSeats() {
		if ctx := p.nextLink(); position > 0 && !seat.Left {
			dialling.Go(func() { links[position-1], failed[position-1] = w.dial(ctx, p, seat) })
		}
	}
	return func() (_ []Link, unreached []uint32, _ error) {
		dialling.Wait()
		for i := range failed {
			if failed[i] {
				unreached = append(unreached, uint32(1+i))
			}
		}
		return links, unreached, nil
	}
}

// firstSeats returns the seats of a new group, without those at the end that only name the workers of an earlier group.
func firstSeats(c *internalv1.Crew) []*internalv1.Seat {
	seats := c.GetSeats()
	for len(seats) > 1 && seats[len(seats)-1].Left {
		seats = seats[:len(seats)-1]
	}
	return seats
}

// nextLink returns the context of the link to the coordinator's next seat. The books are locked.
func (p *part) nextLink() context.Context {
	ctx, cancel := context.WithCancel(p.ctx)
	p.hangUp = append(p.hangUp, cancel)
	return ctx
}

// regroup calls the new seats of a coordinator's group, and ends the links to the seats that have left. The books are locked.
func (w *Worker) regroup(p *part) {
	seats := p.Seats()
	for position, seat := range seats {
		if position == len(p.hangUp) {
			if ctx := p.nextLink(); !seat.Left {
				w.tasks.Go(func() { w.admit(ctx, p, seats, position) })
			}
		}
		if seat.Left {
			p.hangUp[position]()
		}
	}
}

// admit calls a helper that has joined, and gives its link to the device.
func (w *Worker) admit(ctx context.Context, p *part, seats []*internalv1.Seat, position int) {
	switch l, unreached := w.dial(ctx, p, seats[position]); {
	case l != nil:
		p.joins <- Joiner{Link: l, Position: uint8(position), Shares: sharesOf(seats)} // There is room for every position.
	case unreached:
		w.update(func() { w.books.Unreached(p.Part, uint32(position)) })
	}
}

// dial returns a link to a helper that lasts as long as ctx, or nil. unreached says that the helper's worker has not answered at all.
func (w *Worker) dial(ctx context.Context, p *part, to *internalv1.Seat) (_ Link, unreached bool) {
	calling, cancel := context.WithTimeout(ctx, stretch.Timeout(callTimeout))
	defer cancel()
	l, err := w.cfg.Peers.Conduct(calling, to)
	if err == nil {
		context.AfterFunc(ctx, l.Close)
		defer context.AfterFunc(calling, l.Close)()
		_ = l.Send(&internalv1.Piece{Seat: to.Fence}) // Receive says why not
		_, err = l.Receive()
	}
	if err == nil {
		return meteredLink{p.meter.wrap(l, w.cfg.Now), l}, false
	}
	if unreached = ctx.Err() == nil && !fault.Is(err, fault.CodeNoLease); unreached {
		w.cfg.Log.Warn("a helper cannot be reached", "device", to.Device, "error", err)
	}
	return nil, unreached
}

func sharesOf(seats []*internalv1.Seat) (shares []uint8) {
	for _, s := range seats {
		shares = append(shares, uint8(s.Shards))
	}
	return shares
}

// CutOf is how a group's devices are to divide its proof. c may be nil.
func CutOf(c *internalv1.Crew) device.Cut {
	cut := device.Cut{LogShards: uint8(c.GetLogShards()), Accelerated: c.GetAccelerated()}
	if c.GetSeat() == 0 && (!c.GetResumes() || c.GetOpen()) {
		cut.Shares = sharesOf(firstSeats(c))
	}
	return cut
}

// roleOf is what a device is told of its crew. A conductor without any helper, and with nothing to go on
// from, is faster with the whole proof, unless helpers may still join it.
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
	} else if c.GetOpen() {
		role, alone = role|device.Open, false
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
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(grantWait))
	defer cancel()
	var p *part
	claimed := w.await(ctx, func() bool {
		p = w.parts[find(caller, f)]
		free := p != nil && (pulls || !p.called)
		if free && !pulls {
			p.called = true
		}
		return free
	})
	if !claimed {
		return nil, fault.New(fault.CodeNoLease, "this worker has no part with fence %s in a proof that the caller coordinates or helps with", f)
	}
	return p, nil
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
