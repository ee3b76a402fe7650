package worker

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/prover/engine/handover"
)

// The helpers of a split proof need two large payloads: the witness and the quotient. The participants pass them on to
// each other in pieces. Each participant has a rank, and the coordinator has rank 0. A helper downloads (pulls) a
// payload from a participant of lower rank, its source. If that source fails, the helper continues from another, at the
// offset that it has reached. This file is the receiving side, and pipeline.go is the sending side.
//
// In the protocol, a Piece is both the request and the reply, Cargo names the payload, and Seats lists the participants.

// fallbackDelay is how long a helper waits for a further source before it asks the next source too. It applies once the
// first source has failed or is late. After a failure, the next source is asked at once. The requests overlap, so that
// several silent sources cost only about one timeout.
const fallbackDelay = 100 * time.Millisecond

var errNoSource = errors.New("no participant of a lower rank is left")

// sourceReply is the result of a request to one source: its link and first piece, or an error.
type sourceReply struct {
	rank  int
	link  Link
	first *internalv1.Piece
	err   error
}

// pullDestination stores a payload.
type pullDestination struct {
	io.Writer                    // takes the bytes in file order
	buffer    func(n int) []byte // returns the memory into which at most n of those bytes are received next
	panels    *spool             // takes the pieces in panel order, if it is in a memory file; may be nil
}

// payloadPull is a helper's download of one payload. One goroutine uses it.
type payloadPull struct {
	worker     *Worker
	part       *part
	next       *internalv1.Piece // the next request: the payload, and the offsets that have been reached
	maxBytes   uint64
	dst        pullDestination
	ranks      []int     // the sources that have not failed, the highest rank first
	err        error     // the error of the source that failed last
	lastDataAt time.Time // when the last data came, or else when the pull began
}

// pull writes a payload of at most maxBytes to dst. It prefers the given rank as its source, and then the lower ranks.
func (w *Worker) pull(p *part, rank int, payload internalv1.Cargo, maxBytes int64, dst pullDestination) error {
	download := &payloadPull{worker: w, part: p, next: &internalv1.Piece{Cargo: payload}, maxBytes: uint64(maxBytes), dst: dst, err: errNoSource}
	download.lastDataAt = w.cfg.Now()
	for ; rank >= 0; rank-- {
		if !p.Participants()[rank].Left {
			download.ranks = append(download.ranks, rank)
		}
	}
	// Only the preferred source gets a long time to answer before the next source is asked too.
	headStart := stretch.Timeout(workerstate.AnswerTimeout)
	for len(download.ranks) > 0 && p.ctx.Err() == nil {
		complete := download.resume(headStart)
		if complete {
			return nil
		}
		headStart = fallbackDelay
	}
	return errors.Join(download.err, p.ctx.Err())
}

// resume reads from the first source that answers, and reports whether the payload is complete. It drops the
// sources that fail.
func (download *payloadPull) resume(headStart time.Duration) bool {
	reply, closeLink := download.firstToAnswer(headStart)
	if reply == nil {
		return false
	}
	defer closeLink()
	reply.err = download.read(reply)
	if reply.err != nil {
		download.dropSource(reply)
	}
	return reply.err == nil
}

// firstToAnswer asks the sources in order of preference, until one answers. It asks the second source after headStart,
// each further source after fallbackDelay, and the next source at once after a failure. It returns the first successful
// reply, whose link the caller must close, and cancels the other requests. It returns nil if all sources fail.
func (download *payloadPull) firstToAnswer(headStart time.Duration) (_ *sourceReply, closeLink context.CancelFunc) {
	unasked := slices.Clone(download.ranks)
	replies := make(chan *sourceReply, len(unasked))
	pending := map[int]context.CancelFunc{} // the unanswered requests, by rank
	defer func() {
		for _, cancel := range pending {
			cancel()
		}
	}()
	for delay := headStart; len(unasked) > 0 || len(pending) > 0; delay = fallbackDelay {
		var askNext <-chan time.Time // stays nil, and so never fires, if no source is left to ask
		if len(unasked) > 0 {
			rank := unasked[0]
			unasked = unasked[1:]
			pending[rank] = download.requestFrom(rank, replies)
			askNext = time.After(delay)
		}
		select {
		case <-askNext:
		case reply := <-replies:
			closeLink = pending[reply.rank]
			delete(pending, reply.rank)
			if reply.err == nil {
				return reply, closeLink
			}
			closeLink()
			download.dropSource(reply)
		}
	}
	return nil, nil
}

// requestFrom asks a source for the rest of the payload. The returned function ends the request and its link.
func (download *payloadPull) requestFrom(rank int, results chan<- *sourceReply) context.CancelFunc {
	ctx, cancel := context.WithCancel(download.part.ctx)
	from := download.part.Group.Seats[rank]
	request := &internalv1.Piece{Seat: from.Fence, Cargo: download.next.Cargo, Offset: download.next.Offset, PanelOffset: download.next.PanelOffset}
	download.worker.goroutines.Go(func() {
		reply := &sourceReply{rank: rank}
		reply.link, reply.first, reply.err = download.worker.connect(ctx, download.part, from, request, func() {})
		results <- reply
	})
	return cancel
}

// dropSource removes a source that has failed. If the coordinator is unreachable, it reports that to the leader.
func (download *payloadPull) dropSource(reply *sourceReply) {
	w, p := download.worker, download.part
	download.ranks = slices.DeleteFunc(download.ranks, func(rank int) bool { return rank == reply.rank })
	download.err = reply.err
	w.cfg.Log.Debug("a participant does not pass its data on", "device", p.Group.Seats[reply.rank].Device, "cargo", download.next.Cargo.String(), "error", reply.err)
	if reply.rank == 0 && errors.Is(reply.err, errUnreachable) {
		w.update(func() { w.state.MarkUnreached(p.Part, 0) })
	}
}

// read stores the pieces of a source until the last piece, or until the source is silent for the peer timeout.
func (download *payloadPull) read(reply *sourceReply) error {
	size := newPieceSize(int64(download.maxBytes))
	for piece := reply.first; ; {
		if len(piece.Data) > 0 {
			download.recordDataGap()
		}
		err := storePiece(download.dst, piece, download.next, download.maxBytes)
		if err != nil || piece.Last {
			return err
		}
		silence := time.AfterFunc(download.part.peerTimeout, reply.link.Close)
		began := download.worker.cfg.Now()
		piece, err = reply.link.Receive(download.dst.buffer(size.bytes))
		size.record(download.worker.cfg.Now().Sub(began))
		silence.Stop()
		if err != nil {
			return err
		}
	}
}

// recordDataGap adds a long gap before a piece of the witness to the part's idle time. Such a gap says nothing about
// the speed of the links, so handOverWitness does not count it.
func (download *payloadPull) recordDataGap() {
	now := download.worker.cfg.Now()
	if gap := now.Sub(download.lastDataAt); gap >= keepAliveInterval && download.next.Cargo == internalv1.Cargo_CARGO_TRACES {
		download.worker.update(func() { download.part.witness.idleTime += gap })
	}
	download.lastDataAt = now
}

// storePiece writes a piece of a payload to dst, and records the progress in request, from which a pull can resume.
// An ordinary piece is appended, and advances Offset. A piece with an Extent is in panel order (a few columns at a time,
// see package handover); it is scattered to its places in the file, and advances PanelOffset.
func storePiece(dst pullDestination, piece, request *internalv1.Piece, maxBytes uint64) error {
	if e := piece.Extent; e != nil {
		defer clear(piece.Data)
		if dst.panels == nil || dst.panels.file == nil {
			return errors.New("it sends the payload in panel order")
		}
		err := dst.panels.scatter(handover.Extent{Offset: e.Offset, Run: e.Run, Stride: e.Stride}, piece.Data)
		request.PanelOffset = uint64(dst.panels.scatteredBytes())
		return err
	}
	if len(piece.Data) == 0 {
		return nil
	}
	if request.Offset+uint64(len(piece.Data)) > maxBytes {
		return errors.New("it sends too many bytes")
	}
	n, err := dst.Write(piece.Data)
	request.Offset += uint64(n)
	return err
}
