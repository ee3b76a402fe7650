package scheduler

import (
	"fmt"
	"slices"
)

// A part's output is a pure function of the job, so two different digests mean that a device computes wrongly. If both
// devices run the same build, the reference device of a voter decides. Otherwise nothing happens to either device
// until the voters have verified one of the proofs.

// dispute is a question that waits for a reference result. It outlives its job.
type dispute struct {
	results       []result
	witnessReport string // a worker's report of an invalid witness, if the question is about the witness
}

// compareWithEarlier compares a new result with the job's earlier results, and remembers it.
func (p *checks) compareWithEarlier(j *job, r result) {
	for _, old := range j.checks.results {
		if old.digest != r.digest && old.build == r.build && !slices.Contains(j.checks.rejectedDigests, old.digest) {
			p.requestReference(j, old, r)
		}
	}
	if j.checks.verified {
		p.compareAcrossBuilds(j, r)
	}
	j.checks.recordResult(r)
}

// compareAcrossBuilds compares a result with the released proof, if another build has made that proof.
func (p *checks) compareAcrossBuilds(j *job, r result) {
	released, rejected := j.checks.assembled, slices.Contains(j.checks.rejectedDigests, r.digest)
	switch {
	case r.build == released.build || r.digest == released.digest:
	case r.build == p.s.config.Build:
		if rejected {
			p.s.quarantine.proposeDevice(r.device, r.worker, "the voters rejected its proof, and released the proof of another device")
		}
	case rejected:
		p.s.quarantine.drainDevice(r, "the device runs a different build, and the voters rejected its proof")
	default:
		p.s.quarantine.drainDevice(r, "the device runs a different build and made a different proof for the same job: install the cluster's build")
	}
}

// mostTrustedResult returns the proof of this round that goes to the voters if no reference proof decides. It distrusts a worker
// whose proof was rejected, then a build that is not the cluster's, and then the GPU whose proof is sampled.
func (p *checks) mostTrustedResult(j *job) result {
	first, last := j.checks.roundResults[0], j.checks.roundResults[len(j.checks.roundResults)-1]
	if j.isSampleCheck() {
		first, last = last, first
	}
	switch {
	case first.digest == last.digest, last.worker == j.checks.rejectedFrom:
		return first
	case first.worker == j.checks.rejectedFrom, first.build != p.s.config.Build && last.build == p.s.config.Build:
		return last
	}
	return first
}

// requestReference requests a reference proof to decide between results. It returns false if no voter can make that proof.
func (p *checks) requestReference(j *job, disputed ...result) bool {
	if j.isAttached() {
		p.s.recordDecision(Decision{Kind: "dispute", Job: j.ID, Reason: "two proofs differ, but no voter has the witness, so no reference proof was requested"})
		return false
	}
	if j.Cells > AuditCellsMax && slices.ContainsFunc(disputed, func(r result) bool { return r.split }) || p.s.groups.isOversized(j) {
		p.s.recordDecision(Decision{Kind: "dispute", Job: j.ID, Reason: "two proofs differ, but the job is too heavy for a voter, so no reference proof was requested"})
		return false
	}
	d := p.disputes[j.ID]
	if d == nil {
		if len(p.disputes) >= disputesMax {
			p.s.recordDecision(Decision{Kind: "dispute", Job: j.ID, Reason: "too many disputes are open, so no reference proof was requested"})
			return false
		}
		d = &dispute{}
		p.disputes[j.ID] = d
		p.s.counters.Disputes++
		reason := fmt.Sprintf("%s and %s made different proofs with the same build", disputed[0].device, disputed[1].device)
		p.s.recordDecision(Decision{Kind: "dispute", Job: j.ID, Device: disputed[1].device, From: disputed[0].device, Reason: reason})
		p.s.emit(RunReference{Job: j.ID, Reason: reason})
	}
	for _, r := range disputed {
		if len(d.results) < resultsMax && !slices.ContainsFunc(d.results, func(known result) bool { return known.fence == r.fence }) {
			d.results = append(d.results, r)
		}
	}
	return true
}

// handleReferenceResult handles the result of a voter's reference device.
func (p *checks) handleReferenceResult(e ReferenceResult) {
	d := p.disputes[e.Job]
	if d == nil {
		return
	}
	delete(p.disputes, e.Job)
	j := p.s.jobs[e.Job]
	waiting := j != nil && j.state == JobDisputed
	if d.witnessReport != "" {
		if waiting {
			p.handleWitnessResult(j, d, e)
		}
		return
	}
	if e.Err != "" {
		p.s.recordDecision(Decision{Kind: "reference", Job: e.Job, Reason: "no reference proof was made, so no device is blamed: " + truncateReason(e.Err)})
		if waiting {
			p.concludeRound(j, p.mostTrustedResult(j))
		}
		return
	}
	winner := -1
	for i, r := range d.results {
		if r.digest == e.ProofDigest {
			winner = i
			continue
		}
		if r.split { // A helper may have skipped a smaller nonce.
			for _, id := range r.participants() {
				p.s.groups.excludeFromGroups(id)
			}
			continue
		}
		p.s.quarantine.proposeDevice(r.device, r.worker, "its proof differs from the reference proof of the same build")
	}
	switch {
	case !waiting:
	case winner >= 0:
		p.concludeRound(j, d.results[winner])
	default:
		if p.s.blame.countAttempt(j) {
			p.s.failJob(j, CodeAttempts, fmt.Sprintf("no device reproduced the reference proof in %s", plural(j.blame.attempts, "attempt")))
			return
		}
		p.newRound(j, 1, "no device reproduced the reference proof")
	}
}

// handleProofRejected handles a proof that the voters have refused. The job runs again on two devices at once, and their proofs
// show which device is at fault. The rejection of a second worker's proof fails the job.
func (p *checks) handleProofRejected(e ProofRejected) {
	j := p.s.jobs[e.Job]
	if j == nil || j.state != JobAssembled || j.checks.assembled.digest != e.ProofDigest {
		return
	}
	p.s.counters.Rejections++
	if d := p.s.deviceByID[j.checks.assembled.device]; d != nil {
		d.verified = false
	}
	reason := fmt.Sprintf("the voters rejected the proof from %s (%s): %s", j.checks.assembled.device, truncateReason(e.Code), truncateReason(e.Reason))
	p.s.recordDecision(Decision{Kind: "rejected", Job: j.ID, Device: j.checks.assembled.device, Reason: reason})
	if len(j.checks.rejectedDigests) > 0 {
		j.checks.rejectedDigests = append(j.checks.rejectedDigests[:1], e.ProofDigest)
		if !p.retryElsewhere(j, j.checks.assembled, reason) {
			p.s.failJob(j, CodeProofRejected, reason+"; an earlier proof was also rejected")
		}
		return
	}
	j.checks.rejectedFrom = j.checks.assembled.worker
	j.checks.rejectedDigests = append(j.checks.rejectedDigests, e.ProofDigest)
	if j.isAttached() || p.s.groups.isOversized(j) { // Such a job has only one attempt at a time.
		j.checks.repeatedOnce = true
		if d := p.s.deviceByID[j.checks.assembled.device]; d != nil {
			j.blame.avoid(d)
		}
		p.newRound(j, 1, reason)
		return
	}
	p.newRound(j, 2, reason)
}

// retryElsewhere queues the job for another worker if all its invalid proofs, of which r is the latest, come from one
// worker. It reports whether it has done so.
func (p *checks) retryElsewhere(j *job, r result, reason string) bool {
	if r.worker != j.checks.rejectedFrom {
		return false
	}
	if d := p.s.deviceByID[r.device]; d != nil {
		j.blame.avoid(d)
	}
	j.checks.roundResults = nil
	others := p.s.hasAlternative(j, func(d *device) bool { return d.worker.id == r.worker })
	if !others && !p.s.groups.isOversized(j) || p.s.blame.countAttempt(j) {
		return false
	}
	j.checks.repeatOnce()
	p.newRound(j, 1, reason)
	return true
}

// tryResolveRound compares the proofs of a round that repeats a rejected or sampled proof. It returns false while a second proof
// may still arrive.
func (p *checks) tryResolveRound(j *job) bool {
	if len(j.checks.roundResults) < j.checks.proofsWanted && (len(j.leases) > 0 || p.s.hasUntriedWorker(j)) {
		return false
	}
	p.s.dequeue(j)
	p.s.cancelJobLeases(j, "the comparison is done")
	if len(j.checks.roundResults) < 2 || j.checks.roundResults[0].digest == j.checks.roundResults[1].digest {
		p.concludeRound(j, p.mostTrustedResult(j))
		return true
	}
	a, b := j.checks.roundResults[0], j.checks.roundResults[1]
	if a.build != b.build {
		p.concludeRound(j, p.mostTrustedResult(j))
		return true
	}
	p.s.setState(j, JobDisputed)
	j.decision = decisionText("two devices disagree: a reference proof will decide")
	if !p.requestReference(j, a, b) {
		p.concludeRound(j, p.mostTrustedResult(j))
	}
	return true
}

// tryResolveWithOneProof ends the wait for a second proof if no second device exists.
func (p *checks) tryResolveWithOneProof(j *job) bool {
	return j.checks.proofsWanted > 1 && len(j.checks.roundResults) == 1 && p.tryResolveRound(j)
}

// concludeRound ends a comparison with the result r, and blames the device that made the rejected proof. If r equals that
// proof, all devices agree, so the job fails and no device is blamed.
func (p *checks) concludeRound(j *job, r result) {
	if j.isSampleCheck() && p.s.quarantine.isQuarantined(r.device, r.worker) {
		p.newRound(j, 1, "the device was quarantined while its proof waited for the sample check")
		return
	}
	j.checks.proofsWanted = 1
	if slices.Contains(j.checks.rejectedDigests, r.digest) {
		reason := fmt.Sprintf("%s made the same proof that the voters rejected", r.device)
		confirmed := slices.ContainsFunc(j.checks.roundResults, func(other result) bool { return other.worker != r.worker && other.digest == r.digest })
		if confirmed || !p.retryElsewhere(j, r, reason) {
			p.s.failJob(j, CodeProofRejected, reason)
		}
		return
	}
	p.blameRejected(j, r)
	reason := "repeated after a rejection"
	if len(j.checks.rejectedDigests) == 0 {
		reason = fmt.Sprintf("sample check, proved by %s", plural(len(j.checks.roundResults), "device"))
	}
	p.assemble(j, r, reason)
}

// blameRejected blames the devices whose proofs the voters rejected, given the different proof r of the same build.
func (p *checks) blameRejected(j *job, r result) {
	for _, old := range j.checks.results {
		if old.build == r.build && slices.Contains(j.checks.rejectedDigests, old.digest) {
			p.s.quarantine.proposeDevice(old.device, old.worker, "the voters rejected its proof, and the same build made a different proof on another device")
		}
	}
}
