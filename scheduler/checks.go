package scheduler

import "slices"

// checks is the policy that deals with devices which may compute wrongly. It chooses which of a job's proofs goes to
// the Raft voters, and decides whether a witness is invalid (witness.go). The chosen proof is called assembled. The
// voters verify it, and then release it as final or reject it.
//
// Proving is deterministic, so a faulty device can be found by proving a job again and comparing the digests. A job is
// therefore proved in rounds. Each round collects one or two proofs, and chooses one of them. The main cases are:
//
//	situation                                                proofs wanted
//	normal                                                   1
//	a GPU's proof is picked for a spot check (takeSample)    2, including that proof
//	the voters have rejected the job's first proof           2, in a new round
//	the same, but the job can run only one attempt at once   1, in a new round (repeatedOnce)
//	the assembled proof's bytes are lost                     1, in a new round
//
// If two proofs from the same software build differ, the policy may open a dispute. A voter settles it by making a
// reference proof (dispute.go).
//
// The policy owns jobChecks. These invariants hold after each step:
//
//   - There are at most disputesMax disputes, and none is about an attached job. Its client sends the witness only to
//     the worker, so no voter could make the reference proof.
//   - Each dispute has requested one reference result, whose arrival ends the dispute.
type checks struct {
	s        *Scheduler
	disputes map[JobID]*dispute
}

// jobChecks is the checks policy's state for one job.
type jobChecks struct {
	// proofsWanted is the number of proofs that this round needs: normally 1, or 2 if they are to be compared.
	proofsWanted int
	// roundResults has the results of this round, and results has the latest resultsMax results of all rounds.
	roundResults, results []result
	// assembled is the result that was last sent to the voters.
	assembled result
	// rejectedDigests has the digests of the first and the latest proof that the voters have refused.
	rejectedDigests [][32]byte
	// rejectedFrom is the worker that made the first rejected proof.
	rejectedFrom WorkerID
	// verified is set once the voters have released the assembled proof.
	verified bool
	// repeatedOnce is set if a rejected proof is repeated by one attempt instead of two. That round has no pair of
	// proofs to compare, so the blame waits until the voters release a different proof (handleReleased).
	repeatedOnce bool
	// invalidOn lists the devices that have reported the witness as invalid, up to invalidReportsMax.
	invalidOn []DeviceID
}

// result is a proof that a device has made.
type result struct {
	device  DeviceID
	worker  WorkerID
	build   string // the worker's software build
	fence   Fence  // the ID of the lease under which the proof was made
	digest  [32]byte
	split   bool
	helpers []DeviceID // if several devices shared the proof (split): all but the coordinator, which is in device
}

func (r result) participants() []DeviceID { return append(slices.Clip(r.helpers), r.device) }

// recordResult adds r to results, and drops the oldest result if the list is full.
func (c *jobChecks) recordResult(r result) {
	if len(c.results) == resultsMax {
		c.results = slices.Delete(c.results, 0, 1)
	}
	c.results = append(c.results, r)
}

// repeatOnce lets a single attempt repeat a rejected proof, instead of two.
func (c *jobChecks) repeatOnce() { c.proofsWanted, c.repeatedOnce = 1, true }

// handleProof handles a device's proof. It goes straight to the voters, unless the round needs a second proof to compare
// it with.
func (p *checks) handleProof(j *job, r result) {
	j.checks.roundResults = append(j.checks.roundResults, r)
	sampled := p.takeSample(j, r)
	switch {
	case sampled: // From now on, the round needs a second proof.
		p.compareWithEarlier(j, r) // This also records r.
		j.checks.proofsWanted = 2
		p.resolveRoundOrRequeue(j)
	case j.checks.proofsWanted > 1: // The round already needed two proofs, which are compared when it is resolved.
		j.checks.recordResult(r)
		p.resolveRoundOrRequeue(j)
	default: // One proof is enough.
		p.compareWithEarlier(j, r)
		p.assemble(j, r, "proved by "+string(r.device))
	}
}

// resolveRoundOrRequeue ends a round that wants two proofs if it can. Otherwise, it asks for the second proof.
func (p *checks) resolveRoundOrRequeue(j *job) {
	resolved := p.tryResolveRound(j)
	if !resolved {
		p.s.requeueIfNeeded(j, "a second device must repeat the proof")
	}
}

// assemble makes r the job's proof, cancels the other attempts, and sends the proof to the voters.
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

// handleProofLost queues a job again if the bytes of its assembled proof are lost. No device is blamed.
func (p *checks) handleProofLost(e ProofLost) {
	j := p.s.jobs[e.Job]
	if j == nil || j.state != JobAssembled || j.checks.assembled.digest != e.ProofDigest {
		return
	}
	p.newRound(j, 1 /* wanted */, "the proof was lost: "+truncateReason(e.Reason))
}

// newRound queues the job for another round, which needs the given number of proofs.
func (p *checks) newRound(j *job, wanted int, reason string) {
	j.checks.roundResults, j.checks.proofsWanted = nil, wanted
	p.s.setState(j, JobQueued)
	p.s.enqueue(j, decisionText(reason))
}

// handleReleased marks the device whose proof the voters have released as trusted. It also blames the devices that the
// release shows to be wrong.
func (p *checks) handleReleased(j *job) {
	if d := p.s.deviceByID[j.checks.assembled.device]; d != nil {
		d.verified = true
	}
	p.blameFalseInvalidReports(j)
	// JobFinished does not say which proof was released. Take it to be the assembled proof, unless the job has left that
	// state or the voters have rejected that digest. In those cases there is nothing to compare the other results with.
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
