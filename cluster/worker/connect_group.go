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

// helperDial is a coordinator's call to one helper. It is also a Link, whose methods wait for the helper's answer.
type helperDial struct {
	startedAt time.Time
	cancel    context.CancelFunc
	done      chan struct{} // closed when link is set

	link       Link // nowhere if the call has failed
	unanswered bool // guarded by Worker.mu; the helper's worker has not answered, and its seat has not left
}

func (c *helperDial) Send(m *internalv1.Piece) error {
	<-c.done
	return c.link.Send(m)
}

func (c *helperDial) Receive() (*internalv1.Piece, error) {
	<-c.done
	return c.link.Receive()
}

func (c *helperDial) Close() { c.cancel() }

// currentLink returns the link of a call that has succeeded, nil for a call that has failed, and otherwise the call itself.
func (c *helperDial) currentLink() Link {
	select {
	case <-c.done:
		if c.link == (closedLink{}) {
			return nil
		}
		return c.link
	default:
		return c
	}
}

// closedLink keeps the number of a seat that stays empty.
type closedLink struct{}

func (closedLink) Send(*internalv1.Piece) error        { return io.ErrClosedPipe }
func (closedLink) Receive() (*internalv1.Piece, error) { return nil, io.EOF }
func (closedLink) Close()                              {}

// awaitLinksFunc waits for the links of a part, which end with the part. Those that could not be had are nil.
type awaitLinksFunc func() ([]Link, error)

// connectGroup begins to link a part with the others of its group. The books are locked.
func (w *Worker) connectGroup(p *part) awaitLinksFunc {
	if p.IsHelper() {
		timeout := time.After(p.peerTimeout + stretch.Timeout(workerstate.GrantSkew))
		return func() ([]Link, error) { return p.awaitCoordinator(timeout) }
	}
	for rank, participant := range p.Group.GetSeats() {
		p.dials = append(p.dials, w.dialHelper(p, rank, participant))
	}
	initial := p.dials[:len(initialParticipants(p.Group))]
	answerCtx, cancel := context.WithTimeout(p.ctx, stretch.Timeout(workerstate.AnswerTimeout))
	return func() (links []Link, _ error) {
		defer cancel()
		for _, c := range initial {
			select {
			case <-c.done:
			case <-answerCtx.Done():
			}
		}
		for _, c := range initial[min(len(initial), 1):] {
			links = append(links, c.currentLink())
		}
		return links, nil
	}
}

// awaitCoordinator returns a helper's link to its coordinator.
func (p *part) awaitCoordinator(timeout <-chan time.Time) ([]Link, error) {
	select {
	case l := <-p.coordinatorLink:
		return []Link{l}, nil
	case <-timeout:
	case <-p.ctx.Done():
	}
	if len(p.coordinatorLink) > 0 { // while the inputs took their time
		return []Link{<-p.coordinatorLink}, nil
	}
	return nil, &device.Error{Outcome: device.Orphaned, Code: fault.CodeNoLease, Reason: "the coordinator did not connect"}
}

// dialHelper begins to call a seat. The call to the coordinator's own seat, or to a seat that has left, fails at once.
func (w *Worker) dialHelper(p *part, rank int, to *internalv1.Seat) *helperDial {
	ctx, cancel := context.WithCancel(p.ctx)
	c := &helperDial{startedAt: w.cfg.Now(), cancel: cancel, done: make(chan struct{}), link: closedLink{}, unanswered: rank > 0 && !to.Left}
	if !c.unanswered {
		close(c.done)
		return c
	}
	w.goroutines.Go(func() {
		defer close(c.done)
		answered := func() { w.update(func() { c.unanswered = false }) }
		l, _, err := w.connect(ctx, p, to, &internalv1.Piece{Seat: to.Fence}, answered)
		switch {
		case err == nil:
			c.link = meteredLink{p.meter.wrap(l, w.cfg.Now), l}
			answered()
		case errors.Is(err, errUnreachable):
			w.update(func() { w.reportUnreached(p, rank, err) })
		}
	})
	return c
}

// reportUnreached tells the leader that a helper's worker does not answer. The books are locked.
func (w *Worker) reportUnreached(p *part, rank int, err error) {
	p.dials[rank].unanswered = false
	w.cfg.Log.Warn("a helper cannot be reached", "device", p.Participants()[rank].Device, "error", err)
	w.state.MarkUnreached(p.Part, uint32(rank))
}

// reportUnansweredDials is for a coordinator whose part has ended. A proof that is shorter than the peer timeout would otherwise never
// report a helper that cannot be reached. The books are locked.
func (w *Worker) reportUnansweredDials(p *part) {
	for rank, c := range p.dials {
		if c.unanswered && w.cfg.Now().Sub(c.startedAt) >= stretch.Timeout(workerstate.AnswerTimeout) {
			w.reportUnreached(p, rank, errors.New("it has not answered before the end of the proof"))
		}
	}
}

// regroup calls the new seats of a coordinator's group, and ends the links to the seats that have left. The books are locked.
func (w *Worker) regroup(p *part) {
	participants := p.Participants()
	for rank, participant := range participants {
		if rank == len(p.dials) {
			c := w.dialHelper(p, rank, participant)
			p.dials = append(p.dials, c)
			w.goroutines.Go(func() { p.addJoiner(c, participants, rank) })
		}
		if c := p.dials[rank]; participant.Left {
			c.unanswered = false
			c.cancel()
		}
	}
}

// addJoiner gives the device the link to a helper that has joined, once that helper has answered.
func (p *part) addJoiner(c *helperDial, participants []*internalv1.Seat, rank int) {
	<-c.done
	if l := c.currentLink(); l != nil {
		p.joins <- Joiner{Link: l, Rank: uint8(rank), Shares: sharesOf(participants)} // There is room for every position.
	}
}
