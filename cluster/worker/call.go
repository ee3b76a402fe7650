package worker

import (
	"context"
	"errors"
	"io"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/stretch"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
)

// A coordinator calls all its helpers at once, and waits only briefly for their answers. It then begins the proof, and
// treats a helper that has not answered like any slow helper: the others take its shards, until it answers or the call fails.

// helperCall is a coordinator's call to one helper. It is also a Link, whose methods wait for the helper's answer.
type helperCall struct {
	began  time.Time
	hangUp context.CancelFunc
	ended  chan struct{} // closed when link is set

	link    Link // nowhere if the call has failed
	waiting bool // guarded by Worker.mu; the helper's worker has not answered, and its seat has not left
}

func (c *helperCall) Send(m *internalv1.Piece) error {
	<-c.ended
	return c.link.Send(m)
}

func (c *helperCall) Receive() (*internalv1.Piece, error) {
	<-c.ended
	return c.link.Receive()
}

func (c *helperCall) Close() { c.hangUp() }

// current returns the link of a call that has succeeded, nil for a call that has failed, and otherwise the call itself.
func (c *helperCall) current() Link {
	select {
	case <-c.ended:
		if c.link == (nowhere{}) {
			return nil
		}
		return c.link
	default:
		return c
	}
}

// nowhere keeps the number of a seat that stays empty.
type nowhere struct{}

func (nowhere) Send(*internalv1.Piece) error        { return io.ErrClosedPipe }
func (nowhere) Receive() (*internalv1.Piece, error) { return nil, io.EOF }
func (nowhere) Close()                              {}

// calls waits for the links of a part, which end with the part. Those that could not be had are nil.
type calls func() ([]Link, error)

// call begins to link a part with the others of its group. The books are locked.
func (w *Worker) call(p *part) calls {
	if p.IsHelper() {
		late := time.After(p.peerTimeout + stretch.Timeout(workerstate.GrantSkew))
		return func() ([]Link, error) { return p.awaitCoordinator(late) }
	}
	for rank, participant := range p.Group.GetSeats() {
		p.calls = append(p.calls, w.callHelper(p, rank, participant))
	}
	first := p.calls[:len(initialParticipants(p.Group))]
	limited, cancel := context.WithTimeout(p.ctx, stretch.Timeout(workerstate.AnswerTimeout))
	return func() (links []Link, _ error) {
		defer cancel()
		for _, c := range first {
			select {
			case <-c.ended:
			case <-limited.Done():
			}
		}
		for _, c := range first[min(len(first), 1):] {
			links = append(links, c.current())
		}
		return links, nil
	}
}

// awaitCoordinator returns a helper's link to its coordinator.
func (p *part) awaitCoordinator(late <-chan time.Time) ([]Link, error) {
	select {
	case l := <-p.coordinator:
		return []Link{l}, nil
	case <-late:
	case <-p.ctx.Done():
	}
	if len(p.coordinator) > 0 { // while the inputs took their time
		return []Link{<-p.coordinator}, nil
	}
	return nil, &device.Error{Outcome: device.Orphaned, Code: fault.CodeNoLease, Reason: "the coordinator did not connect"}
}

// callHelper begins to call a seat. The call to the coordinator's own seat, or to a seat that has left, fails at once.
func (w *Worker) callHelper(p *part, rank int, to *internalv1.Seat) *helperCall {
	ctx, cancel := context.WithCancel(p.ctx)
	c := &helperCall{began: w.cfg.Now(), hangUp: cancel, ended: make(chan struct{}), link: nowhere{}, waiting: rank > 0 && !to.Left}
	if !c.waiting {
		close(c.ended)
		return c
	}
	w.tasks.Go(func() {
		defer close(c.ended)
		answered := func() { w.update(func() { c.waiting = false }) }
		l, _, err := w.connect(ctx, p, to, &internalv1.Piece{Seat: to.Fence}, answered)
		switch {
		case err == nil:
			c.link = meteredLink{p.meter.wrap(l, w.cfg.Now), l}
			answered()
		case errors.Is(err, errUnreachable):
			w.update(func() { w.noteUnreached(p, rank, err) })
		}
	})
	return c
}

// noteUnreached tells the leader that a helper's worker does not answer. The books are locked.
func (w *Worker) noteUnreached(p *part, rank int, err error) {
	p.calls[rank].waiting = false
	w.cfg.Log.Warn("a helper cannot be reached", "device", p.Participants()[rank].Device, "error", err)
	w.state.MarkUnreached(p.Part, uint32(rank))
}

// endCalls is for a coordinator whose part has ended. A proof that is shorter than the peer timeout would otherwise never
// report a helper that cannot be reached. The books are locked.
func (w *Worker) endCalls(p *part) {
	for rank, c := range p.calls {
		if c.waiting && w.cfg.Now().Sub(c.began) >= stretch.Timeout(workerstate.AnswerTimeout) {
			w.noteUnreached(p, rank, errors.New("it has not answered before the end of the proof"))
		}
	}
}

// regroup calls the new seats of a coordinator's group, and ends the links to the seats that have left. The books are locked.
func (w *Worker) regroup(p *part) {
	participants := p.Participants()
	for rank, participant := range participants {
		if rank == len(p.calls) {
			c := w.callHelper(p, rank, participant)
			p.calls = append(p.calls, c)
			w.tasks.Go(func() { p.admit(c, participants, rank) })
		}
		if c := p.calls[rank]; participant.Left {
			c.waiting = false
			c.hangUp()
		}
	}
}

// admit gives the device the link to a helper that has joined, once that helper has answered.
func (p *part) admit(c *helperCall, participants []*internalv1.Seat, rank int) {
	<-c.ended
	if l := c.current(); l != nil {
		p.joins <- Joiner{Link: l, Rank: uint8(rank), Shares: sharesOf(participants)} // There is room for every position.
	}
}
