package worker

import (
	"context"
	"errors"
	"io"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
)

// The devices that compute a split proof form a group, and are numbered by rank. Rank 0 is the coordinator, which needs
// a link to each of the others, the helpers. This file makes those links. A part is one device's work on the job, and a
// Seat is the leader's description of one participant.
//
// One unreachable helper must not hold up the proof. The coordinator therefore dials all helpers at once, and waits for
// at most AnswerTimeout. The proof then begins with these links (see currentLink):
//
//	the dial       the link                    the effect
//	has succeeded  the connection              the helper takes part
//	has failed     nil                         the proof runs without the helper
//	is pending     the helperDial, blocking    the helper seems slow, so the others take its shards meanwhile
//
// The leader may add or remove helpers during the proof, which regroup handles.

// helperDial is a coordinator's attempt to connect to one helper. It is also a Link, whose Send and Receive block until
// the attempt has ended.
type helperDial struct {
	startedAt time.Time
	cancel    context.CancelFunc
	done      chan struct{} // closed when the attempt has ended; link may be read only afterwards

	link       Link // closedLink if the attempt has failed
	unanswered bool // guarded by Worker.mu; the helper has not answered, left or been reported as unreached
}

func (dial *helperDial) Send(m *internalv1.Piece) error {
	<-dial.done
	return dial.link.Send(m)
}

func (dial *helperDial) Receive(buffer []byte) (*internalv1.Piece, error) {
	<-dial.done
	return dial.link.Receive(buffer)
}

// Close cancels the attempt, or closes the link that it has made.
func (dial *helperDial) Close() { dial.cancel() }

// currentLink returns the link if the dial has succeeded, nil if it has failed, and the dial itself while it is
// pending.
func (dial *helperDial) currentLink() Link {
	select {
	case <-dial.done:
		if dial.link == (closedLink{}) {
			return nil
		}
		return dial.link
	default:
		return dial
	}
}

// closedLink is the placeholder for a helper without a connection, so that the other links keep their indices.
type closedLink struct{}

func (closedLink) Send(*internalv1.Piece) error              { return io.ErrClosedPipe }
func (closedLink) Receive([]byte) (*internalv1.Piece, error) { return nil, io.EOF }
func (closedLink) Close()                                    {}

// awaitLinksFunc waits for a part's links, which are closed when the part ends. A helper gets one link, to its
// coordinator. A coordinator gets an entry for each initial helper, in the order of their ranks.
type awaitLinksFunc func() ([]Link, error)

// connectGroup starts to connect a part to its group in the background, and returns the function that waits for the
// links. A coordinator dials its helpers, whereas a helper only waits to be dialled. A part without a group gets no
// links. The caller must hold w.mu.
func (w *Worker) connectGroup(p *part) awaitLinksFunc {
	if p.IsHelper() {
		timeout := time.After(p.peerTimeout + stretch.Timeout(workerstate.GrantSkew))
		return func() ([]Link, error) { return p.awaitCoordinator(timeout) }
	}
	for rank, participant := range p.Group.GetSeats() {
		p.dials = append(p.dials, w.dialHelper(p, rank, participant))
	}
	// After a takeover, the list ends with the earlier group's workers, which are marked as Left. They get no link.
	initial := p.dials[:len(initialParticipants(p.Group))]
	answerCtx, cancel := context.WithTimeout(p.ctx, stretch.Timeout(workerstate.AnswerTimeout))
	return func() (links []Link, _ error) {
		defer cancel()
		for _, dial := range initial {
			select {
			case <-dial.done:
			case <-answerCtx.Done():
			}
		}
		// Skip rank 0, the coordinator itself. The list is empty if the part has no group.
		for _, dial := range initial[min(len(initial), 1):] {
			links = append(links, dial.currentLink())
		}
		return links, nil
	}
}

// awaitCoordinator waits until ServePeer delivers a helper's link to its coordinator.
func (p *part) awaitCoordinator(timeout <-chan time.Time) ([]Link, error) {
	select {
	case l := <-p.coordinatorLink:
		return []Link{l}, nil
	case <-timeout:
	case <-p.ctx.Done():
	}
	// If fetching the inputs outlasted the timeout, the select may have chosen the timeout although the link was ready.
	if len(p.coordinatorLink) > 0 {
		return []Link{<-p.coordinatorLink}, nil
	}
	return nil, &device.Error{Outcome: device.Orphaned, Code: fault.CodeNoLease, Reason: "the coordinator did not connect"}
}

// dialHelper starts to dial a participant. The dial for the coordinator's own rank, or for a participant that has left,
// fails at once.
func (w *Worker) dialHelper(p *part, rank int, to *internalv1.Seat) *helperDial {
	ctx, cancel := context.WithCancel(p.ctx)
	dial := &helperDial{startedAt: w.cfg.Now(), cancel: cancel, done: make(chan struct{}), link: closedLink{}, unanswered: rank > 0 && !to.Left}
	if !dial.unanswered {
		close(dial.done)
		return dial
	}
	w.goroutines.Go(func() {
		defer close(dial.done)
		// connect also calls answered if the helper replies that it has no grant for the job yet, which shows that its
		// worker can be reached.
		answered := func() { w.update(func() { dial.unanswered = false }) }
		l, _, err := w.connect(ctx, p, to, &internalv1.Piece{Seat: to.Fence}, answered)
		switch {
		case err == nil:
			dial.link = meteredLink{p.meter.wrap(l, w.cfg.Now), l}
			answered()
		case errors.Is(err, errUnreachable):
			w.update(func() { w.reportUnreached(p, rank, err) })
		}
	})
	return dial
}

// reportUnreached reports to the leader that a helper's worker does not answer. The caller must hold w.mu.
func (w *Worker) reportUnreached(p *part, rank int, err error) {
	p.dials[rank].unanswered = false
	w.cfg.Log.Warn("a helper cannot be reached", "device", p.Participants()[rank].Device, "error", err)
	w.state.MarkUnreached(p.Part, uint32(rank))
}

// reportUnansweredDials reports the helpers that have not answered within AnswerTimeout, when a coordinator's run has
// ended. A proof that is shorter than the peer timeout would otherwise never report a helper that cannot be reached.
// The caller must hold w.mu.
func (w *Worker) reportUnansweredDials(p *part) {
	for rank, dial := range p.dials {
		if dial.unanswered && w.cfg.Now().Sub(dial.startedAt) >= stretch.Timeout(workerstate.AnswerTimeout) {
			w.reportUnreached(p, rank, errors.New("it has not answered before the end of the proof"))
		}
	}
}

// regroup dials the new participants of a coordinator's group, and closes the links to those that have left. The caller
// must hold w.mu.
func (w *Worker) regroup(p *part) {
	participants := p.Participants()
	for rank, participant := range participants {
		if rank == len(p.dials) { // Ranks are never reused, so this participant is new.
			dial := w.dialHelper(p, rank, participant)
			p.dials = append(p.dials, dial)
			w.goroutines.Go(func() { p.addJoiner(dial, participants, rank) })
		}
		if dial := p.dials[rank]; participant.Left {
			dial.unanswered = false
			dial.cancel()
		}
	}
}

// addJoiner gives the device the link to a helper that has joined, once that helper has answered.
func (p *part) addJoiner(dial *helperDial, participants []*internalv1.Seat, rank int) {
	<-dial.done
	if l := dial.currentLink(); l != nil {
		p.joins <- Joiner{Link: l, Rank: uint8(rank), Shares: sharesOf(participants)} // never blocks: buffered for all ranks
	}
}
