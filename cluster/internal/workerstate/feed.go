package workerstate

import (
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/usercircuit/registered"
)

// The cluster does not store the witness of an attached job. Instead, the submitting program (the caller) sends it to
// the worker that was granted the job. That transfer is a feed. This file decides when a feed may begin for a part,
// which is one device's work on the job.

// Attachment is what a grant says about the witness of an attached job.
type Attachment struct {
	Bytes   int64
	Feeders [][32]byte // the identities that may feed
}

// attachmentOf reads the attachment of a grant. It returns nil if a field is out of range.
func attachmentOf(g *internalv1.Grant) *Attachment {
	if g.WitnessBytes == 0 || g.WitnessBytes > registered.MaxAttachedBytes {
		return nil
	}
	a := &Attachment{Bytes: int64(g.WitnessBytes)}
	for _, id := range g.Feeders {
		if len(id) != len([32]byte{}) {
			return nil
		}
		a.Feeders = append(a.Feeders, [32]byte(id))
	}
	return a
}

// feedState is the progress of an attached part's witness.
//
//	unfed --FeedBegan--> feeding --FeedDone--> fed
//	unfed <--FeedBroke-- feeding
//
// FeedFailed leads to feedFailed, which is final. A part that reuses the witness of an earlier part on its device
// (see takeover.go) goes from unfed straight to fed.
type feedState uint8

const (
	unfed feedState = iota
	feeding
	fed        // complete, with the right digest
	feedFailed // the witness will not arrive under this lease
)

// isFedOrFeeding reports whether a part has been fed, or is being fed.
func (p *Part) isFedOrFeeding() bool { return p.feed == feeding || p.feed == fed }

// AwaitsFeed reports whether a part may be fed now. No queued part of its device may hold or be receiving a witness,
// and the witness must fit in memory beside the running part.
func (s *State) AwaitsFeed(p *Part) bool {
	d := p.Device
	switch {
	case p.Attached == nil || p.abandoned:
		return false
	// The part no longer waits for its inputs, or a feed has already begun, ended or failed.
	case p.fetched || p.feed != unfed:
		return false
	case slices.ContainsFunc(d.queue, (*Part).isFedOrFeeding):
		return false
	// This part resumes a split proof, and may be able to reuse the witness of the job's running part.
	case p.Group.GetResumes() && d.running != nil && d.running.Job == p.Job:
		return false
	// A part that runs alone waits for all other parts. If it were fed first, it would hold the only place for a
	// witness, which those parts may need.
	case p.Alone:
		return len(d.queue) == 1 && d.running == nil
	}
	// The witness must fit beside the running part's predicted or measured memory, whichever is larger. A MemoryBytes of
	// 0 sets no limit.
	return d.running == nil || d.MemoryBytes == 0 || d.running.usedBytes() <= d.MemoryBytes-p.Attached.Bytes
}

// FeedablePart returns the job's part with the fence (lease ID) f if the caller may feed it now, or else nil.
func (s *State) FeedablePart(caller, job [32]byte, f Fence) *Part {
	p := s.parts[f]
	if p == nil || p.Job != job {
		return nil
	}
	if s.AwaitsFeed(p) && slices.Contains(p.Attached.Feeders, caller) {
		return p
	}
	return nil
}

// FeedBegan records that a feed of a part from FeedablePart has begun, or that a helper has begun to download the
// witness from its group. FeedDone, FeedBroke or FeedFailed must follow, unless the part ends.
func (s *State) FeedBegan(p *Part) {
	p.feed = feeding
	p.feedBeganAt = s.cfg.Now()
}

// restOfFeed predicts from its average rate how long a feed still takes. It returns 0 if no feed is under way, or if the
// feed is too young for its rate to be known.
func (p *Part) restOfFeed(now time.Time) time.Duration {
	witness, elapsed := p.incoming.Load(), now.Sub(p.feedBeganAt)
	if p.feed != feeding || witness == nil || elapsed < feedMeasureTime {
		return 0
	}
	received := min(witness.received()+feedChunkBytes, witness.size) // The next chunk may be nearly complete.
	rest := float64(elapsed) * float64(witness.size-received) / float64(received)
	return time.Duration(min(rest, float64(restOfFeedMax)))
}

// FeedBroke says that a feed has ended without the witness, and that another may begin.
func (s *State) FeedBroke(p *Part) { p.feed = unfed }

// FeedFailed records that a part accepts no further feed.
func (s *State) FeedFailed(p *Part) { p.feed = feedFailed }

// FeedDone records that a part's witness is complete and has the right digest. It triggers a heartbeat at once, because
// the leader may be holding back another attached job of the same tenant until this feed has ended.
func (s *State) FeedDone(p *Part) {
	p.feed = fed
	s.heartbeatNow = true
}
