package scheduler

import (
	"fmt"
	"slices"
	"time"
)

// A hiding (zero-knowledge) proof conceals its witness with random masks. A faulty worker that omits a mask can make a
// proof that is valid but reveals the witness, and nothing checks the masks if it proves alone on a CPU. In a split
// proof, which a coordinator computes with helpers, the masks are checked. If a split proof fails a check, one of its
// workers is faulty, and retrying the job on that worker alone could leak the witness unnoticed.
//
// The scheduler usually does not know which worker is faulty, so it bars all of them from the job, as suspects. An
// audit, which repeats the proof's steps to find the wrong result, can clear the others later. For example:
//
//	event                                             suspects   may prove the job
//	A, B and C share the proof; A reports it invalid  A, B, C    other workers only
//	the audit finds that B was faulty                 B          A, C and other workers
//
// The scheduler learns of a failed check from the coordinator's report, from the rejection of the finished proof, or
// from a worker that reconnects. Each source has a failedCheckIn method, whose result goes to addSuspects.

// suspectsWait is how long a job waits if only its suspects could prove it. An audit may clear some of them meanwhile,
// and other workers may reconnect.
const suspectsWait = time.Minute

// Suspects lists the workers that may have caused a failed check in a split proof of a hiding (zero-knowledge) job. A
// value is immutable; a change replaces it.
type Suspects struct {
	Revision uint32     // grows with each change
	Workers  []WorkerID // sorted
}

// has reports whether the worker is listed. A nil list is empty.
func (s *Suspects) has(w WorkerID) bool { return s != nil && slices.Contains(s.Workers, w) }

// suspicion is the policy that keeps a hiding job away from its suspects.
//
// It owns Job.Suspects. These invariants hold after each step:
//
//   - No suspect of a job has a live lease of it. The exception is a dismissed helper: its coordinator has reported,
//     and the leader still awaits the helper's journal of its steps, for the audit.
//   - jobs has an entry for each job that has Job.Suspects and has not ended.
type suspicion struct {
	s    *Scheduler
	jobs []*suspectedJob
}

// suspectedJob is a job's state in the policy suspicion.
type suspectedJob struct {
	job *job
	// latestSuspects has the workers that the latest failed check of this term added. An audit can clear only those.
	latestSuspects []WorkerID
}

// failedCheck names the workers that may have made an attempt's proof invalid. The zero value means that no check has
// failed. addSuspects ignores it unless the job is hiding.
type failedCheck struct {
	job     *job
	workers []WorkerID
	report  Fence // the fence of the report of the failure; zero if there was no report
}

// failedCheckInReport returns the failed check that a coordinator's report shows, if any. It must be called before the
// report is handled. The report counts even if its lease has ended.
func (p *suspicion) failedCheckInReport(r Report) failedCheck {
	j := p.s.jobs[r.Job]
	if !r.InvalidProof || j == nil {
		return failedCheck{}
	}
	// Take the group of the report's lease or, if that is gone, the job's latest group. The report counts only if it
	// comes from that group's coordinator, which is participant 0.
	group := j.groupState.latest
	if l := p.s.leases[r.Fence]; l != nil && l.job == j {
		group = l.group
	}
	fromCoordinator := group != nil && group.participants[0].Device == r.Device && group.participants[0].Worker == r.Worker
	if !fromCoordinator {
		return failedCheck{}
	}
	return failedCheck{job: j, workers: group.contributors(), report: r.Fence}
}

// failedCheckInRejection returns the failed check that the voters' rejection of a split proof shows, if any. It must be
// called before the rejection is handled. The voters are the Raft members, which verify each proof. An honest
// coordinator would have verified the proof first, so only its worker is suspected.
func (p *suspicion) failedCheckInRejection(e ProofRejected) failedCheck {
	j := p.s.jobs[e.Job]
	isCurrentProof := j != nil && j.state == JobAssembled && j.checks.assembled.digest == e.ProofDigest
	if !isCurrentProof || !j.checks.assembled.split {
		return failedCheck{}
	}
	return failedCheck{job: j, workers: []WorkerID{j.checks.assembled.worker}}
}

// failedCheckInResident returns the failed check that a reconnecting coordinator announces, if any. r describes work
// that the worker still has. The worker has been ordered to drop that work, so no report of the failure will arrive.
func (p *suspicion) failedCheckInResident(w *worker, r Resident) failedCheck {
	j, d := p.s.jobs[r.Job], p.s.deviceByID[r.Device]
	coordinatorFailedCheck := r.InvalidProof && !r.IsHelper && r.hasValidRank()
	isOwnDevice := d != nil && d.worker == w
	if !coordinatorFailedCheck || j == nil || !isOwnDevice {
		return failedCheck{}
	}
	// The claim counts only if this leader granted the job to the device, or an earlier leader may have.
	fromEarlierTerm := r.Fence.Term < p.s.term
	isFirstReconnection := !w.newcomer && !p.s.hadSession[w.id] // The worker predates this term, and is only now back.
	mayBeEarlierGrant := fromEarlierTerm && isFirstReconnection
	if !j.wasLeasedTo(d) && !mayBeEarlierGrant {
		return failedCheck{}
	}
	check := failedCheck{job: j}
	for _, participant := range r.Participants {
		check.workers = append(check.workers, participant.Worker)
	}
	return check
}

// addSuspects adds the workers of a failed check to a hiding job's suspects, and cancels their leases of the job.
func (p *suspicion) addSuspects(c failedCheck) {
	j := c.job
	if j == nil || !j.Hides {
		return
	}
	distinct := slices.Compact(slices.Sorted(slices.Values(c.workers)))
	added := slices.DeleteFunc(distinct, j.Suspects.has)
	if len(added) == 0 {
		return
	}
	all := added
	if j.Suspects != nil {
		all = slices.Sorted(slices.Values(slices.Concat(j.Suspects.Workers, added)))
	}
	reason := fmt.Sprintf("a split has failed a check, so the job is kept from %s", namesOf(added))
	p.setSuspects(j, all, c.report, reason)
	if j.state == JobEnded { // The suspects are recorded, but an ended job is not tracked.
		return
	}
	p.untrack(j)
	p.jobs = append(p.jobs, &suspectedJob{job: j, latestSuspects: added})
	j.groupState.clearTakeoverCandidates() // The former helpers must not resume the proof.
	for _, l := range slices.Concat(j.leases, j.groupState.helpers) {
		if !l.dismissed && j.Suspects.has(l.device.worker.id) {
			p.s.cancelLease(l, reason)
			p.s.requeueIfNeeded(j, reason)
		}
	}
}

// handleAudited clears the suspects that an audit has shown to be innocent. If the audit blames one of a job's latest
// suspects, the others among them are cleared, provided that they took part in the audited proof.
func (p *suspicion) handleAudited(e Audited) {
	hasDeviceOf := func(devices []DeviceID, w WorkerID) bool {
		return slices.ContainsFunc(devices, func(id DeviceID) bool { return id.worker() == w })
	}
	isFaulty := func(w WorkerID) bool { return hasDeviceOf(e.Faulty, w) }
	for _, tracked := range p.jobs {
		appliesToJob := e.Job == tracked.job.ID || e.Job == JobID{} // An audit without a job ID applies to each job.
		if !appliesToJob || !slices.ContainsFunc(tracked.latestSuspects, isFaulty) {
			continue
		}
		var cleared []WorkerID
		for _, w := range tracked.latestSuspects {
			if !isFaulty(w) && hasDeviceOf(e.Participants, w) {
				cleared = append(cleared, w)
			}
		}
		if len(cleared) == 0 {
			continue
		}
		isCleared := func(w WorkerID) bool { return slices.Contains(cleared, w) }
		tracked.latestSuspects = slices.DeleteFunc(slices.Clone(tracked.latestSuspects), isCleared)
		remaining := slices.DeleteFunc(slices.Clone(tracked.job.Suspects.Workers), isCleared)
		reason := fmt.Sprintf("the faulty participant is known, so %s may prove the job again", namesOf(cleared))
		p.setSuspects(tracked.job, remaining, Fence{}, reason)
	}
}

// setSuspects replaces the job's suspects, and emits RecordSuspects so that Raft replicates the change. report is the
// fence (lease ID) of the report that caused the change, or zero.
func (p *suspicion) setSuspects(j *job, workers []WorkerID, report Fence, reason string) {
	next := &Suspects{Revision: 1, Workers: workers}
	if j.Suspects != nil {
		next.Revision += j.Suspects.Revision
	}
	p.s.cohorts.separate(j)
	j.Suspects = next
	p.s.strandedCheckAt = p.s.now // The change may leave the job without a usable device, or give it one.
	p.s.recordDecision(Decision{Kind: "suspect", Job: j.ID, Reason: reason})
	p.s.emit(RecordSuspects{Job: j.ID, Suspects: *next, Report: report, Reason: reason})
}

// track starts to track a newly accepted job if it already has suspects, as it may from an earlier term.
func (p *suspicion) track(j *job) {
	if j.Suspects != nil {
		p.jobs = append(p.jobs, &suspectedJob{job: j})
	}
}

func (p *suspicion) untrack(j *job) {
	p.jobs = slices.DeleteFunc(p.jobs, func(c *suspectedJob) bool { return c.job == j })
}

// isBlockedBySuspects reports whether the job has suspects, and could be proved if they were allowed. The caller has
// already found that the other workers cannot prove it.
func (p *suspicion) isBlockedBySuspects(j *Job) bool {
	if j.Suspects == nil {
		return false
	}
	unsuspected := *j
	unsuspected.Suspects = nil
	return !p.s.groups.need(&unsuspected).isStranded()
}

// describe returns the reason to show for a job that only its suspects could prove.
func (s *Suspects) describe() string {
	return fmt.Sprintf("a split of this hiding proof has failed a check, so %s may be faulty and could reveal the witness, "+
		"and the other workers cannot prove the job: add a worker", namesOf(s.Workers))
}

func namesOf(workers []WorkerID) string {
	names := make([]string, len(workers))
	for i, w := range workers {
		names[i] = string(w)
	}
	return joinAbridged(names)
}
