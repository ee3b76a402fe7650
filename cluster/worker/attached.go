package worker

import (
	"context"
	"errors"
	"net"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/feed"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/network/identity"
)

// The cluster does not store the witness (the traces) of an attached job. The submitting program, called the caller,
// sends it to the worker that has got the job, directly or through a voter that acts as a relay. That transfer is a
// feed, and this file is its receiving side.
//
// Two goroutines meet here. That of the part (one device's work on the job) waits in awaitWitness, and announces when
// the part can take a feed. That of the caller's connection runs Feed, which receives and checks the bytes. They share
// the part's witnessState, and its feed state in package workerstate:
//
//	state     event                                            next state
//	unfed     A permitted caller connects (beginFeed).         feeding
//	unfed     No feed begins in time (offerFeed).              feedFailed
//	feeding   The witness is complete and correct (endFeed).   fed
//	feeding   The connection breaks (endFeed).                 unfed, or feedFailed after maxBrokenFeeds breaks
//	feeding   Any other error occurs (endFeed).                feedFailed

const (
	// feedStartTimeout is how long a part waits for a feed to begin, once its device has the memory for it.
	feedStartTimeout = time.Minute
	// maxBrokenFeeds is the number of broken connections after which a lease ends.
	maxBrokenFeeds = 3
)

// witnessState holds the witness that a part can pass on to other participants of a split proof, and the result of an
// attached part's feeds. Worker.mu guards it.
type witnessState struct {
	heldWitness                   // its spool is set while the witness is arriving, too
	complete        bool          // the witness has been checked, and its memory file has been sealed
	fillTime        time.Duration // how long it took to fill that file
	idleTime        time.Duration // the share of fillTime in which the sending participants had nothing to send
	err             error         // why the witness will not arrive, or nil
	brokenFeedCount int
	adoptionDecided bool // adoptKeptWitness has run, so a feed may begin
}

// Feed serves a connection on which a caller with a verified identity sends the witness of an attached
// job. It returns when the feed has ended, and the connection is then closed. Closing c must not block.
func (w *Worker) Feed(ctx context.Context, caller identity.NodeID, c net.Conn) {
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	r, err := feed.ReadRequest(c)
	if err != nil {
		return
	}
	p := w.beginFeed(ctx, caller, r)
	if p == nil {
		feed.Answer(c, feed.ErrNotWaiting)
		return
	}
	stop := context.AfterFunc(p.ctx, func() { c.Close() })
	began := w.cfg.Now()
	s, err := w.receiveWitness(c, r, p)
	stop()
	args := []any{"job", p.Spec.ID(), "caller", caller.Short(), "bytes", p.Attached.Bytes, "ms", w.cfg.Now().Sub(began).Milliseconds()}
	if err == nil {
		w.cfg.Log.Info("traces received", args...)
	} else {
		w.cfg.Log.Warn("traces not received", append(args, "error", err)...)
	}
	w.update(func() { w.endFeed(p, s, err) })
	feed.Answer(c, err)
}

// beginFeed returns the part that a request is for, or nil if the caller may not feed it. It waits up to
// grantWait, because the caller may have learnt of the lease before this worker.
func (w *Worker) beginFeed(ctx context.Context, caller identity.NodeID, r feed.Request) (p *part) {
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(grantWait))
	defer cancel()
	find := func() *part {
		feedable := w.parts[w.state.FeedablePart(caller, r.Job, workerstate.Fence(r.Fence))]
		// A witness that the device has kept takes precedence, because a feed would discard the device's results too.
		if feedable == nil || !feedable.witness.adoptionDecided {
			return nil
		}
		return feedable
	}
	// await releases the lock, so another feed may claim the part before update looks it up again.
	for p == nil && w.await(ctx, func() bool { return find() != nil }) {
		w.update(func() {
			p = find()
			if p != nil {
				w.state.FeedBegan(p.Part)
			}
		})
	}
	return p
}

// receiveWitness receives a feed into a memory file, checks it and seals the file.
func (w *Worker) receiveWitness(c net.Conn, r feed.Request, p *part) (*spool, error) {
	return w.spoolWitness(p, p.Attached.Bytes, w.newWitnessSpool, func(s *spool) error {
		return feed.Receive(c, r, feed.Witness{Size: p.Attached.Bytes, Digest: p.Spec.Witness}, s, feed.DefaultPace)
	})
}

// newSpoolFunc returns an empty spool for a part's witness.
type newSpoolFunc func(p *part, size int64) (*spool, error)

// spoolWitness creates a spool (a buffer that can be read while it is written) for a part's witness, and calls fill to
// write and check the contents. It publishes the spool first, so that other participants can read the witness while it
// arrives. After an error, the spool is closed.
func (w *Worker) spoolWitness(p *part, size int64, create newSpoolFunc, fill func(*spool) error) (*spool, error) {
	s, err := create(p, size)
	if err != nil {
		return nil, err
	}
	w.update(func() { p.witness.spool, p.witness.size = s, size })
	began := w.cfg.Now()
	p.TrackWitness(size, s.receivedBytes)
	err = fill(s)
	p.TrackWitness(0, nil) // Heartbeats stop reporting the progress of the transfer.
	if err == nil && s.file != nil {
		err = s.file.seal()
	}
	if err != nil {
		w.update(func() { p.witness.spool = nil })
		s.Close()
		return nil, err
	}
	s.finish()
	w.update(func() { p.witness.fillTime = w.cfg.Now().Sub(began) })
	return s, nil
}

// endFeed records the result of a feed. After a broken connection, another feed may begin, up to maxBrokenFeeds in all.
// Any other error fails the part. The caller must hold w.mu.
func (w *Worker) endFeed(p *part, s *spool, err error) {
	p.witness.spool = nil // spoolWitness has published the spool; it is set again below if the part will use it.
	switch {
	case p.ctx.Err() != nil:
		s.Close()
	case err == nil:
		p.witness.spool, p.witness.complete = s, true
		w.state.FeedDone(p.Part)
	case errors.Is(err, feed.ErrRejected) || errors.Is(err, feed.ErrStalled):
		w.failFeed(p, err)
	case !fault.Is(err, fault.CodeUnreachable):
		// The connection has not broken, so the worker has failed to store the witness. CodeFeedStalled makes the
		// leader count the attempt, so that it does not grant the job again without limit.
		w.failFeed(p, fault.New(fault.CodeFeedStalled, "the worker cannot keep the traces: %w", err))
	case p.witness.brokenFeedCount+1 == maxBrokenFeeds:
		w.failFeed(p, fault.New(fault.CodeFeedStalled, "the connection for the traces broke %d times", maxBrokenFeeds))
	default:
		p.witness.brokenFeedCount++
		w.state.FeedBroke(p.Part)
	}
}

// failFeed makes awaitWitness return err. The caller must hold w.mu.
func (w *Worker) failFeed(p *part, err error) {
	p.witness.err = err
	w.state.FeedFailed(p.Part)
}

// awaitWitness waits until an attached part has its witness, or has failed or ended. A helper of a split proof
// downloads the witness from the other participants instead of waiting for a feed.
func (w *Worker) awaitWitness(p *part) error {
	for {
		w.mu.Lock()
		witness, fence := p.witness, p.Fence()
		awaitsFeed := w.state.AwaitsFeed(p.Part)
		changed := w.changed
		w.mu.Unlock()
		switch {
		case witness.complete:
			return nil
		case witness.err != nil:
			return witness.err
		case p.ctx.Err() != nil:
			return p.ctx.Err()
		case p.IsHelper():
			w.pullWitness(p)
			continue
		case awaitsFeed:
			w.offerFeed(p, fence)
			continue
		}
		select {
		case <-changed:
		case <-p.ctx.Done():
		}
	}
}

// offerFeed announces to the relays that the part can take a feed under the given fence (the ID of its lease). It
// withdraws the offer and returns when a feed begins, the fence changes, or the part no longer awaits a feed. If
// feedStartTimeout passes first, the part fails.
func (w *Worker) offerFeed(p *part, fence workerstate.Fence) {
	ctx, cancel := context.WithTimeout(p.ctx, feedStartTimeout)
	defer cancel()
	terms := feed.Terms{Job: p.Job, Fence: feed.Fence(fence)}
	for _, id := range p.Attached.Feeders {
		terms.Feeders = append(terms.Feeders, id)
	}
	if w.cfg.Relays != nil {
		w.goroutines.Go(func() { w.cfg.Relays.Offer(ctx, terms) })
	}
	offerStands := func() bool { return w.state.AwaitsFeed(p.Part) && p.Fence() == fence }
	offerEnded := w.await(ctx, func() bool { return !offerStands() })
	if offerEnded {
		return
	}
	w.update(func() {
		if errors.Is(ctx.Err(), context.DeadlineExceeded) && offerStands() {
			w.failFeed(p, fault.New(fault.CodeFeedStalled, "the caller sent no traces within %s", feedStartTimeout))
		}
	})
}
