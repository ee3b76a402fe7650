package leaderstate

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/scheduler"
)

// The scheduler decides which device works on which job, but it does not talk to workers. This file turns its decisions
// about leases into messages, and adds what a worker needs from the replicated state. A typical lease goes like this:
//
//	leader -> worker  Grant    prove this job on this device (sendGrant)
//	leader -> worker  Renewal  the answer to each heartbeat, which extends the lease (sendRenewal)
//	worker -> leader  Report   the outcome (handleReport)
//	leader -> worker  Taken    the worker may discard its report (ackReport)
//
// A part is a device's work on one job under one lease: a whole proof, or a share of a split proof. A fence (the Raft
// term and a sequence number) identifies the lease. In the wire messages, a Crew is the group of devices of a split
// proof, and Seat is a rank in the group, where 0 is the coordinator.

// part is the leader's record of a lease that a worker may hold. It enters Term.parts when the leader grants the lease
// (sendGrant), adopts it from a worker's earlier session (addDirective), or gets a report with an unknown fence
// (handleReport). It then has these states:
//
//   - Leased: the worker may be computing. It may download the witness if the part is in Term.witnessLeases.
//   - Ended (endLease): the lease was revoked or lost. The worker may no longer download the witness, but it may still
//     report, or announce the part in a new session.
//   - Reported: the worker keeps its report, and repeats it in each new session, until the leader acknowledges it.
type part struct {
	job            fsm.JobID
	worker         scheduler.WorkerID
	device         scheduler.DeviceID
	epoch          uint64           // the generation of the circuit keys that the lease uses; 0 if unknown
	reported       bool             // a report has arrived, and has not been acknowledged
	resultObserved bool             // the Observer has the result, so a repeated report is not counted again
	awaitsCommit   bool             // the acknowledgement waits until the job's suspects are in the log (suspects.go)
	grantedAt      time.Time        // zero unless sendGrant created this record
	group          *internalv1.Crew // nil for an unsplit proof that no device may join
	span           *rppv1.Span      // the lease's span in the job's timeline; may be nil
	pauseSpan      *rppv1.Span      // the latest pause that this part caused or underwent (pause.go)
	moves          []shardMove      // what a coordinator has reported so far (moves.go)
}

// sendGrant records a lease that the scheduler has granted, and sends the grant to the worker if the job can start.
func (t *Term) sendGrant(a scheduler.Grant) {
	j := t.replicatedJob(fsm.JobID(a.Job))
	// An operator can put a job on hold, by freezing its family of circuits or by quarantining its witness. The job may
	// then finish a running attempt, but must not start another. It leaves the scheduler until the hold ends.
	if j != nil && t.isHeld(j) && !t.isRunning(j.ID) {
		t.removeJob(j.ID, nil)
		t.step(scheduler.Dropped{Worker: a.Worker, Fence: a.Fence}) // on behalf of the worker, which never gets the grant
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
	if s == nil { // An earlier action of the same scheduler step has closed the session.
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
	t.addJobDetails(g, j, a)
	// A small witness travels in the grant. A device that joins a running proof gets the witness from its group.
	inline := jobspec.KindOfJob(&j.Statement).Witness == jobspec.FromVoters && j.WitnessBytes <= inlineWitnessBytes && !a.Joins
	t.sendAfterWelcome(Send{s, &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Grant{Grant: g}}, inline})
}

// addJobDetails adds to the grant g what the worker needs in order to reserve memory and to obtain the job's inputs.
func (t *Term) addJobDetails(g *internalv1.Grant, j *fsm.Job, a scheduler.Grant) {
	if c := t.circuitOf(j); c.ValuesBytes != 0 { // The circuit has preprocessed values.
		g.CircuitValuesDigest = c.ValuesDigest[:]
		g.CircuitPieces, g.CircuitValuesBytes = []byte(c.Pieces), c.ValuesBytes
	}
	g.QuotientBytes = j.SplitProfile.WireBytes // the size of the quotient, which each helper of a split proof needs
	kind := jobspec.KindOfJob(&j.Statement)
	// PeakBytes is the predicted peak memory. If no case applies, it stays 0, and the worker makes its own prediction.
	userDefined := kind.Key == jobspec.RegisteredKey
	unsplit := a.Participants == nil
	switch {
	case a.Open: // Other devices may still join the group.
		g.PeakBytes, g.WitnessBytes = a.PeakBytes, j.WitnessBytes
	case unsplit && (userDefined || g.Plan != nil): // A plan says how to prove (plans.go).
		g.PeakBytes = a.PeakBytes
	case userDefined:
		g.PeakBytes = j.MemoryBytes
	}
	// The cluster does not store the witness of an attached job. A client sends (feeds) it directly to the worker, so the
	// grant lists the clients that may do so.
	if kind.Witness == jobspec.FromCaller {
		g.Attached, g.WitnessBytes = true, j.WitnessBytes
		for _, id := range t.callers[j.ID] {
			if g.Crew.GetSeat() == 0 { // the helpers get the witness from the group
				g.Feeders = append(g.Feeders, id[:])
			}
		}
	}
}

// addChildProofs adds to the grant of an aggregation's node the digests of the child proofs that the worker must
// download. It does nothing for other jobs.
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

// isRunning reports whether the job has an unreported part that is a whole proof or a coordinator's part.
func (t *Term) isRunning(id fsm.JobID) bool {
	for _, p := range t.parts {
		if p.job == id && !p.reported && p.group.GetSeat() == 0 {
			return true
		}
	}
	return false
}

// WithdrawGrant ends a lease whose grant could not be completed or sent. The scheduler gets the outcome Unavailable,
// because neither the job nor the worker is at fault.
func (t *Term) WithdrawGrant(s *Session, g *internalv1.Grant, why error) {
	t.cfg.Log.Warn("grant withdrawn", "job", scheduler.JobID(g.Job), "device", g.Device, "error", why)
	t.endLease(fenceOf(g.Fence), "withdrawn")
	t.removePart(fenceOf(g.Fence))
	t.step(scheduler.Report{
		Worker: s.worker, Device: scheduler.DeviceID(g.Device), Job: scheduler.JobID(g.Job), Fence: fenceOf(g.Fence),
		Outcome: scheduler.Unavailable, Code: string(fault.Of(why).Code), Reason: why.Error(),
	})
}

// AuthorizeWitnessRead returns an error unless the worker may download the job's witness under the given lease.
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

// sendRenewal answers the worker's latest heartbeat with the list of the renewed leases.
func (t *Term) sendRenewal(a scheduler.Renew) {
	s := t.sessions[a.Worker]
	if s == nil {
		return
	}
	t.sendAfterWelcome(Send{To: s, Message: &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Renewal{Renewal: &internalv1.Renewal{
		Heartbeat: s.heartbeatSequence, LeaseMs: t.cfg.Scheduler.Lease.Milliseconds(), Fences: protoFences(a.Fences),
	}}}})
}

// addDirective tells a reconnected worker what to do with a part that it still holds. The worker has announced the part
// in its Hello message, the scheduler has decided about it, and addDirective adds that decision to the answering Welcome.
//
// A part that may keep computing gets a new fence, so its record moves from decision.Fence to decision.Renewed. Access
// to the witness moves with it, but only if this term had granted that access. Otherwise a worker could read a witness
// just by announcing a part.
func (t *Term) addDirective(decision scheduler.Directive) {
	s := t.sessions[decision.Worker]
	if s == nil {
		return
	}
	d := &internalv1.Directive{Order: orders[decision.Order]}
	if decision.Order != scheduler.Idle {
		d.Fence = protoFence(decision.Fence)
	}
	keepsComputing := decision.Order == scheduler.KeepComputing
	announced := s.resident[decision.Fence] // a new record, made from the Hello
	// If this term already tracks the part, the new record replaces the old one, and inherits its state.
	if old := t.parts[decision.Fence]; old != nil && old.worker == decision.Worker {
		if announced != nil && announced.job == old.job {
			announced.span, announced.resultObserved = old.span, old.resultObserved
			if keepsComputing && announced.span != nil && !old.reported {
				announced.span.Outcome = "" // Reopen the span, which may have been ended as lost.
			}
			if keepsComputing && t.witnessLeases[decision.Fence] != nil {
				t.witnessLeases[decision.Renewed] = announced
			}
		}
		t.removePart(decision.Fence)
	}
	if keepsComputing {
		d.Renewed = protoFence(decision.Renewed)
		t.parts[decision.Renewed] = announced
		t.beginLeaseSpan(announced, decision.Reason, scheduler.JobID{})
	}
	s.directives = append(s.directives, d)
}

// ackReport removes a part, and sends Taken to its worker, which may then discard its report.
func (t *Term) ackReport(f scheduler.Fence) {
	p := t.parts[f]
	if p == nil {
		return
	}
	t.removePart(f)
	t.send(p.worker, takenMessage(f))
}

// removePart stops tracking a part.
func (t *Term) removePart(f scheduler.Fence) {
	t.endPause(f)
	delete(t.parts, f)
	delete(t.witnessLeases, f)
}

func takenMessage(f scheduler.Fence) *internalv1.LeaderMessage {
	return &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Taken{Taken: &internalv1.Taken{Fence: protoFence(f)}}}
}
