package scheduler

import (
	"fmt"
	"slices"
)

// This file handles a device's claim that a job's witness is invalid. A faulty device could make that claim falsely, so
// the claim is confirmed where possible: by another worker, or else by a voter (a Raft member), which tries to prove
// the job itself. A device whose claim turns out to be false is quarantined or drained.

// handleInvalidWitness handles a device's report that the witness violates a constraint. The first case that applies
// decides what happens to the job:
//
//	another worker has reported the same                              it fails
//	another worker is proving it                                      that attempt continues
//	another worker has not tried it yet                               it is queued again
//	it needs a group, and has fewer than invalidReportsMax reports    it is queued again
//	its witness is attached (sent to workers only, not to voters)     it fails unconfirmed
//	it needs a group of devices, so it is too large for a voter       it fails unconfirmed
//	otherwise                                                         a voter checks the witness
func (p *checks) handleInvalidWitness(j *job, d *device, r Report) {
	otherWorkerAgrees := slices.ContainsFunc(j.checks.invalidOn, func(id DeviceID) bool { return id.worker() != d.worker.id })
	if len(j.checks.invalidOn) < invalidReportsMax {
		j.checks.invalidOn = append(j.checks.invalidOn, d.id)
	}
	j.blame.avoid(d)
	reason := fmt.Sprintf("invalid witness, reported by %s", d.id)
	if r.Reason != "" {
		reason += ": " + truncateReason(r.Reason)
	}
	p.s.counters.InvalidWitnesses++
	p.s.recordDecision(Decision{Kind: "invalid-witness", Job: j.ID, Device: d.id, Fence: r.Fence, Reason: reason})
	switch {
	case otherWorkerAgrees:
		p.s.failJob(j, CodeInvalidWitness, reason+"; a second worker agrees")
	case j.leasesNeeded() == 0 && slices.ContainsFunc(j.leases, func(l *lease) bool { return !j.blame.avoids(l.device) }):
		// Another worker is already proving the job.
	case p.s.hasUntriedWorker(j) || p.s.groups.isOversized(j) && len(j.checks.invalidOn) < invalidReportsMax:
		p.s.requeueIfNeeded(j, reason+"; another worker will check the witness")
	case j.isAttached():
		p.s.failJob(j, CodeInvalidWitness, reason+"; there is no other worker to ask, and no voter has the witness")
	case p.s.groups.isOversized(j):
		p.s.failJob(j, CodeInvalidWitness, reason+"; no other worker has coordinated the job, and it is too heavy for a voter")
	default:
		p.requestWitnessCheck(j, d, reason)
	}
}

// requestWitnessCheck asks a voter whether the witness is invalid, because no other worker can check it. Such an open
// question is a dispute, and the voter's run of the prover is a reference run. If the job already has a dispute or there
// are too many, the job is charged an attempt and retried instead.
func (p *checks) requestWitnessCheck(j *job, d *device, reason string) {
	if p.disputes[j.ID] != nil || len(p.disputes) >= disputesMax {
		p.s.blame.countAttempt(j)
		p.retryUncheckedWitness(j, reason, "the voter is busy with other jobs")
		return
	}
	p.s.dequeue(j)
	p.s.cancelJobLeases(j, "a voter is checking whether the witness is invalid")
	p.s.setState(j, JobDisputed)
	j.decision = decisionText(reason + "; a voter will check the witness, because there is no other worker")
	p.disputes[j.ID] = &dispute{witnessReport: reason}
	p.s.counters.Disputes++
	p.s.recordDecision(Decision{Kind: "dispute", Job: j.ID, Device: d.id, Reason: j.decision.String()})
	p.s.emit(RunReference{Job: j.ID, Reason: j.decision.String()})
}

// handleWitnessResult handles the voter's answer about a witness.
func (p *checks) handleWitnessResult(j *job, d *dispute, e ReferenceResult) {
	switch {
	case e.InvalidWitness:
		p.s.failJob(j, CodeInvalidWitness, d.witnessReport+"; a voter agrees")
	case e.TooHeavy && !p.s.hasUntriedWorker(j):
		p.s.failJob(j, CodeInvalidWitness, d.witnessReport+"; there is no other worker to ask, and the job is too heavy for a voter")
	case e.Err != "": // The voter could not check the witness.
		p.s.blame.countAttempt(j)
		p.retryUncheckedWitness(j, d.witnessReport, truncateReason(e.Err))
	default: // The voter has made a proof, so the reports were false.
		p.s.recordDecision(Decision{Kind: "reference", Job: j.ID, Reason: "the witness is valid: a voter has made a proof from it"})
		for _, id := range slices.Clone(j.checks.invalidOn) {
			p.s.quarantine.proposeDevice(id, id.worker(), "it reported a witness as invalid, but a voter made a proof from that witness")
		}
		j.checks.invalidOn = nil
		p.newRound(j, 1, "a voter found that the witness is valid")
	}
}

// retryUncheckedWitness queues a job whose witness no voter could check for one new proof (a new round), or fails it if
// it has no attempts left.
func (p *checks) retryUncheckedWitness(j *job, reportedReason, why string) {
	if j.blame.attempts >= p.s.config.AttemptsMax {
		p.s.failJob(j, CodeAttempts, fmt.Sprintf("%s; there is no other worker to ask, and no voter could check the witness: %s", reportedReason, why))
		return
	}
	p.newRound(j, 1, reportedReason+"; no voter could check the witness: "+why)
}

// blameFalseInvalidReports is called when the voters have verified and released a job's proof, which shows that its
// witness was valid. It proposes a quarantine for each known device that reported the witness as invalid. A device whose
// build matches neither the device that made the proof nor the leader is only drained (given no new work), because the
// difference in builds may explain its report.
func (p *checks) blameFalseInvalidReports(j *job) {
	for _, id := range j.checks.invalidOn {
		d := p.s.deviceByID[id]
		switch {
		case d == nil:
		case d.build == j.checks.assembled.build, d.build == p.s.config.Build:
			p.s.quarantine.proposeDevice(d.id, d.worker.id, "it reported a witness as invalid, but a proof from that witness was released")
		default:
			p.s.quarantine.drainDevice(result{device: d.id, worker: d.worker.id, build: d.build}, "the device runs a different build and reported a witness as invalid, but a proof from that witness was released")
		}
	}
}
