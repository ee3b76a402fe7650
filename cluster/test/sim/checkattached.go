package sim

import (
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// The oracle's rules for attached jobs.

// presence is what a term has been told about an attached job.
type presence struct {
	since   time.Time // when the caller was last seen, or else when the term learned of the job
	seen    bool
	resumed time.Time       // when its helpers last took over
	fed     scheduler.Fence // the lease whose witness a worker has said that it has
}

// checkAttached wraps one step of the scheduler.
func (s *watch) checkAttached(now time.Time, e scheduler.Event, lives bool, step func() []scheduler.Action) []scheduler.Action {
	w := s.t.w
	if !w.seams.Attached {
		return step()
	}
	s.notePresence(now, e)
	r, _ := e.(scheduler.Report)
	feedFailed := lives && (r.Outcome == scheduler.BadFeed || r.Outcome == scheduler.FeedStalled)
	wasWorking := feedFailed && s.device(r.Device).Standing == ""
	actions := step()
	if feedFailed {
		w.hit(seenFeedFailed)
		if standing := s.device(r.Device).Standing; wasWorking && (strings.HasPrefix(standing, "rests") || standing == "quarantined") {
			w.violate("%s: after a failed feed, %s %s", s.t.v.name, r.Device, standing)
		}
	}
	for _, a := range actions {
		s.checkAttachedAction(now, a)
	}
	for id, p := range s.callers { // any order: each job is looked at alone
		if now.Sub(p.since) > w.config.CallerWait+w.config.CallerInterval() && now.Sub(p.resumed) > 2*w.config.Lease+w.config.CallerInterval() {
			if v, _ := s.Job(id); v.UnfedOn != "" {
				w.violate("%s: job %x still waits for a feed on %s, though its caller is gone", s.t.v.name, id[:4], v.UnfedOn)
			}
		}
	}
	if f, ok := e.(scheduler.JobFinished); ok {
		delete(s.callers, f.ID)
	}
	return actions
}

func (s *watch) notePresence(now time.Time, e scheduler.Event) {
	switch e := e.(type) {
	case scheduler.JobAccepted:
		if s.t.w.spec(fsm.JobID(e.Job.ID)).statement.Attached {
			s.callers[e.Job.ID] = &presence{since: now}
		}
	case scheduler.CallerSeen:
		if p := s.callers[e.Job]; p != nil {
			p.since, p.seen = now, true
		}
	case scheduler.Heartbeat:
		for _, d := range e.Devices {
			for id, p := range s.callers { // any order: each job is looked at alone
				if f := s.latest[place{id, d.Device}]; slices.Contains(d.Fed, f) {
					if v, _ := s.Job(id); !slices.Contains(v.Helpers, d.Device) { // A helper's traces alone make no proof.
						p.fed = f
					}
				}
			}
		}
	case scheduler.WorkerJoined:
		for _, r := range e.Resident {
			if s.callers[r.Job] != nil && r.Fed && r.Fence.Term < s.t.number {
				s.t.w.hit(seenFedInherited)
			}
		}
	}
}

func (s *watch) checkAttachedAction(now time.Time, action scheduler.Action) {
	w, name := s.t.w, s.t.v.name
	switch a := action.(type) {
	case scheduler.Grant:
		s.checkMemory(a)
		p := s.callers[a.Job]
		if p == nil {
			return
		}
		if a.Joins {
			return
		}
		witnesses := w.spec(fsm.JobID(a.Job)).witnesses
		sameWorker := len(s.groupDevices[a.Job]) > 1 && slices.Contains(witnesses, s.t.joined[a.Worker]) // It had several ranks.
		if a.Resumes && (len(witnesses) > 1 || sameWorker) {                                             // The helpers have the traces.
			p.resumed = now
			return
		}
		if !p.seen || now.Sub(p.since) > w.config.CallerWait/4 {
			w.violate("%s: job %x is granted without its caller", name, a.Job[:4])
		}
		if v, _ := s.Job(a.Job); a.Participants != nil && !w.spec(fsm.JobID(a.Job)).hasSplitProfile() || len(v.Devices) > 1 || strings.HasPrefix(a.Reason, "stolen") {
			w.violate("%s: attached job %x is split without a shape, hedged or stolen: %s", name, a.Job[:4], a.Reason)
		}
	case scheduler.RunReference:
		if s.callers[a.Job] != nil {
			w.violate("%s: the reference is to repeat attached job %x", name, a.Job[:4])
		}
	case scheduler.Fail:
		if a.Code != scheduler.CodeCallerAbsent {
			return
		}
		w.hit(seenCallerAbsent)
		if absent := now.Sub(s.callers[a.Job].since); absent < w.config.CallerWait {
			w.violate("%s: job %x fails, though its caller was there %v ago", name, a.Job[:4], absent)
		}
	case scheduler.Revoke:
		for id, p := range s.callers { // any order: a fence has one job
			if p.fed == a.Fence && strings.HasPrefix(a.Reason, "the caller has been absent") {
				w.violate("%s: job %x fails for its caller, though %s has the witness", name, id[:4], a.Device)
			}
		}
	}
}

func (s *watch) device(id scheduler.DeviceID) scheduler.DeviceView {
	for _, d := range s.View().Devices {
		if d.ID == id {
			return d
		}
	}
	return scheduler.DeviceView{}
}

// checkMemory says that each job of a device fits beside the attached witnesses of the others. A participant has its device to
// itself, and checkParticipantsFit looks at its memory.
func (s *watch) checkMemory(g scheduler.Grant) {
	var witnesses, working uint64
	id, d := g.Device, s.device(g.Device)
	if jobs := remove(append(slices.Clone(d.Waiting), d.Running, d.Paused), scheduler.JobID{}); (len(g.Participants) > 1 || g.Resumes) && s.t.w.spec(fsm.JobID(g.Job)).hasSplitProfile() {
		if d.Paused == g.Job { // It has been paused for a preemptor in the same step.
			jobs = remove(jobs, d.Running)
		}
		if slices.Contains(jobs, g.Job) && len(remove(jobs, g.Job)) > 0 { // The same step may have pre-empted the participant.
			s.t.w.violate("%s: %s has other jobs beside its part in job %x", s.t.v.name, id, g.Job[:4])
		}
		return
	}
	if m := s.t.joined[g.Worker].members[s.slot(id).part]; g.Preempts && m != nil { // The participant has only its own blocks.
		return
	}
	for _, job := range append(d.Waiting, d.Running) {
		if sp := s.t.w.spec(fsm.JobID(job)); sp != nil {
			own := uint64(0)
			if sp.statement.Attached {
				own = sp.statement.WitnessBytes
			}
			witnesses, working = witnesses+own, max(working, sp.demand.MemoryBytes-own)
		}
	}
	if witnesses+working > uint64(s.slot(id).memory) {
		s.t.w.violate("%s: the jobs of %s need %d MiB of memory together", s.t.v.name, id, (witnesses+working)>>20)
	}
}

// fed notes a complete feed.
func (o *oracle) fed(job fsm.JobID) {
	o.feeds[job]++
	if o.feeds[job] == 2 {
		o.w.hit(seenSecondFeed)
	}
}

// releasedAttached says that a proof comes of a feed.
func (o *oracle) releasedAttached(job fsm.JobID) {
	w := o.w
	w.hit(seenAttachedReleased)
	if o.feeds[job] == 0 {
		w.violate("attached job %x is released without a feed", job[:4])
	}
	if !slices.ContainsFunc(w.requests, func(q *request) bool { return q.spec.id == job && q.caller.away == 0 }) {
		w.hit(seenReleasedAlone)
	}
}

// checkNotStored says that no voter has an attached witness, or is to keep one.
func (w *world) checkNotStored() {
	for _, sp := range w.specs {
		if !sp.statement.Attached {
			continue
		}
		for _, v := range w.voters {
			stored := v.disk.artifacts[sp.witnessDigest] != nil
			v.state.JobArtifacts(func(d fsm.Digest, _ int64) { stored = stored || d == sp.witnessDigest })
			if stored {
				w.violate("%s keeps the witness of attached job %x", v.name, sp.id[:4])
			}
		}
	}
}
