package leaderstate

import (
	"errors"
	"slices"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/release"
	"rpp-node/scheduler"
)

// assembly is a finished proof on its way to release.
type assembly struct {
	job       fsm.JobID
	assembler fsm.NodeID
	file      []byte
	digest    fsm.Digest
	gather    Gather
	again     time.Time // when a voter may be asked again; zero if all have been asked
	proposing bool      // receipts suffice
	refused   bool      // the state machine did not accept the release: judge again
	since     time.Time
}

// assembled begins to collect receipts.
func (t *Term) assembled(a scheduler.Assembled) {
	id := fsm.JobID(a.Job)
	if t.assemblies[id] != nil && t.assemblies[id].digest == a.ProofDigest {
		return
	}
	var got *arrival
	for _, b := range t.arrivals[id] {
		if b.digest == a.ProofDigest {
			got = b
		}
	}
	if got == nil {
		t.step(scheduler.ProofLost{Job: a.Job, ProofDigest: a.ProofDigest, Reason: "the leader no longer has the proof file"})
		return
	}
	delete(t.arrivals, id) // the others are not needed any more: they have been compared
	t.assemblies[id] = &assembly{
		job: id, assembler: got.node, file: got.file, digest: got.digest,
		gather: t.cfg.Seams.gather(release.NewGather(got.node, t.cfg.Voters())), since: t.cfg.Now(),
	}
}

// requestReceipts puts the questions that are due to the voters.
func (t *Term) requestReceipts() {
	now := t.cfg.Now()
	t.asking = time.Time{}
	for _, id := range jobsOf(t.assemblies) {
		a := t.assemblies[id]
		if a == nil || a.proposing {
			continue
		}
		if !a.again.After(now) {
			var list []release.Asking
			list, a.again = a.gather.Next(now)
			if a.refused {
				a.refused = false
				t.judge(a, a.gather.Verdict())
			}
			for _, q := range list {
				t.do(Question{q.Voter, release.ReceiptRequest{Job: a.job, File: a.file, Digest: a.digest}, a})
			}
		}
		if !a.again.IsZero() && (t.asking.IsZero() || a.again.Before(t.asking)) {
			t.asking = a.again
		}
	}
}

// Answered takes a voter's answer: a receipt that is checked, a *release.Rejection, or why there is neither.
func (t *Term) Answered(q Question, r fsm.Receipt, err error) {
	a, voter := q.about, q.Voter
	if t.assemblies[a.job] != a {
		return // it is over
	}
	var rejection *release.Rejection
	switch {
	case err == nil:
		t.judge(a, a.gather.Signed(r))
	case errors.As(err, &rejection):
		t.cfg.Log.Error("proof rejected", append(t.about(a.job), "voter", voter, "code", rejection.Code, "reason", rejection.Reason)...)
		t.judge(a, a.gather.Rejected(voter, rejection.Code))
	default:
		t.cfg.Log.Warn("could not get a receipt from a voter", "job", a.job, "voter", voter, "error", err)
		a.gather.Failed(voter, t.cfg.Now())
		a.again = time.Time{}
	}
}

// about begins a log line about the proof of a job.
func (t *Term) about(id fsm.JobID) []any {
	line := []any{"target", "plonky3", "job", id}
	if j := t.job(id); j != nil {
		line = append(line, "family", j.Family, "epoch", j.Epoch)
	}
	return line
}

// judge acts on what the answers amount to.
func (t *Term) judge(a *assembly, v release.Verdict) {
	switch {
	case a.proposing:
	case v == release.Released:
		a.proposing = true
		c := &fsm.ReleaseJob{Job: a.job, ProofDigest: a.digest, ProofBytes: uint64(len(a.file)), Assembler: a.assembler, Receipts: a.gather.Receipts()}
		t.propose(c)
	case v == release.Refused:
		code, reason := a.gather.Rejection()
		t.refusedInput("worker", a.job)
		delete(t.assemblies, a.job)
		t.letGo(a.job) // or the worker would report the same proof again, instead of proving
		t.step(scheduler.ProofRejected{Job: scheduler.JobID(a.job), ProofDigest: a.digest, Code: code, Reason: reason})
	}
}

// refusedInput tells the observer of something that is not what it claims to be.
func (t *Term) refusedInput(what string, id fsm.JobID) {
	t.cfg.Observer.Refused(what, t.job(id))
}

// letGo tells workers that reports of the job need not be kept.
func (t *Term) letGo(id fsm.JobID) {
	var reported []scheduler.Fence
	for fence, p := range t.tracked {
		if p.job == id && p.reported {
			reported = append(reported, fence)
		}
	}
	slices.SortFunc(reported, scheduler.Fence.Compare)
	for _, fence := range reported {
		t.taken(fence)
	}
}
