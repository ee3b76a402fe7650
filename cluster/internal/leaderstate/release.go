package leaderstate

import (
	"errors"
	"slices"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/release"
	"rpp-node/scheduler"
)

// pendingRelease is a finished proof on its way to release.
type pendingRelease struct {
	job             fsm.JobID
	assembler       fsm.NodeID
	file            []byte
	digest          fsm.Digest
	gather          Gather
	retryAt         time.Time // when a voter may be asked again; zero if all have been asked
	proposing       bool      // receipts suffice
	proposalRefused bool      // the state machine did not accept the release: judge again
	startedAt       time.Time
}

// beginRelease begins to collect receipts.
func (t *Term) beginRelease(a scheduler.Assembled) {
	id := fsm.JobID(a.Job)
	if t.pendingReleases[id] != nil && t.pendingReleases[id].digest == a.ProofDigest {
		return
	}
	var proof *receivedProof
	for _, b := range t.receivedProofs[id] {
		if b.digest == a.ProofDigest {
			proof = b
		}
	}
	if proof == nil {
		t.step(scheduler.ProofLost{Job: a.Job, ProofDigest: a.ProofDigest, Reason: "the leader no longer has the proof file"})
		return
	}
	delete(t.receivedProofs, id) // the others are not needed any more: they have been compared
	t.pendingReleases[id] = &pendingRelease{
		job: id, assembler: proof.node, file: proof.file, digest: proof.digest,
		gather: t.cfg.Seams.gather(release.NewGather(proof.node, t.cfg.Voters())), startedAt: t.cfg.Now(),
	}
}

// requestReceipts puts the questions that are due to the voters.
func (t *Term) requestReceipts() {
	now := t.cfg.Now()
	t.receiptRetryAt = time.Time{}
	for _, id := range sortedJobIDs(t.pendingReleases) {
		a := t.pendingReleases[id]
		if a == nil || a.proposing {
			continue
		}
		if !a.retryAt.After(now) {
			var list []release.Asking
			list, a.retryAt = a.gather.Next(now)
			if a.proposalRefused {
				a.proposalRefused = false
				t.applyVerdict(a, a.gather.Verdict())
			}
			for _, q := range list {
				t.emit(RequestReceipt{q.Voter, release.ReceiptRequest{Job: a.job, File: a.file, Digest: a.digest}, a})
			}
		}
		if !a.retryAt.IsZero() && (t.receiptRetryAt.IsZero() || a.retryAt.Before(t.receiptRetryAt)) {
			t.receiptRetryAt = a.retryAt
		}
	}
}

// ReceiptAnswered takes a voter's answer: a receipt that is checked, a *release.Rejection, or why there is neither.
func (t *Term) ReceiptAnswered(q RequestReceipt, r fsm.Receipt, err error) {
	a, voter := q.pending, q.Voter
	if t.pendingReleases[a.job] != a {
		return // it is over
	}
	var rejection *release.Rejection
	switch {
	case err == nil:
		t.applyVerdict(a, a.gather.Signed(r))
	case errors.As(err, &rejection):
		t.cfg.Log.Error("proof rejected", append(t.proofLogAttrs(a.job), "voter", voter, "code", rejection.Code, "reason", rejection.Reason)...)
		t.applyVerdict(a, a.gather.Rejected(voter, rejection.Code))
	default:
		t.cfg.Log.Warn("could not get a receipt from a voter", "job", a.job, "voter", voter, "error", err)
		a.gather.Failed(voter, t.cfg.Now())
		a.retryAt = time.Time{}
	}
}

// proofLogAttrs begins a log line about the proof of a job.
func (t *Term) proofLogAttrs(id fsm.JobID) []any {
	attrs := []any{"target", "plonky3", "job", id}
	if j := t.job(id); j != nil {
		attrs = append(attrs, "family", j.Family, "epoch", j.Epoch)
	}
	return attrs
}

// applyVerdict acts on what the answers amount to.
func (t *Term) applyVerdict(a *pendingRelease, v release.Verdict) {
	switch {
	case a.proposing:
	case v == release.Released:
		a.proposing = true
		c := &fsm.ReleaseJob{Job: a.job, ProofDigest: a.digest, ProofBytes: uint64(len(a.file)), Assembler: a.assembler, Receipts: a.gather.Receipts()}
		t.propose(c)
	case v == release.Refused:
		code, reason := a.gather.Rejection()
		t.observeRefusedInput("worker", a.job)
		delete(t.pendingReleases, a.job)
		t.ackReportsOfJob(a.job) // or the worker would report the same proof again, instead of proving
		t.step(scheduler.ProofRejected{Job: scheduler.JobID(a.job), ProofDigest: a.digest, Code: code, Reason: reason})
	}
}

// observeRefusedInput tells the observer of something that is not what it claims to be.
func (t *Term) observeRefusedInput(what string, id fsm.JobID) {
	t.cfg.Observer.Refused(what, t.job(id))
}

// ackReportsOfJob tells workers that reports of the job need not be kept.
func (t *Term) ackReportsOfJob(id fsm.JobID) {
	var reported []scheduler.Fence
	for fence, p := range t.parts {
		if p.job == id && p.reported {
			reported = append(reported, fence)
		}
	}
	slices.SortFunc(reported, scheduler.Fence.Compare)
	for _, fence := range reported {
		t.ackReport(fence)
	}
}
