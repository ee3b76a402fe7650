package scheduler

import (
	"fmt"
	"slices"
)

// Faulty hardware or software can make a wrong proof. A proof is a pure function of its job, so such a fault shows when
// two proofs of one job differ, or when a proof does not verify. This file finds the faulty device, and decides how the
// job continues.
//
// A job is proved in rounds. A round collects proofs from devices, and sends ("assembles") one of them to the Raft
// voters. They verify it, and either release it to the client or reject it. One proof is normally enough. A round may
// want two after a rejection (handleProofRejected), or as a sample check, in which another device repeats a GPU's proof.
// tryResolveRound then compares the proofs, and the builds (software versions) that made them:
//
//	proofs     builds     outcome
//	equal      any        That proof is chosen.
//	different  equal      A dispute opens: a voter makes a reference proof with the portable CPU kernels. A device whose
//	                      own proof differs from it is quarantined (handleReferenceResult).
//	different  different  mostTrustedResult chooses. Blame waits until a proof is released (compareAcrossBuilds).
//
// For example, the voters reject the proof X from device A. In the next round, B and C, which have A's build, both make
// the proof Y. concludeRound sends Y to the voters, and proposes A for quarantine. Had B and C made X again, the job would
// have failed, and no device would have been blamed.

// dispute is a disagreement that waits for a voter's reference result. It outlives its job, so that a faulty device is
// still found after the job has ended.
type dispute struct {
	results       []result // the conflicting proofs
	witnessReport string   // a worker's report of an invalid witness, if the dispute is about the witness
}

// tryResolveRound compares the proofs of a round that wants two. It concludes the round, or opens a dispute if the
// proofs differ under the same build. It returns false, and does nothing, while a second proof may still arrive.
func (p *checks) tryResolveRound(j *job) bool {
	lacksProof := len(j.checks.roundResults) < j.checks.proofsWanted
	if lacksProof && (len(j.leases) > 0 || p.s.hasUntriedWorker(j)) {
		return false // A device is making the second proof, or another worker still can.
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
	requested := p.requestReference(j, a, b)
	if !requested {
		p.concludeRound(j, p.mostTrustedResult(j))
	}
	return true
}

// tryResolveWithOneProof ends a round that has one of its two proofs if no other worker can make the second. It reports
// whether it has done so.
func (p *checks) tryResolveWithOneProof(j *job) bool {
	awaitsSecondProof := j.checks.proofsWanted > 1 && len(j.checks.roundResults) == 1
	if !awaitsSecondProof {
		return false
	}
	return p.tryResolveRound(j)
}

// concludeRound ends a round with r as the chosen proof. Normally it sends r to the voters, and blames the devices that
// made a rejected proof.
func (p *checks) concludeRound(j *job, r result) {
	if j.isSampleCheck() && p.s.quarantine.isQuarantined(r.device, r.worker) {
		p.newRound(j, 1 /* proof */, "the device was quarantined while its proof waited for the sample check")
		return
	}
	j.checks.proofsWanted = 1
	if slices.Contains(j.checks.rejectedDigests, r.digest) {
		p.retryOrFailRejectedProof(j, r)
		return
	}
	p.blameRejected(j, r)
	reason := "repeated after a rejection"
	if len(j.checks.rejectedDigests) == 0 {
		reason = fmt.Sprintf("sample check, proved by %s", plural(len(j.checks.roundResults), "device"))
	}
	p.assemble(j, r, reason)
}

// compareWithEarlier compares a new result with the job's earlier results, and records it. A different proof from the
// same build may open a dispute, unless the voters have already rejected the earlier proof.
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

// compareAcrossBuilds handles a result that differs from the released proof, and comes from a different build than that
// proof. What happens to the result's device depends on its own build:
//
//   - With the cluster's build, it is quarantined if the voters have rejected its proof.
//   - With any other build, it is drained, so that it gets no more work.
func (p *checks) compareAcrossBuilds(j *job, r result) {
	released := j.checks.assembled
	rejected := slices.Contains(j.checks.rejectedDigests, r.digest)
	switch {
	case r.build == released.build || r.digest == released.digest: // There is no conflict between builds.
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

// mostTrustedResult returns the proof of this round that goes to the voters if no reference proof decides.
func (p *checks) mostTrustedResult(j *job) result {
	results := j.checks.roundResults
	preferred, other := results[0], results[len(results)-1]
	if j.isSampleCheck() { // Prefer the repetition to the proof of the GPU that is being checked.
		preferred, other = other, preferred
	}
	suspect, clusterBuild := j.checks.rejectedFrom, p.s.config.Build
	switch {
	case preferred.digest == other.digest:
		return preferred
	// Above all, avoid the worker whose proof was rejected.
	case other.worker == suspect:
		return preferred
	case preferred.worker == suspect:
		return other
	// Then avoid a build that is not the cluster's.
	case preferred.build != clusterBuild && other.build == clusterBuild:
		return other
	}
	return preferred
}

// requestReference opens a dispute about two or more results, or adds them to the job's open dispute. It returns false
// if no voter can make the reference proof, or if too many disputes are open.
func (p *checks) requestReference(j *job, disputed ...result) bool {
	if j.isAttached() { // The client sends the witness directly to the worker.
		p.s.recordDecision(Decision{Kind: "dispute", Job: j.ID, Reason: "two proofs differ, but no voter has the witness, so no reference proof was requested"})
		return false
	}
	// A split proof was shared by several devices, and an oversized job fits no single device.
	isLargeSplit := j.Cells > AuditCellsMax && slices.ContainsFunc(disputed, func(r result) bool { return r.split })
	if isLargeSplit || p.s.groups.isOversized(j) {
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
		isRecorded := slices.ContainsFunc(d.results, func(known result) bool { return known.fence == r.fence })
		if !isRecorded && len(d.results) < resultsMax {
			d.results = append(d.results, r)
		}
	}
	return true
}

// handleReferenceResult ends a dispute with the voter's result, and blames the devices whose proofs differ from it. If
// the job is waiting for the dispute, it continues with a matching proof, or else is proved again.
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
	winner := p.blameDifferingResults(d, e)
	switch {
	case !waiting: // The job has continued or ended without the reference proof.
	case winner >= 0:
		p.concludeRound(j, d.results[winner])
	default:
		exhausted := p.s.blame.countAttempt(j)
		if exhausted {
			p.s.failJob(j, CodeAttempts, fmt.Sprintf("no device reproduced the reference proof in %s", plural(j.blame.attempts, "attempt")))
			return
		}
		p.newRound(j, 1 /* proof */, "no device reproduced the reference proof")
	}
}

// blameDifferingResults acts against the devices whose proofs differ from the reference proof. It returns the index in
// d.results of a proof that equals the reference proof, or -1.
func (p *checks) blameDifferingResults(d *dispute, reference ReferenceResult) int {
	winner := -1
	for i, r := range d.results {
		if r.digest == reference.ProofDigest {
			winner = i
			continue
		}
		// If several devices shared the proof, any of them may be the cause. For example, a helper may have skipped a
		// smaller nonce in grinding. The participants are therefore only kept out of groups for a while.
		if r.split {
			for _, id := range r.participants() {
				p.s.groups.excludeFromGroups(id)
			}
			continue
		}
		p.s.quarantine.proposeDevice(r.device, r.worker, "its proof differs from the reference proof of the same build")
	}
	return winner
}

// handleProofRejected handles a proof that the voters have refused. After the first rejection, the job normally runs
// again on two devices at once, and their proofs show which device is at fault. A further rejection fails the job,
// unless retryElsewhere can queue it.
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
		// Keep only the first and the latest rejected digest.
		j.checks.rejectedDigests = append(j.checks.rejectedDigests[:1], e.ProofDigest)
		retried := p.retryElsewhere(j, j.checks.assembled, reason)
		if !retried {
			p.s.failJob(j, CodeProofRejected, reason+"; an earlier proof was also rejected")
		}
		return
	}
	j.checks.rejectedFrom = j.checks.assembled.worker
	j.checks.rejectedDigests = append(j.checks.rejectedDigests, e.ProofDigest)
	// A job whose client sends the witness, or which fits no single device, has only one attempt at a time.
	if j.isAttached() || p.s.groups.isOversized(j) {
		j.checks.repeatedOnce = true
		if d := p.s.deviceByID[j.checks.assembled.device]; d != nil {
			j.blame.avoid(d)
		}
		p.newRound(j, 1 /* proof */, reason)
		return
	}
	p.newRound(j, 2 /* proofs */, reason)
}

// retryElsewhere gives a job another round after a repeated failure, if one faulty worker could explain it: the invalid
// proof r must come from the same worker as the first rejected proof. The job also needs a remaining attempt, and either
// another worker or a size that fits no single device (isOversized).
//
// It reports whether it has queued the job. If not, the caller must fail the job, which may already have been changed.
func (p *checks) retryElsewhere(j *job, r result, reason string) bool {
	if r.worker != j.checks.rejectedFrom {
		return false
	}
	if d := p.s.deviceByID[r.device]; d != nil {
		j.blame.avoid(d)
	}
	j.checks.roundResults = nil
	hasOtherWorker := p.s.hasAlternative(j, func(d *device) bool { return d.worker.id == r.worker })
	// hasAlternative finds only devices that hold the whole job, so an oversized job is retried regardless.
	if !hasOtherWorker && !p.s.groups.isOversized(j) {
		return false
	}
	exhausted := p.s.blame.countAttempt(j)
	if exhausted {
		return false
	}
	j.checks.repeatOnce()
	p.newRound(j, 1 /* proof */, reason)
	return true
}

// retryOrFailRejectedProof handles a round whose chosen proof r is one that the voters have already rejected. No device
// is quarantined. The job fails, unless only one worker has made that proof and another worker can try.
func (p *checks) retryOrFailRejectedProof(j *job, r result) {
	reason := fmt.Sprintf("%s made the same proof that the voters rejected", r.device)
	confirmed := slices.ContainsFunc(j.checks.roundResults, func(other result) bool { return other.worker != r.worker && other.digest == r.digest })
	if confirmed {
		p.s.failJob(j, CodeProofRejected, reason)
		return
	}
	retried := p.retryElsewhere(j, r, reason)
	if !retried {
		p.s.failJob(j, CodeProofRejected, reason)
	}
}

// blameRejected quarantines the devices whose proofs the voters rejected, if they run the build that made the different
// proof r.
func (p *checks) blameRejected(j *job, r result) {
	for _, old := range j.checks.results {
		if old.build == r.build && slices.Contains(j.checks.rejectedDigests, old.digest) {
			p.s.quarantine.proposeDevice(old.device, old.worker, "the voters rejected its proof, and the same build made a different proof on another device")
		}
	}
}
