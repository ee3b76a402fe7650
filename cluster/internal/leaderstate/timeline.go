package leaderstate

import (
	"strings"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/timeline"
	"rpp-node/scheduler"
)

// addSpan adds a span that ends now to a job's timeline, if it has one.
func (t *Term) addSpan(id fsm.JobID, s *rppv1.Span, from time.Time) {
	if r := t.timelines[id]; r != nil {
		r.Add(s, from, t.cfg.Now())
	}
}

// beginLeaseSpan begins a part's span, unless it has one.
func (t *Term) beginLeaseSpan(p *part, reason string, other scheduler.JobID) {
	if p.span != nil || t.acceptIndexes[p.job] == 0 {
		return
	}
	if t.timelines[p.job] == nil {
		t.timelines[p.job] = new(timeline.Recorder)
	}
	p.span = &rppv1.Span{Kind: timeline.Lease, Name: p.role(), Device: string(p.device), Reason: reason, OtherJob: OtherJob(other)}
	p.span.PlannedShards, p.span.Joined = p.plannedShards(), p.group.GetJoins()
	t.addSpan(p.job, p.span, t.cfg.Now())
}

// recordHeartbeat adds what a heartbeat says about its worker's parts to their timelines.
func (t *Term) recordHeartbeat(s *Session, h *internalv1.Heartbeat) {
	beat := timeline.Beat{At: t.cfg.Now(), Every: t.cfg.Heartbeat}
	for _, d := range h.Devices { // A guest that an earlier leader has granted is among the waiting parts.
		for _, f := range d.Waiting {
			t.beginPause(fenceOf(f))
		}
	}
	for _, m := range h.Parts {
		if p, r := t.partAndRecorder(s, m.Fence); r != nil {
			r.Heard(p.span, beat, m, p.group.GetSeats())
		}
	}
	if len(h.Parts) > 0 {
		return
	}
	for _, d := range h.Devices {
		if p, r := t.partAndRecorder(s, d.Running); r != nil {
			r.Staged(p.span, beat, time.Duration(d.RunningMs)*time.Millisecond, d.Stage)
		}
	}
}

// partAndRecorder returns a worker's own part with the recorder of its job, which is nil if there is no such part.
func (t *Term) partAndRecorder(s *Session, f *internalv1.Fence) (*part, *timeline.Recorder) {
	p := t.parts[fenceOf(f)]
	if p == nil || p.worker != s.worker {
		return nil, nil
	}
	return p, t.timelines[p.job]
}

// endLease ends the span of a lease, and the right to read its witness.
func (t *Term) endLease(f scheduler.Fence, outcome string) {
	delete(t.witnessLeases, f)
	t.endPause(f)
	if p := t.parts[f]; p != nil {
		timeline.End(p.span, t.cfg.Now(), outcome)
	}
}

// recordReport ends it by its report, which says more than whatever has ended it before.
func (t *Term) recordReport(p *part, e scheduler.Report, m *internalv1.PartReport) {
	if r := t.timelines[p.job]; r != nil && p.span != nil {
		p.span.Outcome = ""
		t.endLease(e.Fence, strings.TrimSuffix(e.Outcome.String()+": "+e.Reason, ": "))
		r.Reported(p.span, t.cfg.Now(), m, p.group.GetSeats())
	}
}

// storeTimeline lets the timeline of a job go that the scheduler has no more.
func (t *Term) storeTimeline(id fsm.JobID, j *fsm.Job) {
	if r := t.timelines[id]; r != nil && j != nil && !j.IsLive() {
		t.emit(StoreTimeline{j, r.Timeline(t.cfg.Now(), timeline.NotReported)})
		t.activity.Add(r.Work(id, t.cfg.Now()))
	}
	delete(t.timelines, id)
}

// Timeline is that of a live job; nil if it has had no lease in this term.
func (t *Term) Timeline(id fsm.JobID) *rppv1.Timeline {
	if r := t.timelines[id]; r != nil {
		return r.Timeline(t.cfg.Now(), "")
	}
	return nil
}

// LeaseTimeline is Timeline without the steps.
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
