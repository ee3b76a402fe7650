package scheduler

import "slices"

// checks is the policy that decides which proof goes to the voters, and whether a witness is invalid. It repeats rejected
// and sampled proofs, and compares the results.
//
// It also owns jobChecks. These invariants hold after each step:
//
//   - There are at most disputesMax disputes, and an attached job has none.
//   - Each dispute has requested one reference result, whose arrival ends it.
type checks struct {
	s        *Scheduler
	disputes map[JobID]*dispute
}

// jobChecks is a job's state in the policy checks. A round begins whenever the job is queued to be proved anew.
type jobChecks struct {
	// proofsWanted is the number of proofs that this round needs: 2 after a rejection and for a sample, and otherwise 1.
	proofsWanted int
	// roundResults has the results of this round, and results has the latest resultsMax results of all rounds.
	roundResults, results []result
	// assembled is the result that was last sent to the voters.
	assembled result
	// rejectedDigests has the digests of the first and the latest proof that the voters have refused.
	rejectedDigests [][32]byte
	// rejectedFrom is the worker that made the first of those proofs.
	rejectedFrom WorkerID
	// verified is set once the voters have released the assembled proof.
	verified bool
	// repeatedOnce is set if a single attempt repeats a rejected proof. The release of a different proof then shows
	// which device to blame.
	repeatedOnce bool
	// invalidOn has at most invalidReportsMax devices that have reported the witness as invalid.
	invalidOn []DeviceID
}

// result is a proof that a device has made.
type result struct {
	device  DeviceID
	worker  WorkerID
	build   string
	fence   Fence
	digest  [32]byte
	split   bool
	helpers []DeviceID // of a split proof
}

func (r result) participants() []DeviceID { return append(slices.Clip(r.helpers), r.device) }

func (c *jobChecks) recordResult(r result) {
	if len(c.results) == resultsMax {
		c.results = slices.Delete(c.results, 0, 1)
	}
	c.results = append(c.results, r)
}

// repeatOnce lets a single attempt repeat a rejected proof, instead of two.
func (c *jobChecks) repeatOnce() { c.proofsWanted, c.repeatedOnce = 1, true }

// handleProof handles a proof. The first proof of a round goes to the voters, unless the round repeats a rejected or sampled
// proof. In that case, it waits for the second proof.
func (p *checks) handleProof(j *job, r result) {
	j.checks.roundResults = append(j.checks.roundResults, r)
	if p.takeSample(j, r) {
		p.compareWithEarlier(j, r)
		j.checks.proofsWanted = 2
	} else if j.checks.proofsWanted > 1 {
		j.checks.recordResult(r)
	}
	if j.checks.proofsWanted > 1 {
		if !p.tryResolveRound(j) {
			p.s.requeueIfNeeded(j, "a second device must repeat the proof")
		}
		return
	}
	p.compareWithEarlier(j, r)
	p.assemble(j, r, "proved by "+string(r.device))
}

// assemble chooses the job's proof, and sends it to the voters.
func (p *checks) assemble(j *job, r result, reason string) {
	p.s.dequeue(j)
	p.s.cancelJobLeases(j, "another attempt has proved the job")
	p.s.setState(j, JobAssembled)
	j.checks.assembled = r
	j.decision = decisionText(reason)
	p.s.counters.Assembled++
	p.s.recordDecision(Decision{Kind: "assembled", Job: j.ID, Device: r.device, Fence: r.fence, Reason: reason})
	p.s.emit(Assembled{Job: j.ID, Device: r.device, Fence: r.fence, ProofDigest: r.digest, Reason: reason})
}

// handleProofLost proves a job again whose proof bytes are lost. No device is blamed.
func (p *checks) handleProofLost(e ProofLost) {
	j := p.s.jobs[e.Job]
	if j == nil || j.state != JobAssembled || j.checks.assembled.digest != e.ProofDigest {
		return
	}
	p.newRound(j, 1, "the proof was lost: "+truncateReason(e.Reason))
}

// newRound queues the job for another round, which needs the given number of proofs.
func (p *checks) newRound(j *job, wanted int, reason string) {
	j.checks.roundResults, j.checks.proofsWanted = nil, wanted
	p.s.setState(j, JobQueued)
	p.s.enqueue(j, decisionText(reason))
}

// handleReleased trusts the device whose proof the voters have released, and blames the devices that the release shows to be wrong.
func (p *checks) handleReleased(j *job) {
	if d := p.s.deviceByID[j.checks.assembled.device]; d != nil {
		d.verified = true
	}
	p.blameFalseInvalidReports(j)
	if j.state != JobAssembled || slices.Contains(j.checks.rejectedDigests, j.checks.assembled.digest) {
		return
	}
	j.checks.verified = true
	if j.checks.repeatedOnce {
		p.blameRejected(j, j.checks.assembled)
	}
	for _, r := range j.checks.results {
		p.compareAcrossBuilds(j, r)
	}
}
