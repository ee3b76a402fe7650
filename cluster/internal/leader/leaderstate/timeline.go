package leaderstate

import (
	"strings"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/scheduler"
)

// A job's timeline records, as a list of spans, which device worked on the job and when. It is purely diagnostic. The
// leader builds it in memory from grants, heartbeats and reports, starting with the job's first lease in this term, and
// has it stored when the job ends. Each part (a device's work under one lease, identified by a fence) has at most one
// lease span. In the wire messages, Seats are the participants of a split proof.

// addSpan adds a span that ends now to a job's timeline, if it has one.
func (t *Term) addSpan(id fsm.JobID, s *rppv1.Span, from time.Time) {
	if r := t.timelines[id]; r != nil {
		r.Add(s, from, t.cfg.Now())
	}
}

// beginLeaseSpan begins a part's span, and creates the job's timeline if necessary. It does nothing if the part already
// has a span, or if the scheduler does not have the job. other is the job that reason refers to, or zero.
func (t *Term) beginLeaseSpan(p *part, reason string, other scheduler.JobID) {
	if p.span != nil || t.acceptIndexes[p.job] == 0 {
		return
	}
	if t.timelines[p.job] == nil {
		t.timelines[p.job] = new(timeline.Recorder)
	}
	p.span = &rppv1.Span{Kind: timeline.Lease, Name: p.role(), Device: string(p.device), Reason: reason, OtherJob: OtherJob(other)}
	p.span.PlannedShards, p.span.Joined = p.plannedShards(), p.group.GetJoins()
	// A group that resumes and is not open repeats all steps of an invalid proof, and keeps no results.
	p.span.TookOver = p.group.GetResumes() && p.group.GetOpen() && p.group.GetSeat() == 0
	t.addSpan(p.job, p.span, t.cfg.Now())
}

// recordHeartbeat adds what a heartbeat says about its worker's parts to their timelines.
func (t *Term) recordHeartbeat(s *Session, h *internalv1.Heartbeat) {
	beat := timeline.Beat{At: t.cfg.Now(), Every: t.cfg.Heartbeat}
	// A preemptor is an urgent part for which a device pauses its running part, and heartbeats list it as waiting. If
	// an earlier leader granted the preemptor, it did not pass through sendGrant, so the pause is recorded here.
	for _, d := range h.Devices {
		for _, f := range d.Waiting {
			t.beginPause(fenceOf(f))
		}
	}
	for _, m := range h.Parts {
		if p, r := t.partAndRecorder(s, m.Fence); r != nil {
			r.Heard(p.span, beat, m, p.group.GetSeats()) // This adds the prover's steps to the part's span.
			for _, step := range m.Ended {
				t.noteMove(p, fenceOf(m.Fence), step.Name, step.Moved, step.Seat)
			}
		}
	}
}

// partAndRecorder returns the part with fence f and the recorder of its job's timeline. Both are nil unless the part
// belongs to the session's worker. The recorder is also nil if the job has no timeline.
func (t *Term) partAndRecorder(s *Session, f *internalv1.Fence) (*part, *timeline.Recorder) {
	p := t.parts[fenceOf(f)]
	if p == nil || p.worker != s.worker {
		return nil, nil
	}
	return p, t.timelines[p.job]
}

// endLease ends the span of a lease with the given outcome, and withdraws the worker's right to download the witness.
func (t *Term) endLease(f scheduler.Fence, outcome string) {
	delete(t.witnessLeases, f)
	t.endPause(f)
	if p := t.parts[f]; p != nil {
		timeline.End(p.span, t.cfg.Now(), outcome)
	}
}

// recordReport ends a part's span with the outcome in its report. That outcome replaces an earlier outcome, such as
// "lost", because the report is more informative.
func (t *Term) recordReport(p *part, e scheduler.Report, m *internalv1.PartReport) {
	if r := t.timelines[p.job]; r != nil && p.span != nil {
		p.span.Outcome = "" // Clear the earlier outcome, so that endLease sets the new one.
		t.endLease(e.Fence, strings.TrimSuffix(e.Outcome.String()+": "+e.Reason, ": "))
		r.Reported(p.span, t.cfg.Now(), m, p.group.GetSeats())
		for _, entry := range m.Journal.GetEntries() {
			t.noteMove(p, e.Fence, entry.Name, entry.Moved, entry.Seat)
		}
	}
}

// storeTimeline drops the timeline of a job that has left the scheduler. If the job has ended, it first emits the
// effect that stores the timeline, and adds the job's work to the recent activity.
func (t *Term) storeTimeline(id fsm.JobID, j *fsm.Job) {
	if r := t.timelines[id]; r != nil && j != nil && !j.IsLive() {
		t.emit(StoreTimeline{j, r.Timeline(t.cfg.Now(), jobplan.NotReported)})
		t.activity.Add(r.Work(id, t.cfg.Now()))
	}
	delete(t.timelines, id)
}

// Timeline returns the timeline of a live job, or nil if the job has had no lease in this term.
func (t *Term) Timeline(id fsm.JobID) *rppv1.Timeline {
	if r := t.timelines[id]; r != nil {
		return r.Timeline(t.cfg.Now(), "")
	}
	return nil
}

// LeaseTimeline is like Timeline, but omits all steps within the leases, and does not count the dropped spans.
func (t *Term) LeaseTimeline(id fsm.JobID) *rppv1.Timeline {
	if r := t.timelines[id]; r != nil {
		return r.Leases(t.cfg.Now())
	}
	return nil
}

// RecentActivity returns what the devices have done during the last minutes of this term.
func (t *Term) RecentActivity() timeline.Recent {
	now := t.cfg.Now()
	var live []*timeline.Work
	for _, id := range sortedJobIDs(t.timelines) {
		live = append(live, t.timelines[id].LiveWork(id, now))
	}
	return t.activity.Recent(now, live)
}
