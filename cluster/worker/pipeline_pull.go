package worker

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/stretch"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/prover/handover"
)

// This file is the receiving side of the pipeline in pipeline.go. A helper in a split proof downloads (pulls) a
// payload, the witness or the quotient, from a participant of lower rank. If that source fails, the helper continues
// from another source, at the offset that it has reached. Rank 0 is the coordinator. On the wire, Cargo names the
// payload, and Seats lists the participants.

// fallbackDelay is the time between the requests to further sources, after a helper's first source has failed or is
// late. The requests overlap, so that several silent sources cost only one timeout.
const fallbackDelay = 100 * time.Millisecond

var errNoSource = errors.New("no earlier seat is left")

// sourceReply is the result of a request to one source: its link and first piece, or an error.
type sourceReply struct {
	rank  int
	link  Link
	first *internalv1.Piece
	err   error
}

// payloadPull is a helper's download of one payload. One goroutine uses it.
type payloadPull struct {
	worker     *Worker
	part       *part
	next       *internalv1.Piece // the next request: the payload, and the offsets that have been reached
	maxBytes   uint64
	dst        io.Writer
	ranks      []int     // the sources that have not failed, the highest rank first
	err        error     // the error of the source that failed last
	lastDataAt time.Time // when the last data came, or else when the pull began
}

// pull writes a payload of at most maxBytes to dst. It prefers the given rank as its source, and then the lower ranks.
func (w *Worker) pull(p *part, rank int, payload internalv1.Cargo, maxBytes int64, dst io.Writer) error {
	c := &payloadPull{worker: w, part: p, next: &internalv1.Piece{Cargo: payload}, maxBytes: uint64(maxBytes), dst: dst, err: errNoSource}
	c.lastDataAt = w.cfg.Now()
	for ; rank >= 0; rank-- {
		if !p.Participants()[rank].Left {
			c.ranks = append(c.ranks, rank)
		}
	}
	for headStart := stretch.Timeout(workerstate.AnswerTimeout); len(c.ranks) > 0 && p.ctx.Err() == nil; headStart = fallbackDelay {
		complete := c.resume(headStart)
		if complete {
			return nil
		}
	}
	return errors.Join(c.err, p.ctx.Err())
}

// resume reads from the first source that answers, and reports whether the payload is complete.
func (c *payloadPull) resume(headStart time.Duration) bool {
	s, closeLink := c.firstToAnswer(headStart)
	if s == nil {
		return false
	}
	defer closeLink()
	s.err = c.read(s)
	if s.err != nil {
		c.dropSource(s)
	}
	return s.err == nil
}

// firstToAnswer sends a request to the preferred source. After headStart, and then after each fallbackDelay, it adds a
// request to the next source; a failure adds the next request at once. It returns the first successful reply and
// cancels the other requests, or returns nil if all sources fail.
func (c *payloadPull) firstToAnswer(headStart time.Duration) (_ *sourceReply, closeLink context.CancelFunc) {
	ranks := slices.Clone(c.ranks)
	results := make(chan *sourceReply, len(ranks))
	requests := map[int]context.CancelFunc{}
	defer func() {
		for _, cancel := range requests {
			cancel()
		}
	}()
	for delay := headStart; len(ranks)+len(requests) > 0; delay = fallbackDelay {
		var next <-chan time.Time
		if len(ranks) > 0 {
			requests[ranks[0]] = c.requestFrom(ranks[0], results)
			ranks, next = ranks[1:], time.After(delay)
		}
		select {
		case <-next:
		case s := <-results:
			closeLink = requests[s.rank]
			delete(requests, s.rank)
			if s.err == nil {
				return s, closeLink
			}
			closeLink()
			c.dropSource(s)
		}
	}
	return nil, nil
}

// requestFrom asks a source for the rest of the payload. The returned function ends the request and its link.
func (c *payloadPull) requestFrom(rank int, results chan<- *sourceReply) context.CancelFunc {
	ctx, cancel := context.WithCancel(c.part.ctx)
	from := c.part.Group.Seats[rank]
	request := &internalv1.Piece{Seat: from.Fence, Cargo: c.next.Cargo, Offset: c.next.Offset, PanelOffset: c.next.PanelOffset}
	c.worker.goroutines.Go(func() {
		s := &sourceReply{rank: rank}
		s.link, s.first, s.err = c.worker.connect(ctx, c.part, from, request, func() {})
		results <- s
	})
	return cancel
}

// dropSource removes a source that has failed. If the coordinator is unreachable, it reports that to the leader.
func (c *payloadPull) dropSource(s *sourceReply) {
	w, p := c.worker, c.part
	c.ranks = slices.DeleteFunc(c.ranks, func(rank int) bool { return rank == s.rank })
	c.err = s.err
	w.cfg.Log.Debug("a participant does not pass its data on", "device", p.Group.Seats[s.rank].Device, "cargo", c.next.Cargo.String(), "error", s.err)
	if s.rank == 0 && errors.Is(s.err, errUnreachable) {
		w.update(func() { w.state.MarkUnreached(p.Part, 0) })
	}
}

// read stores the pieces of a source until the last piece, or until the source is silent for the peer timeout.
func (c *payloadPull) read(s *sourceReply) error {
	for m := s.first; ; {
		if len(m.Data) > 0 {
			c.recordDataGap()
		}
		err := storePiece(c.dst, m, c.next, c.maxBytes)
		if err != nil || m.Last {
			return err
		}
		silence := time.AfterFunc(c.part.peerTimeout, s.link.Close)
		m, err = s.link.Receive()
		silence.Stop()
		if err != nil {
			return err
		}
	}
}

// recordDataGap adds a long gap before a piece of the witness to the part's idle time. Such a gap says nothing about
// the speed of the links, so handOverWitness does not count it.
func (c *payloadPull) recordDataGap() {
	now := c.worker.cfg.Now()
	if gap := now.Sub(c.lastDataAt); gap >= keepAliveInterval && c.next.Cargo == internalv1.Cargo_CARGO_TRACES {
		c.worker.update(func() { c.part.witness.idleTime += gap })
	}
	c.lastDataAt = now
}

// storePiece writes a piece of a payload to dst, and advances the request's offset. A piece with an extent is in panel
// order (a few columns at a time, see package handover), which has a separate offset.
func storePiece(dst io.Writer, m, request *internalv1.Piece, maxBytes uint64) error {
	if e := m.Extent; e != nil {
		file, ok := dst.(panelWriter)
		if !ok || file.panels.file == nil {
			return errors.New("it sends the cargo in panel order")
		}
		err := file.panels.scatter(handover.Extent{Offset: e.Offset, Run: e.Run, Stride: e.Stride}, m.Data)
		request.PanelOffset = uint64(file.panels.scatteredBytes())
		return err
	}
	if request.Offset+uint64(len(m.Data)) > maxBytes {
		return errors.New("it sends too many bytes")
	}
	n, err := dst.Write(m.Data)
	request.Offset += uint64(n)
	return err
}
