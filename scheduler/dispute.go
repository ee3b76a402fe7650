package scheduler

import (
	"fmt"
	"slices"
)

// A part's output is a pure function of the job, so two different digests mean that a device computes wrongly. If both
// devices run the same build, the reference device of a voter decides. Otherwise the device with the other build is
// drained, and no device is blamed.

// dispute is a question that waits for a reference result. It outlives its job.
type dispute struct {
	results []result
	witness string // a worker's report of an invalid witness, if the question is about the witness
}

// compare compares a new result with the job's earlier results, and remembers it.
func (p *checks) compare(j *job, r result) {
	for _, old := range j.checks.results {
		if old.digest != r.digest && !slices.Contains(j.checks.rejected, old.digest) {
			p.differ(j, old, r)
		}
	}
	j.checks.remember(r)
}

// differ handles two different proofs of one job.
func (p *checks) differ(j *job, a, b result) {
	if a.build != b.build {
		odd := p.foreign(a, b)
		p.s.quarantine.drainDevice(odd, "the device runs a different build and made a different proof for the same job: install the cluster's build")
		return
	}
	p.askReference(j, a, b)
}

// foreign returns the result that is not from the cluster's build. If neither or both are, it returns b, the later
// result.
func (p *checks) foreign(a, b result) result {
	if a.build != p.s.config.Build && b.build == p.s.config.Build {
		return a
	}
	return b
}

// askReference requests a reference proof to decide between results. It returns false if no voter can make that proof.
func (p *checks) askReference(j *job, disputed ...result) bool {
	if j.attached() {
		p.s.note(Decision{Kind: "dispute", Job: j.ID, Reason: "two proofs differ, but no voter has the witness, so no reference proof was requested"})
		return false
	}
	if j.Cells > AuditCellsMax && slices.ContainsFunc(disputed, func(r result) bool { return r.split }) || p.s.groups.oversized(j) {
		p.s.note(Decision{Kind: "dispute", Job: j.ID, Reason: "two proofs differ, but the job is too heavy for a voter, so no reference proof was requested"})
		return false
	}
	d := p.disputes[j.ID]
	if d == nil {
		if len(p.disputes) >= disputesMax {
			p.s.note(Decision{Kind: "dispute", Job: j.ID, Reason: "too many disputes are open, so no reference proof was requested"})
			return false
		}
		d = &dispute{}
		p.disputes[j.ID] = d
		p.s.counters.Disputes++
		reason := fmt.Sprintf("%s and %s made different proofs with the same build", disputed[0].device, disputed[1].device)
		p.s.note(Decision{Kind: "dispute", Job: j.ID, Device: disputed[1].device, From: disputed[0].device, Reason: reason})
		p.s.do(RunReference{Job: j.ID, Reason: reason})
	}
	for _, r := range disputed {
		if len(d.results) < resultsMax && !slices.ContainsFunc(d.results, func(known result) bool { return known.fence == r.fence }) {
			d.results = append(d.results, r)
		}
	}
	return true
}

// referenceAnswered handles the result of a voter's reference device.
func (p *checks) referenceAnswered(e ReferenceResult) {
	d := p.disputes[e.Job]
	if d == nil {
		return
	}
	delete(p.disputes, e.Job)
	j := p.s.jobs[e.Job]
	waiting := j != nil && j.state == JobDisputed
	if d.witness != "" {
		if waiting {
			p.witnessJudged(j, d, e)
		}
		return
	}
	if e.Err != "" {
		p.s.note(Decision{Kind: "reference", Job: e.Job, Reason: "no reference proof was made, so no device is blamed: " + clip(e.Err)})
		if waiting {
			p.conclude(j, j.likelier())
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
				p.s.groups.exclude(id)
			}
			continue
		}
		p.s.quarantine.accuse(r.device, r.worker, "its proof differs from the reference proof of the same build")
	}
	switch {
	case !waiting:
	case winner >= 0:
		p.conclude(j, d.results[winner])
	default:
		if p.s.blame.countAttempt(j) {
			p.s.fail(j, CodeAttempts, fmt.Sprintf("no device reproduced the reference proof in %s", plural(j.blame.attempts, "attempt")))
			return
		}
		p.newRound(j, 1, "no device reproduced the reference proof")
	}
}

// rejected handles a proof that the voters have refused. The job runs again on two devices at once, and their proofs
// show which device is at fault. A second rejection fails the job.
func (p *checks) rejected(e ProofRejected) {
	j := p.s.jobs[e.Job]
	if j == nil || j.state != JobAssembled || j.checks.assembled.digest != e.ProofDigest {
		return
	}
	p.s.counters.Rejections++
	if d := p.s.byID[j.checks.assembled.device]; d != nil {
		d.verified = false
	}
	reason := fmt.Sprintf("the voters rejected the proof from %s (%s): %s", j.checks.assembled.device, clip(e.Code), clip(e.Reason))
	p.s.note(Decision{Kind: "rejected", Job: j.ID, Device: j.checks.assembled.device, Reason: reason})
	j.checks.rejected = append(j.checks.rejected, e.ProofDigest)
	if len(j.checks.rejected) > 1 {
		p.s.fail(j, CodeProofRejected, reason+"; an earlier proof was also rejected")
		return
	}
	if j.attached() || p.s.groups.oversized(j) { // Such a job has only one attempt at a time.
		j.checks.repeatedOnce = true
		if d := p.s.byID[j.checks.assembled.device]; d != nil {
			j.blame.avoid(d)
		}
		p.newRound(j, 1, reason)
		return
	}
	p.newRound(j, 2, reason)
}

// judge compares the proofs of a round that repeats a rejected or sampled proof. It returns false while a second proof
// may still arrive.
func (p *checks) judge(j *job) bool {
	if len(j.checks.round) < j.checks.wanted && (len(j.leases) > 0 || p.s.another(j)) {
		return false
	}
	p.s.dequeue(j)
	p.s.cancelAll(j, "the comparison is done")
	if len(j.checks.round) < 2 || j.checks.round[0].digest == j.checks.round[1].digest {
		p.conclude(j, j.likelier())
		return true
	}
	a, b := j.checks.round[0], j.checks.round[1]
	if a.build != b.build {
		odd := p.foreign(a, b)
		p.differ(j, a, b)
		if odd.fence == a.fence {
			a = b
		}
		p.conclude(j, a)
		return true
	}
	p.s.setState(j, JobDisputed)
	j.decision = decided("two devices disagree: a reference proof will decide")
	if !p.askReference(j, a, b) {
		p.conclude(j, j.likelier())
	}
	return true
}

// judgeAlone ends the wait for a second proof if no second device exists.
func (p *checks) judgeAlone(j *job) bool {
	return j.checks.wanted > 1 && len(j.checks.round) == 1 && p.judge(j)
}

// conclude ends a comparison with the result r, and blames the device that made the rejected proof. If r equals that
// proof, all devices agree, so the job fails and no device is blamed.
func (p *checks) conclude(j *job, r result) {
	if j.sampling() && p.s.quarantine.bars(r.device, r.worker) {
		p.newRound(j, 1, "the device was quarantined while its proof waited for the sample check")
		return
	}
	j.checks.wanted = 1
	if slices.Contains(j.checks.rejected, r.digest) {
		p.s.fail(j, CodeProofRejected, fmt.Sprintf("%s made the same proof that the voters rejected", r.device))
		return
	}
	p.blameRejected(j, r)
	reason := "repeated after a rejection"
	if len(j.checks.rejected) == 0 {
		reason = fmt.Sprintf("sample check, proved by %s", plural(len(j.checks.round), "device"))
	}
	p.assemble(j, r, reason)
}

// blameRejected blames the devices whose proofs the voters rejected, given the different proof r.
func (p *checks) blameRejected(j *job, r result) {
	for _, old := range j.checks.results {
		switch {
		case !slices.Contains(j.checks.rejected, old.digest):
		case old.build == r.build:
			p.s.quarantine.accuse(old.device, old.worker, "the voters rejected its proof, and the same build made a different proof on another device")
		default:
			p.s.quarantine.drainDevice(old, "the device runs a different build, and the voters rejected its proof")
		}
	}
}
