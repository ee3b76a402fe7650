package storage

import (
	"context"
	"sync/atomic"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/store/artifact"
)

const (
	// settle is the least time that an artifact is kept after it was put. A submission stores its
	// witness and commits its job within that time, or fails.
	settle = time.Minute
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
}

// use is what the jobs in the state have told about an artifact.
type use struct {
	endedMS int64 // when the last job that uses it ended
	seenMS  int64 // the last round in which the state had such a job
	// discarded says that the job was deleted for its tenant's sake, so that its witness is not kept.
	discarded bool
}

// Hold suspends the collection for a while, so that the proofs of a backup stay until the backup
// is restored. It may be called from any goroutine.
func (c *Retention) Hold(now time.Time) { c.heldUntilMS.Store(now.Add(holdTime).UnixMilli()) }

func (c *Retention) held(now time.Time) bool {
	left := time.UnixMilli(c.heldUntilMS.Load()).Sub(now)
	return left > 0 && left < 2*holdTime // a clock that was set back must not prolong the hold
}

// Collect deletes everything that is due.
func (c *Retention) Collect(ctx context.Context, r Round) (total artifact.Collected, err error) {
	if c.held(r.Now) {
		return total, nil
	}
	c.observe(r)
	needed := r.needed()
	plans, err := c.plan(r, needed)
	for i := 0; err == nil && i < len(plans); i++ {
		if i > 0 {
			needed = r.needed() // a long round must not go by an old state
		}
		var done artifact.Collected
		done, err = r.Store.Execute(ctx, plans[i], func(d artifact.Digest) bool { return needed[d] || c.held(r.Now) })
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
			c.uses[artifact.Digest(d.Witness)], c.uses[artifact.Digest(d.Proof)] = gone, gone
		}
		s.JobArtifacts(func(d fsm.Digest, endedMS int64) {
			if endedMS == 0 { // the job is live
				endedMS = nowMS
			}
			if endedMS >= sinceMS && endedMS <= futureMS { // a later date is of a clock that was ahead
				c.uses[artifact.Digest(d)] = use{endedMS: max(endedMS, c.uses[artifact.Digest(d)].endedMS), seenMS: nowMS}
			}
		})
	})
}

// plan returns the plan that was interrupted, if any, and plans for everything that is due. It
// removes the pins of those artifacts, and forgets the uses that no longer matter.
func (c *Retention) plan(r Round, needed map[artifact.Digest]bool) ([]artifact.CollectionPlan, error) {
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
		if needed[info.Digest] || !due(r, info.Kind, put, isPinned, u) {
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
