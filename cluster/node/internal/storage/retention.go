package storage

import (
	"context"
	"sync/atomic"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/store/artifact"
)

const (
	// settle is the least time that an artifact is kept after it was put.
	settle = time.Minute
	// jobWait is how long a witness waits for its job to appear in the state. A submission stores its
	// witness and commits its job within two minutes, or fails.
	jobWait = 150 * time.Second
	// holdTime is how long one call of Hold suspends the collection.
	holdTime = 10 * time.Minute
	// The bounds of the pause between two rounds.
	pauseMin, pauseMax = 15 * time.Second, time.Minute
)

// roundPause is the time between two rounds. It is short enough for a round to see each job before the
// state forgets it.
func roundPause(keepProofs time.Duration) time.Duration {
	return min(max(keepProofs/4, pauseMin), pauseMax)
}

// Round is the input of one collection.
type Round struct {
	Store *artifact.Store
	// View gives access to the replicated state, which must have caught up with the leader.
	View          func(func(*fsm.State))
	Cached        map[artifact.Digest]bool // the blobs of the node's key cache
	KeepWitnesses time.Duration
	Now           time.Time
}

// Retention remembers what the state has forgotten about recent jobs. The zero value is ready.
type Retention struct {
	heldUntilMS atomic.Int64
	uses        map[artifact.Digest]use
	// dueSoon says that a witness without a job is about to become due, so the next round must come early.
	dueSoon atomic.Bool
}

// use is what the jobs in the state have told about an artifact.
type use struct {
	endedMS int64 // when the last job that uses it ended
	seenMS  int64 // the last round in which the state had such a job
	// discarded says that the job was deleted for its tenant's sake, so that its witness is not kept.
	discarded bool
}

// hasLostJob reports whether a witness has no job in the state, although no job of it can have expired. The job was
// then deleted, or never accepted. A voter that was down or has restarted learns of a deletion only in this way.
func (u use) hasLostJob(now, put time.Time, keepJobs time.Duration) bool {
	hasJob := u.seenMS == now.UnixMilli() && !u.discarded
	return !hasJob && now.Sub(time.UnixMilli(max(put.UnixMilli(), u.endedMS))) < keepJobs
}

// Hold suspends the collection for a while, so that the proofs of a backup stay until the backup
// is restored. The witnesses of deleted jobs are still collected. Hold may be called from any goroutine.
func (c *Retention) Hold(now time.Time) { c.heldUntilMS.Store(now.Add(holdTime).UnixMilli()) }

func (c *Retention) held(now time.Time) bool {
	left := time.UnixMilli(c.heldUntilMS.Load()).Sub(now)
	return left > 0 && left < 2*holdTime // a clock that was set back must not prolong the hold
}

// Collect deletes everything that is due.
func (c *Retention) Collect(ctx context.Context, r Round) (total artifact.Collected, err error) {
	c.observe(r)
	needed, uses := r.needed(), c.uses
	spared := func(d artifact.Digest) bool { return needed[d] || c.held(r.Now) && !uses[d].discarded }
	plans, err := c.plan(r, spared)
	for i := 0; err == nil && i < len(plans); i++ {
		if i > 0 {
			needed = r.needed() // a long round must not go by an old state
		}
		var done artifact.Collected
		done, err = r.Store.Execute(ctx, plans[i], spared)
		total.DeletedCount += done.DeletedCount
		total.DeletedBytes += done.DeletedBytes
		total.SkippedCount += done.SkippedCount
	}
	return total, err
}

// needed returns the artifacts that the state or the key cache refers to.
func (r Round) needed() map[artifact.Digest]bool {
	set := make(map[artifact.Digest]bool, len(r.Cached))
	for d := range r.Cached {
		set[d] = true
	}
	r.View(func(s *fsm.State) {
		s.References(func(_ fsm.ArtifactKind, d fsm.Digest) { set[artifact.Digest(d)] = true })
	})
	return set
}

// circuitBlobs returns the artifacts that were stored as parts of circuits. The store knows them as witnesses, but their
// upload can take much longer than a submission.
func (r Round) circuitBlobs() (map[artifact.Digest]bool, error) {
	set := map[artifact.Digest]bool{}
	err := r.Store.Charges(func(c artifact.Charge) {
		if fsm.ArtifactKind(c.Purpose) == fsm.CircuitArtifact {
			set[c.Digest] = true
		}
	})
	return set, err
}

// observe notes the artifacts of the jobs that ended recently enough to affect a decision.
func (c *Retention) observe(r Round) {
	if c.uses == nil {
		c.uses = map[artifact.Digest]use{}
	}
	nowMS := r.Now.UnixMilli()
	futureMS := r.Now.Add(artifact.DefaultPin).UnixMilli()
	sinceMS := r.Now.Add(-r.KeepWitnesses).Add(-artifact.DefaultPin).UnixMilli()
	r.View(func(s *fsm.State) {
		for _, d := range s.Discarded() { // A job below replaces the record of an artifact that it shares.
			gone := use{seenMS: d.AtMS, discarded: true}
			c.uses[artifact.Digest(d.Witness)], c.uses[artifact.Digest(d.Proof)] = gone, use{seenMS: d.AtMS}
		}
		s.JobArtifacts(func(d fsm.Digest, endedMS int64) {
			if endedMS == 0 { // the job is live
				endedMS = nowMS
			}
			if endedMS < sinceMS {
				return
			}
			if endedMS > futureMS { // the date is of a clock that was ahead
				endedMS = 0
			}
			c.uses[artifact.Digest(d)] = use{endedMS: max(endedMS, c.uses[artifact.Digest(d)].endedMS), seenMS: nowMS}
		})
	})
}

// plan returns the plan that was interrupted, if any, and plans for everything that is due. It
// removes the pins of those artifacts, and forgets the uses that no longer matter.
func (c *Retention) plan(r Round, spared func(artifact.Digest) bool) ([]artifact.CollectionPlan, error) {
	circuits, err := r.circuitBlobs()
	if err != nil {
		return nil, err
	}
	var keepJobs time.Duration
	r.View(func(s *fsm.State) { keepJobs = time.Duration(s.Configuration().RetentionMS) * time.Millisecond })
	c.dueSoon.Store(false)
	var pinned, postdated []artifact.Info
	kept := map[artifact.Digest]use{}
	plans, err := r.Store.Plans(r.Now, func(info artifact.Info) bool {
		u, put := c.uses[info.Digest], r.Store.LastPut(info)
		if future := r.Now.Add(artifact.DefaultPin); put.After(future) { // the clock was ahead
			postdated = append(postdated, info)
			return false
		} else if u.endedMS > future.UnixMilli() {
			u = use{endedMS: r.Now.UnixMilli(), seenMS: r.Now.UnixMilli()}
		}
		isPinned := !info.PinnedUntil.Before(r.Now)
		isDue := due(r, info.Kind, put, isPinned, u)
		if !isDue && info.Kind == artifact.Witness && !circuits[info.Digest] && u.hasLostJob(r.Now, put, keepJobs) {
			isDue = r.Now.Sub(put) >= jobWait
			if !isDue && r.Now.Sub(put) >= jobWait-pauseMax && !spared(info.Digest) {
				c.dueSoon.Store(true)
			}
		}
		if spared(info.Digest) || !isDue {
			if u.seenMS != 0 && (isPinned || time.UnixMilli(u.endedMS).Sub(put) > settle) {
				kept[info.Digest] = u
			}
			return false
		}
		if isPinned {
			pinned = append(pinned, info)
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	c.uses = kept
	for _, info := range postdated {
		if err := r.Store.Repin(info.Digest); err != nil {
			return nil, err
		}
	}
	for _, info := range pinned {
		if err := r.Store.Unpin(info); err != nil {
			return nil, err
		}
	}
	interrupted, found, err := r.Store.PendingPlan()
	if found {
		plans = append([]artifact.CollectionPlan{interrupted}, plans...)
	}
	return plans, err
}

// due decides whether an artifact that the state does not refer to is deleted.
func due(r Round, kind artifact.Kind, put time.Time, pinned bool, u use) bool {
	switch {
	case r.Now.Sub(put) < settle:
		return false
	case pinned && put.UnixMilli() > u.seenMS: // no job accounts for the last put
		return false
	case kind == artifact.Witness && (!u.discarded || put.UnixMilli() > u.seenMS):
		return r.Now.Sub(time.UnixMilli(max(put.UnixMilli(), u.endedMS))) >= r.KeepWitnesses
	}
	return true
}
