package leaderstate

import (
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/prover/container"
	"rpp-node/scheduler"
)

// A worker sends a report when a part (a device's work on a job under one lease) ends, with a proof or with a failure.
// The worker keeps the report, and repeats it in each new session, until the leader acknowledges it. A fence is the ID
// of a lease. In the wire messages, Seats are the participants of a split proof, and Seat is a rank among them. Rank 0
// is the coordinator, or the only device of an unsplit proof; only that rank delivers a proof.

// verifyProofDigest checks the size and the digest of the proof file in a report, and returns the digest. It does not
// verify the proof.
func verifyProofDigest(r *internalv1.PartReport) (d fsm.Digest, err *fault.Error) {
	if len(r.ProofFile) > container.MaxRegisteredBytes {
		return d, fault.New(fault.CodeTooBig, "the proof file has %d bytes, but the limit is %d", len(r.ProofFile), container.MaxRegisteredBytes)
	}
	d = blake3.Sum256(r.ProofFile)
	if want, ok := digestOf(r.ProofDigest); !ok || want != d {
		return fsm.Digest{}, fault.New(fault.CodeCorrupt, "checksum mismatch in the proof file")
	}
	return d, nil
}

// receivedProof is a proof file from a worker's report. The voters have not verified it yet.
type receivedProof struct {
	node   fsm.NodeID // the worker that reported it
	file   []byte
	digest fsm.Digest
}

// handleReport checks a worker's report, records it, and passes it to the scheduler. Most failures are acknowledged at
// once. A usable proof is acknowledged only when its job leaves the scheduler or the proof is discarded or rejected, so
// that the job need not be proved again if this leader fails before the release.
func (t *Term) handleReport(s *Session, e scheduler.Report, m Message) {
	r := m.raw.GetReport()
	epoch, file := r.Epoch, r.ProofFile
	// A corrupt proof file ends the attempt but not the session, because the worker would only repeat the same report
	// in its next session.
	if m.proofErr != nil {
		t.cfg.Log.Error("refused a worker's report of a proof", "target", "plonky3", "worker", s.worker, "job", fsm.JobID(e.Job), "epoch", epoch, "fence", e.Fence, "error", m.proofErr)
		t.cfg.Observer.Refused("worker", nil)
		e.Outcome, e.Code, e.Reason = scheduler.Unavailable, string(m.proofErr.Code), m.proofErr.Error()
	}
	id := fsm.JobID(e.Job)
	j, p := t.job(id), t.parts[e.Fence]
	// The epoch is the generation of the circuit's keys. An older worker omits it, and uses the epoch of its lease.
	if epoch == 0 && p != nil {
		epoch = p.epoch
	}
	if e.Outcome == scheduler.Proved && t.isEpochOver(j, epoch) {
		err := fault.New(fault.CodeKeyEpoch, "the lease uses key epoch %d of the family, which has ended", epoch)
		t.cfg.Log.Warn("report refused", "target", "plonky3", "worker", s.worker, "job", id, "fence", e.Fence, "epoch", epoch, "error", err)
		e.Outcome, e.Code, e.Reason = scheduler.Unavailable, string(err.Code), err.Error()
	}
	if p != nil && p.worker != s.worker {
		t.cfg.Log.Warn("a worker reported a part that another worker holds", "worker", s.worker, "fence", e.Fence, "holder", p.worker)
		// Acknowledge the report, so that the sender stops repeating it, but leave the real holder's record alone.
		t.send(s.worker, takenMessage(e.Fence))
		return
	}
	// A proof file is kept only if it comes from a lease on this job. Otherwise any worker could displace the real
	// proof from receivedProofs with garbage.
	mayDeliverProof := p != nil && p.job == id && p.group.GetSeat() == 0
	// acceptIndexes is non-zero for the jobs that the scheduler has.
	proved := e.Outcome == scheduler.Proved && t.acceptIndexes[id] != 0 && mayDeliverProof
	if p != nil && !p.reported && p.job == id {
		t.recordViolation(id, r)
		t.observeAttempt(p, j, e, r)
	}
	// The lease is unknown. It is tracked so that the report can be acknowledged; the scheduler decides what it means.
	if p == nil {
		p = &part{job: id, worker: s.worker, device: e.Device}
		t.parts[e.Fence] = p
	}
	if !p.reported && p.job == id {
		t.recordReport(p, e, r)
		t.recordJournal(p, r.Journal)
	}
	// Translate the ranks that the device could not connect to into device IDs.
	for i, participant := range p.group.GetSeats() {
		if slices.Contains(r.Unreached, uint32(i)) {
			e.Unreached = append(e.Unreached, scheduler.DeviceID(participant.Device))
		}
	}
	p.reported = true
	delete(t.witnessLeases, e.Fence)
	if !p.grantedAt.IsZero() {
		t.traceSpan(id, SpanLease, p.grantedAt, "device", string(p.device), "outcome", e.Outcome.String())
	}
	if proved {
		t.keepProof(id, &receivedProof{node: s.node, file: file, digest: e.ProofDigest})
	}
	t.step(e) // This runs the scheduler.
	// A journal lists the digests of a participant's results, and is evidence on who made a split proof invalid.
	if r.Journal != nil {
		t.compareJournals(id)
	}
	// awaitsCommit is set if the acknowledgement must wait until the job's suspected workers are in the Raft log.
	if !proved && !p.awaitsCommit {
		t.ackReport(e.Fence)
	}
}

// observeAttempt passes the result of an attempt to the Observer, at most once for each part. Like the worker's own
// metrics, it leaves out the failures that another participant of a group may have caused, and the grants that a worker
// declines without an attempt.
func (t *Term) observeAttempt(p *part, j *fsm.Job, e scheduler.Report, r *internalv1.PartReport) {
	if j == nil || p.resultObserved {
		return
	}
	p.resultObserved = true
	isHelper := p.group.GetSeat() != 0
	failed := false
	switch e.Outcome {
	case scheduler.Proved:
		if !isHelper {
			t.cfg.Observer.Proved(j.Family, max(e.Wall, 0), len(r.ProofFile))
		}
	case scheduler.InvalidWitness, scheduler.Crashed, scheduler.OutOfMemory:
		failed = true
	case scheduler.TimeLimit:
		failed = !isHelper
	case scheduler.Declined:
		failed = e.Wall > 0
	case scheduler.Unavailable: // Count only the worker's own outcome, not a proof that handleReport has refused.
		failed = r.Outcome == internalv1.Outcome_OUTCOME_UNAVAILABLE
	}
	if failed && !e.InvalidProof { // Any participant may have caused a group's invalid proof.
		t.cfg.Observer.Failed(j.Family, e.Outcome)
	}
}

// keepProof stores a proof until the scheduler chooses which proof of the job to release. It ignores a duplicate.
func (t *Term) keepProof(id fsm.JobID, a *receivedProof) {
	list := t.receivedProofs[id]
	for _, b := range list {
		if b.digest == a.digest {
			return
		}
	}
	if len(list) == receivedProofsMax { // Drop the oldest proof, which the scheduler evaluated long ago.
		list = slices.Delete(list, 0, 1)
	}
	t.receivedProofs[id] = append(list, a)
}
