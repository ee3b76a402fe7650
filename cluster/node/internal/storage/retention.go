package storage

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

const (
	// settle is the least time that an artifact is kept after it was put.
	settle = time.Minute
	// jobWait is how long a witness waits for its job to appear in the state. A submission stores its
	// witness and commits its job within two minutes, or fails.
	jobWait = 150 * time.Second
	// jumpMin is the least jump of the clock that must not count towards the wait for a job.
	jumpMin = 10 * time.Second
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
	candidates  unreferenced
	uses        map[artifact.Digest]use // only of the candidates
	// dueSoon says that a witness without a job is about to become due, so the next round must come early.
	dueSoon atomic.Bool
	// jumpedFrom is the time before the clock jumped ahead. It is zero once a round has dealt with the jump.
	jumpedFrom time.Time
}

// noteJump tells the next round that the clock has jumped ahead from a time.
func (c *Retention) noteJump(from time.Time) { c.jumpedFrom = cmp.Or(c.jumpedFrom, from) }

// waitedAtJump reports whether a witness or a proof may have been waiting for its job when the clock jumped. It
// goes by the creation, which a new pin does not change, so that further jumps cannot keep a witness for ever.
func (c *Retention) waitedAtJump(r Round, info *artifact.Info) (bool, error) {
	isRecent := !c.jumpedFrom.IsZero() && c.jumpedFrom.Sub(info.Created) < jobWait
	if !isRecent || info.Kind == artifact.Key || c.uses[info.Digest].seenMS != 0 {
		return false, nil
	}
	isCircuit, err := r.isCircuitBlob(info.Digest)
	return !isCircuit, err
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
	shared, err := c.observe(r)
	if err != nil {
		return total, err
	}
	uses := c.uses
	isHeld := func(d artifact.Digest) bool { return c.held(r.Now) && !uses[d].discarded }
	plans, err := c.plan(r, shared, isHeld)
	for i := 0; err == nil && i < len(plans); i++ {
		needed := r.neededAmong(plans[i].Items) // a long round must not go by an old state
		var done artifact.Collected
		done, err = r.Store.Execute(ctx, plans[i], func(d artifact.Digest) bool { return needed[d] || isHeld(d) })
		total.DeletedCount += done.DeletedCount
		total.DeletedBytes += done.DeletedBytes
		total.SkippedCount += done.SkippedCount
	}
	return total, err
}

// neededAmong says for each item whether the state or the key cache refers to it.
func (r Round) neededAmong(items []artifact.Item) map[artifact.Digest]bool {
	needed := make(map[artifact.Digest]bool, len(items))
	for _, item := range items {
		needed[item.Digest] = r.Cached[item.Digest]
	}
	r.View(func(s *fsm.State) {
		s.References(func(_ fsm.ArtifactKind, d fsm.Digest) {
			if _, listed := needed[artifact.Digest(d)]; listed {
				needed[artifact.Digest(d)] = true
			}
		})
	})
	return needed
}

// sharedArtifacts returns the keys and the circuits that the state or the key cache refers to.
func (r Round) sharedArtifacts() map[artifact.Digest]bool {
	set := map[artifact.Digest]bool{}
	maps.Copy(set, r.Cached)
	r.View(func(s *fsm.State) {
		s.SharedReferences(func(_ fsm.ArtifactKind, d fsm.Digest) { set[artifact.Digest(d)] = true })
	})
	return set
}

// isCircuitBlob reports whether an artifact was stored as a part of a circuit. The store knows it as a witness, but its
// upload can take much longer than a submission.
func (r Round) isCircuitBlob(d artifact.Digest) (found bool, err error) {
	err = r.Store.ChargesOf(d, func(c artifact.Charge) {
		found = found || fsm.ArtifactKind(c.Purpose) == fsm.CircuitArtifact
	})
	return found, err
}

// observe updates the candidates, and notes their jobs. It returns the result of sharedArtifacts.
func (c *Retention) observe(r Round) (map[artifact.Digest]bool, error) {
	if c.uses == nil {
		c.uses = map[artifact.Digest]use{}
	}
	previousRound := c.candidates.updatedAt
	dropped, err := c.candidates.update(r)
	if err != nil {
		return nil, err
	}
	for _, d := range dropped { // Only a put before the previous round is known to be accounted for by that job.
		c.noteUse(r, artifact.Digest(d.Digest), d.EndedMS, previousRound)
	}
	shared := r.sharedArtifacts()
	if !c.candidates.hasOthersThan(shared) {
		return shared, nil
	}
	r.View(func(s *fsm.State) {
		c.candidates.removeReferenced(s)
		for _, d := range s.Discarded() { // A job below replaces the record of an artifact that it shares.
			gone := use{seenMS: d.AtMS, discarded: true}
			c.uses[artifact.Digest(d.Witness)], c.uses[artifact.Digest(d.Proof)] = gone, use{seenMS: d.AtMS}
		}
		s.JobArtifacts(func(d fsm.Digest, endedMS int64) {
			if _, isCandidate := c.candidates.infos[artifact.Digest(d)]; isCandidate {
				c.noteUse(r, artifact.Digest(d), endedMS, r.Now)
			}
		})
	})
	return shared, nil
}

// noteUse records that the state had a job of an artifact at the time seen, if the job ended recently enough to affect a
// decision. endedMS is 0 if the job was live.
func (c *Retention) noteUse(r Round, d artifact.Digest, endedMS int64, seen time.Time) {
	endedMS = cmp.Or(endedMS, seen.UnixMilli())
	if endedMS < cmp.Or(c.jumpedFrom, r.Now).Add(-r.KeepWitnesses).Add(-artifact.DefaultPin).UnixMilli() {
		return
	}
	if endedMS > r.Now.Add(artifact.DefaultPin).UnixMilli() { // the date is of a clock that was ahead
		endedMS = 0
	}
	c.uses[d] = use{endedMS: max(endedMS, c.uses[d].endedMS), seenMS: seen.UnixMilli()}
}

// plan returns the plan that was interrupted, if any, and plans for everything that is due. It
// removes the pins of those artifacts, and forgets the uses that no longer matter.
func (c *Retention) plan(r Round, shared map[artifact.Digest]bool, isHeld func(artifact.Digest) bool) ([]artifact.CollectionPlan, error) {
	var keepJobs time.Duration
	r.View(func(s *fsm.State) { keepJobs = time.Duration(s.Configuration().RetentionMS) * time.Millisecond })
	c.dueSoon.Store(false)
	var doomed []artifact.Info
	kept := map[artifact.Digest]use{}
	for d := range c.candidates.infos {
		if shared[d] {
			continue
		}
		info, err := c.candidates.describe(r.Store, d)
		if err != nil {
			return nil, err
		} else if info == nil {
			continue
		}
		isDue, err := c.judge(r, info, keepJobs, isHeld(d), kept)
		if err != nil {
			return nil, err
		}
		if isDue {
			doomed = append(doomed, *info)
			c.candidates.infos[d] = nil // The plan may skip it, and its pin changes.
		}
	}
	c.uses = kept
	c.jumpedFrom = time.Time{}
	return r.planDeletion(doomed)
}

// judge reports whether a candidate is to be deleted now. Otherwise it adds the candidate's use to kept, if that still
// matters.
func (c *Retention) judge(r Round, info *artifact.Info, keepJobs time.Duration, isHeld bool, kept map[artifact.Digest]use) (bool, error) {
	u, put := c.uses[info.Digest], r.Store.LastPut(*info)
	waited, err := c.waitedAtJump(r, info)
	if err != nil {
		return false, err
	}
	if future := r.Now.Add(artifact.DefaultPin); waited || put.After(future) { // The date is of a wrong clock.
		c.candidates.infos[info.Digest] = nil
		return false, r.Store.Repin(info.Digest)
	} else if u.endedMS > future.UnixMilli() {
		u = use{endedMS: r.Now.UnixMilli(), seenMS: r.Now.UnixMilli()}
	}
	isPinned := !info.PinnedUntil.Before(r.Now)
	isDue := due(r, info.Kind, put, isPinned, u)
	if !isDue && info.Kind == artifact.Witness && u.hasLostJob(r.Now, put, keepJobs) {
		isCircuit, err := r.isCircuitBlob(info.Digest)
		if err != nil {
			return false, err
		}
		isDue = !isCircuit && r.Now.Sub(put) >= jobWait
		if !isCircuit && !isDue && r.Now.Sub(put) >= jobWait-pauseMax && !isHeld {
			c.dueSoon.Store(true)
		}
	}
	if isDue && !isHeld {
		return true, nil
	}
	if u.seenMS != 0 && (isPinned || time.UnixMilli(u.endedMS).Sub(put) > settle) {
		kept[info.Digest] = u
	}
	return false, nil
}

// planDeletion removes the pins of artifacts, and returns the plan that was interrupted, if any, and plans that delete them.
func (r Round) planDeletion(doomed []artifact.Info) ([]artifact.CollectionPlan, error) {
	slices.SortFunc(doomed, func(a, b artifact.Info) int { return bytes.Compare(a.Digest[:], b.Digest[:]) })
	for _, info := range doomed {
		if info.PinnedUntil.Before(r.Now) {
			continue
		}
		if err := r.Store.Unpin(info); err != nil {
			return nil, err
		}
	}
	plans, err := r.Store.Plans(r.Now, doomed)
	if err != nil {
		return nil, err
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
