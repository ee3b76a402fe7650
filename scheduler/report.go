package scheduler

import (
	"fmt"
	"slices"
)

// report ends an attempt. One that does not match a living lease changes nothing, except
// that a second digest of one job is evidence.
func (s *Scheduler) report(r Report) {
	l := s.leases[r.Fence]
	switch {
	case l == nil:
		s.discard(r.Fence, "no lease has this fence: the lease expired, was revoked, or is from another term")
		return
	case l.device.worker.id != r.Worker || l.device.id != r.Device || l.job.ID != r.Job:
		s.discard(r.Fence, "the lease belongs to another device or job")
		return
	}
	j, d := l.job, l.device
	if l.unfed() { // The part may have run between two heartbeats.
		s.deviceTime[j.Tenant] += s.believable(l, r.Wall)
	}
	s.free(l)
	s.measureLink(d.worker, r.LinkRate)
	if r.Wrong { // a worker's word is enough against its own device
		s.accuse(d.id, d.worker.id, "its worker reports: "+clip(r.Reason))
	}
	if l.over {
		if r.Outcome == Proved && !l.helps {
			s.compare(j, resultOf(l, r))
		}
		s.discard(r.Fence, "late: "+l.overReason)
		return
	}
	if l.helps {
		s.helped(l, r)
		return
	}
	s.counters.Reports++
	if l.conducts && s.conducted(l, r) {
		return
	}
	if j.sampling() && r.Outcome != Proved { // nothing is held against a job that has a proof
		s.unavailable(j, d, r)
		return
	}
	switch r.Outcome {
	case Proved:
		d.failures = 0
		d.proved++
		if l.unfed() { // the proof came before the next heartbeat
			s.counters.Feeds++
		}
		if !l.preempts { // A guest also starts a process and loads its key.
			s.learn(d, j, l.whole(s.believable(l, r.Wall)))
		}
		s.proved(j, resultOf(l, r))
	case InvalidWitness:
		s.invalid(j, d, r)
	case OutOfMemory:
		s.short(j, d, r.Reason)
	case Crashed:
		s.suspect(j, d, r.Outcome, r.Reason)
	case TimeLimit:
		s.outOfTime(l, r.Reason)
	case BadFeed, FeedStalled:
		s.feedFailed(l, r)
	default:
		s.unavailable(j, d, r)
	}
}

func resultOf(l *lease, r Report) result {
	d := l.device
	made := result{device: d.id, worker: d.worker.id, build: d.build, fence: r.Fence, digest: r.ProofDigest}
	if l.conducts {
		made.split = true
		copy(made.helpers[:], l.job.crew)
	}
	return made
}

func (s *Scheduler) discard(f Fence, reason string) {
	s.counters.Discards++
	s.note(Decision{Kind: "discard", Fence: f, Reason: reason})
	s.do(Discard{Fence: f, Reason: reason})
}

// proved takes a proof. The first one of a round goes to the voters, unless the round
// repeats a rejected or a sampled proof: then it waits for the second.
func (s *Scheduler) proved(j *job, r result) {
	j.round = append(j.round, r)
	if s.sampled(j, r) {
		s.compare(j, r)
		j.wanted = 2
	} else if j.wanted > 1 {
		j.remember(r)
	}
	if j.wanted > 1 {
		if !s.judge(j) {
			s.again(j, "a second device must repeat the proof")
		}
		return
	}
	s.compare(j, r)
	s.assemble(j, r, "proved by "+string(r.device))
}

func (s *Scheduler) assemble(j *job, r result, reason string) {
	s.dequeue(j)
	s.cancelAll(j, "another attempt has proved the job")
	s.setState(j, JobAssembled)
	j.assembled, j.decision = r, reason
	s.counters.Assembled++
	s.note(Decision{Kind: "assembled", Job: j.ID, Device: r.device, Fence: r.fence, Reason: reason})
	s.do(Assembled{Job: j.ID, Device: r.device, Fence: r.fence, ProofDigest: r.digest, Reason: reason})
}

// proofLost proves the job again: the bytes are gone, and nobody is to blame.
func (s *Scheduler) proofLost(e ProofLost) {
	j := s.jobs[e.Job]
	if j == nil || j.state != JobAssembled || j.assembled.digest != e.ProofDigest {
		return
	}
	s.anew(j, 1, "the proof was lost: "+clip(e.Reason))
}

// anew starts another round.
func (s *Scheduler) anew(j *job, wanted int, reason string) {
	j.round, j.wanted = nil, wanted
	s.setState(j, JobQueued)
	s.enqueue(j, reason)
}

// unavailable is an infrastructure outcome: no attempt is used up, the device rests, and
// the job prefers another.
func (s *Scheduler) unavailable(j *job, d *device, r Report) {
	reason := fmt.Sprintf("%s on %s", r.Outcome, d.id)
	if r.Reason != "" {
		reason += ": " + clip(r.Reason)
	}
	s.counters.Unavailable++
	j.avoid(d)
	s.rest(d)
	s.note(Decision{Kind: "unavailable", Job: j.ID, Device: d.id, Fence: r.Fence, Reason: reason})
	s.again(j, reason)
}

// invalid is a device's word that the witness breaks a constraint. It is final once a device
// of another worker agrees. If there is none, a voter checks a stored witness. No voter has an
// attached witness, so in that case one worker's report fails the job.
func (s *Scheduler) invalid(j *job, d *device, r Report) {
	others := slices.ContainsFunc(j.invalid, func(id DeviceID) bool { return id.worker() != d.worker.id })
	if len(j.invalid) < invalidMax {
		j.invalid = append(j.invalid, d.id)
	}
	j.avoid(d)
	reason := fmt.Sprintf("invalid witness, reported by %s", d.id)
	if r.Reason != "" {
		reason += ": " + clip(r.Reason)
	}
	s.counters.InvalidWitnesses++
	s.note(Decision{Kind: "invalid-witness", Job: j.ID, Device: d.id, Fence: r.Fence, Reason: reason})
	switch {
	case others:
		s.fail(j, CodeInvalidWitness, reason+"; a second worker agrees")
	case j.need() == 0 && slices.ContainsFunc(j.leases, func(l *lease) bool { return !j.avoids(l.device) }):
		// Another worker is at it already.
	case s.another(j) || s.oversized(j) && len(j.invalid) < invalidMax:
		s.again(j, reason+"; another worker will check the witness")
	case j.attached():
		s.fail(j, CodeInvalidWitness, reason+"; there is no other worker to ask, and no voter has the witness")
	case s.oversized(j):
		s.fail(j, CodeInvalidWitness, reason+"; no other worker has coordinated the job, and it is too heavy for a voter")
	default:
		s.askWitness(j, d, reason)
	}
}

// askWitness has a voter say whether the witness is invalid, since no other worker can.
func (s *Scheduler) askWitness(j *job, d *device, reason string) {
	if s.disputes[j.ID] != nil || len(s.disputes) >= disputesMax {
		j.attempts++
		s.unsettled(j, reason, "the voter is busy with other jobs")
		return
	}
	s.dequeue(j)
	s.cancelAll(j, "a voter is checking whether the witness is invalid")
	s.setState(j, JobDisputed)
	j.decision = reason + "; a voter will check the witness, because there is no other worker"
	s.disputes[j.ID] = &dispute{witness: reason}
	s.counters.Disputes++
	s.note(Decision{Kind: "dispute", Job: j.ID, Device: d.id, Reason: j.decision})
	s.do(RunReference{Job: j.ID, Reason: j.decision})
}

// witnessJudged is the voter's answer.
func (s *Scheduler) witnessJudged(j *job, d *dispute, e ReferenceResult) {
	switch {
	case e.InvalidWitness:
		s.fail(j, CodeInvalidWitness, d.witness+"; a voter agrees")
	case e.Err != "":
		j.attempts++
		s.unsettled(j, d.witness, clip(e.Err))
	default:
		s.note(Decision{Kind: "reference", Job: j.ID, Reason: "the witness is valid: a voter has made a proof from it"})
		for _, id := range slices.Clone(j.invalid) {
			s.accuse(id, id.worker(), "it reported a witness as invalid, but a voter made a proof from that witness")
		}
		j.invalid = nil
		s.anew(j, 1, "a voter found that the witness is valid")
	}
}

// unsettled has a job whose witness only one worker has judged tried again, for a while.
func (s *Scheduler) unsettled(j *job, said, why string) {
	if j.attempts >= s.config.AttemptsMax {
		s.fail(j, CodeAttempts, fmt.Sprintf("%s; there is no other worker to ask, and no voter could check the witness: %s", said, why))
		return
	}
	s.anew(j, 1, said+"; no voter could check the witness: "+why)
}

// contradicted blames the devices that called the witness of a released proof invalid.
func (s *Scheduler) contradicted(j *job) {
	for _, id := range j.invalid {
		d := s.byID[id]
		switch {
		case d == nil:
		case d.build == j.assembled.build:
			s.accuse(d.id, d.worker.id, "it reported a witness as invalid, but a proof from that witness was released")
		default:
			s.drainDevice(result{device: d.id, worker: d.worker.id, build: d.build}, "the device runs a different build and reported a witness as invalid, but a proof from that witness was released")
		}
	}
}
