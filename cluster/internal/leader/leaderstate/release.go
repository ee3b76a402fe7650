package leaderstate

import (
	"errors"
	"slices"
	"time"

	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// To release a proof is to make it final and visible to clients. The leader sends the proof to voters (the Raft
// members), which verify it and answer with a rejection, or store it and sign a receipt. With receipts from a quorum,
// the leader proposes a ReleaseJob command:
//
//	beginRelease -> requestReceipts -> ReceiptAnswered -> applyVerdict -> propose(ReleaseJob)

// pendingRelease is a finished proof that has not been released yet. It collects receipts while proposing is false.
// Once a quorum has signed, proposing is true, and no more receipts are requested. If the state machine refuses the
// command, commandRefused clears proposing again. The pendingRelease is dropped when the job is removed, the voters
// reject the proof, the disk loses it, or the scheduler chooses another proof.
type pendingRelease struct {
	job             fsm.JobID
	assembler       fsm.NodeID // the worker that reported the proof
	file            []byte     // nil if the proof is on the disk
	bytes           int
	digest          fsm.Digest
	gather          Gather    // chooses the voters to ask, and counts their answers
	retryAt         time.Time // when to call gather.Next again; if zero, in the next requestReceipts, and no timer is set
	proposing       bool      // the ReleaseJob command has been proposed
	proposalRefused bool      // the command was refused, so the verdict must be applied again at retryAt
	startedAt       time.Time
}

// beginRelease begins to collect receipts for the proof that the scheduler has chosen among those in receivedProofs.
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
		t.step(scheduler.ProofLost{Job: a.Job, ProofDigest: a.ProofDigest, Reason: majority.ErrProofLost.Error()})
		return
	}
	delete(t.receivedProofs, id) // The scheduler has compared the other proofs, so they are no longer needed.
	// Seams.gather returns its argument, unless a test has replaced the Gather.
	t.pendingReleases[id] = &pendingRelease{
		job: id, assembler: proof.node, file: proof.file, bytes: proof.bytes, digest: proof.digest,
		gather: t.cfg.Seams.gather(majority.NewGather(proof.node, t.cfg.Voters())), startedAt: t.cfg.Now(),
	}
}

// requestReceipts emits the receipt requests that are due, and sets t.receiptRetryAt to the time of the next retry.
func (t *Term) requestReceipts() {
	now := t.cfg.Now()
	t.receiptRetryAt = time.Time{}
	for _, id := range sortedJobIDs(t.pendingReleases) {
		pending := t.pendingReleases[id]
		// pending is nil if a verdict in an earlier iteration has removed the entry.
		if pending == nil || pending.proposing {
			continue
		}
		if !pending.retryAt.After(now) {
			var due []majority.Asking
			due, pending.retryAt = pending.gather.Next(now)
			if pending.proposalRefused {
				pending.proposalRefused = false
				t.applyVerdict(pending, pending.gather.Verdict())
			}
			for _, q := range due {
				t.emit(RequestReceipt{q.Voter, majority.ReceiptRequest{Job: pending.job, File: pending.file, Digest: pending.digest}, pending})
			}
		}
		if !pending.retryAt.IsZero() && (t.receiptRetryAt.IsZero() || pending.retryAt.Before(t.receiptRetryAt)) {
			t.receiptRetryAt = pending.retryAt
		}
	}
}

// ReceiptAnswered handles the result of a RequestReceipt effect. If err is nil, r is a receipt that the caller has
// already checked. A *majority.Rejection means that the voter refuses the proof. Any other error means that the voter
// gave no answer.
func (t *Term) ReceiptAnswered(q RequestReceipt, r fsm.Receipt, err error) {
	pending, voter := q.pending, q.Voter
	if t.pendingReleases[pending.job] != pending {
		return // The release has ended or was replaced since the request.
	}
	var rejection *majority.Rejection
	switch {
	case err == nil:
		t.applyVerdict(pending, pending.gather.Signed(r))
	case errors.As(err, &rejection):
		t.cfg.Log.Error("proof rejected", append(t.proofLogAttrs(pending.job), "voter", voter, "code", rejection.Code, "reason", rejection.Reason)...)
		t.applyVerdict(pending, pending.gather.Rejected(voter, rejection.Code))
	case errors.Is(err, majority.ErrProofLost) && !pending.proposing:
		delete(t.pendingReleases, pending.job)
		t.ackReportsOfJob(pending.job)
		t.step(scheduler.ProofLost{Job: scheduler.JobID(pending.job), ProofDigest: pending.digest, Reason: err.Error()})
	default:
		t.cfg.Log.Warn("could not get a receipt from a voter", "job", pending.job, "voter", voter, "error", err)
		pending.gather.Failed(voter, t.cfg.Now())
		pending.retryAt = time.Time{} // The next requestReceipts asks gather when to try this voter again.
	}
}

// proofLogAttrs returns the leading attributes of a log line about a job's proof.
func (t *Term) proofLogAttrs(id fsm.JobID) []any {
	attrs := []any{"target", "plonky3", "job", id}
	if j := t.replicatedJob(id); j != nil {
		attrs = append(attrs, "family", j.Family, "epoch", j.Epoch)
	}
	return attrs
}

// applyVerdict proposes the release if the voters have accepted the proof, and reports the rejection to the scheduler
// if they have refused it. It does nothing while the verdict is open or the release is being proposed.
func (t *Term) applyVerdict(pending *pendingRelease, v majority.Verdict) {
	switch {
	case pending.proposing: // A late answer changes nothing.
	case v == majority.Released:
		pending.proposing = true
		c := &fsm.ReleaseJob{Job: pending.job, ProofDigest: pending.digest, ProofBytes: uint64(pending.bytes), Assembler: pending.assembler, Receipts: pending.gather.Receipts()}
		t.propose(c)
	case v == majority.Refused:
		code, reason := pending.gather.Rejection()
		t.observeRefusedInput("worker", pending.job)
		delete(t.pendingReleases, pending.job)
		t.ackReportsOfJob(pending.job) // Otherwise the worker would report the same proof again instead of proving anew.
		t.step(scheduler.ProofRejected{Job: scheduler.JobID(pending.job), ProofDigest: pending.digest, Code: code, Reason: reason})
	}
}

// observeRefusedInput reports that a job's data has failed a check. Observer.Refused lists the values of what.
func (t *Term) observeRefusedInput(what string, id fsm.JobID) {
	t.cfg.Observer.Refused(what, t.replicatedJob(id))
}

// ackReportsOfJob acknowledges all reports of a job, so that the workers can discard them. A report is the outcome of
// a part (one device's work on the job), and a fence is the ID of that part's lease.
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
