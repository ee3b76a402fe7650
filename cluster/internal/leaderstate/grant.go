package leaderstate

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/timeline"
	"rpp-node/cluster/jobspec"
	"rpp-node/scheduler"
)

// part is a lease that the worker may hold.
type part struct {
	job            fsm.JobID
	worker         scheduler.WorkerID
	device         scheduler.DeviceID
	epoch          uint64 // of the job's keys; 0 if that is not known
	reported       bool   // its report waits for the job's end
	resultObserved bool   // the observer knows its result, which the worker repeats in each session
	awaitsCommit   bool   // its report waits until the job's suspects are recorded
	grantedAt      time.Time
	group          *internalv1.Crew // nil for a whole proof
	span           *rppv1.Span      // in its job's timeline
	pauseSpan      *rppv1.Span      // the latest pause in which it was the guest or the paused part
}

func (t *Term) sendGrant(a scheduler.Grant) {
	j := t.job(fsm.JobID(a.Job))
	if j != nil && t.isHeld(j) && !t.isRunning(j.ID) { // it was under way when its family was frozen, and is to be tried again
		t.removeJob(j.ID, nil)
		t.step(scheduler.Dropped{Worker: a.Worker, Fence: a.Fence}) // which the worker never heard of
		return
	}
	now := t.cfg.Now()
	p := &part{job: fsm.JobID(a.Job), worker: a.Worker, device: a.Device, grantedAt: now, group: t.protoGroup(a)}
	t.beginLeaseSpan(p, a.Reason, a.Other)
	t.parts[a.Fence], t.witnessLeases[a.Fence] = p, p
	t.beginPause(a.Fence)
	if j != nil {
		p.epoch = j.Epoch
		if a.First {
			t.cfg.Observer.Granted(scheduler.Class(j.Class).String(), a.Waited)
			t.traceSpan(p.job, SpanQueue, now.Add(-a.Waited))
			t.addSpan(p.job, &rppv1.Span{Kind: timeline.Queue}, now.Add(-a.Waited))
		}
	}
	s := t.sessions[a.Worker]
	if s == nil { // it left in this very step
		return
	}
	g := &internalv1.Grant{
		Job: a.Job[:], Fence: protoFence(a.Fence), Device: string(a.Device), PredictedMs: a.Predicted.Milliseconds(), Preempts: a.Preempts,
		LeaseMs: a.Lease.Milliseconds(), TimeLimitMs: a.TimeLimit.Milliseconds(), Alone: a.Alone, Reason: a.Reason, Crew: p.group,
		TotalTimeLimitMs: a.TotalTimeLimit.Milliseconds(), Plan: protoPlan(a.Plan),
	}
	if j == nil {
		t.WithdrawGrant(s, g, fault.New(fault.CodeNoJob, "job %s no longer exists", a.Job))
		return
	}
	g.Spec, g.WitnessDigest, g.Epoch = j.Spec, j.WitnessDigest[:], j.Epoch
	if err := t.addChildProofs(g, j); err != nil {
		t.WithdrawGrant(s, g, err)
		return
	}
	if c := t.circuitOf(j); c.ValuesBytes != 0 {
		g.CircuitValuesDigest = c.ValuesDigest[:]
		g.CircuitPieces, g.CircuitValuesBytes = []byte(c.Pieces), c.ValuesBytes
	}
	g.QuotientBytes = j.SplitProfile.WireBytes
	kind := jobspec.KindOfJob(&j.Statement)
	if kind.Key == jobspec.RegisteredKey {
		g.PeakBytes = j.MemoryBytes
	}
	if a.Participants == nil && (kind.Key == jobspec.RegisteredKey || g.Plan != nil) {
		g.PeakBytes = a.PeakBytes
	}
	if a.Open {
		g.PeakBytes, g.WitnessBytes = a.PeakBytes, j.WitnessBytes
	}
	if kind.Witness == jobspec.FromCaller {
		g.Attached, g.WitnessBytes = true, j.WitnessBytes
		for _, id := range t.callers[j.ID] {
			if p.group.GetSeat() == 0 { // the helpers get the witness from the group
				g.Feeders = append(g.Feeders, id[:])
			}
		}
	}
	inline := kind.Witness == jobspec.FromVoters && j.WitnessBytes <= inlineWitnessBytes && !a.Joins
	t.sendAfterWelcome(Send{s, &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Grant{Grant: g}}, inline})
}

// addChildProofs tells the worker of a node of an aggregate which proofs it must download.
func (t *Term) addChildProofs(g *internalv1.Grant, j *fsm.Job) (err error) {
	if jobspec.KindOfJob(&j.Statement).Witness != jobspec.FromChildren {
		return nil
	}
	var digests []fsm.Digest
	t.cfg.State.View(func(s *fsm.State) { digests, err = jobspec.ChildProofs(s, j) })
	for _, d := range digests {
		g.ChildProofs = append(g.ChildProofs, d[:])
	}
	return err
}

// isRunning tells whether a device holds the job, before another gets it as well.
func (t *Term) isRunning(id fsm.JobID) bool {
	for _, p := range t.parts {
		if p.job == id && !p.reported && p.group.GetSeat() == 0 {
			return true
		}
	}
	return false
}

// WithdrawGrant ends a lease that could not be handed over: no fault of the job or the worker.
func (t *Term) WithdrawGrant(s *Session, g *internalv1.Grant, why error) {
	t.cfg.Log.Warn("grant withdrawn", "job", scheduler.JobID(g.Job), "device", g.Device, "error", why)
	t.endLease(fenceOf(g.Fence), "withdrawn")
	t.removePart(fenceOf(g.Fence))
	t.step(scheduler.Report{
		Worker: s.worker, Device: scheduler.DeviceID(g.Device), Job: scheduler.JobID(g.Job), Fence: fenceOf(g.Fence),
		Outcome: scheduler.Unavailable, Code: string(fault.Of(why).Code), Reason: why.Error(),
	})
}

// AuthorizeWitnessRead says whether a worker holds a lease whose witness this is.
func (t *Term) AuthorizeWitnessRead(worker string, job fsm.JobID, fence scheduler.Fence) error {
	if p := t.witnessLeases[fence]; p == nil || p.job != job || string(p.worker) != worker {
		return fault.New(fault.CodeNoLease, "worker %s does not hold a lease on job %x with fence %s", worker, job[:6], fence)
	}
	return nil
}

func revokeMessage(a scheduler.Revoke) *internalv1.LeaderMessage {
	return &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Revoke{Revoke: &internalv1.Revoke{
		Fence: protoFence(a.Fence), Reason: a.Reason, IfUnstarted: a.IfUnstarted, JobEnded: a.JobEnded,
	}}}
}

// sendRenewal answers a heartbeat.
func (t *Term) sendRenewal(a scheduler.Renew) {
	s := t.sessions[a.Worker]
	if s == nil {
		return
	}
	t.sendAfterWelcome(Send{To: s, Message: &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Renewal{Renewal: &internalv1.Renewal{
		Heartbeat: s.heartbeatSequence, LeaseMs: t.cfg.Scheduler.Lease.Milliseconds(), Fences: protoFences(a.Fences),
	}}}})
}

// addDirective is part of the answer to Hello. A part is the worker's by the scheduler's word,
// not by the worker's. A part that this term has not granted opens no witness: a worker that
// really got it from an earlier leader has the witness, or else hands the part back.
func (t *Term) addDirective(a scheduler.Directive) {
	s := t.sessions[a.Worker]
	if s == nil {
		return
	}
	d := &internalv1.Directive{Order: orders[a.Order]}
	if a.Order != scheduler.Idle {
		d.Fence = protoFence(a.Fence)
	}
	if p := t.parts[a.Fence]; p != nil && p.worker == a.Worker {
		if r := s.resident[a.Fence]; r != nil && r.job == p.job {
			r.span, r.resultObserved = p.span, p.resultObserved
			if r.span != nil && !p.reported && a.Order == scheduler.KeepComputing { // The lease may have counted as lost.
				r.span.Outcome = ""
			}
			if t.witnessLeases[a.Fence] != nil && a.Order == scheduler.KeepComputing {
				t.witnessLeases[a.Renewed] = r
			}
		}
		t.removePart(a.Fence)
	}
	if a.Order == scheduler.KeepComputing {
		d.Renewed = protoFence(a.Renewed)
		t.parts[a.Renewed] = s.resident[a.Fence]
		t.beginLeaseSpan(s.resident[a.Fence], a.Reason, scheduler.JobID{})
	}
	s.directives = append(s.directives, d)
}

// ackReport tells the worker that a report need not be kept.
func (t *Term) ackReport(f scheduler.Fence) {
	p := t.parts[f]
	if p == nil {
		return
	}
	t.removePart(f)
	t.send(p.worker, takenMessage(f))
}

// removePart forgets a part.
func (t *Term) removePart(f scheduler.Fence) {
	t.endPause(f)
	delete(t.parts, f)
	delete(t.witnessLeases, f)
}

func takenMessage(f scheduler.Fence) *internalv1.LeaderMessage {
	return &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Taken{Taken: &internalv1.Taken{Fence: protoFence(f)}}}
}
