package leaderstate

import (
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition/container"
	"rpp-node/scheduler"
)

// A worker sends a report when a part (a device's work on a job) ends, with a proof or with a failure. The leader holds
// the report only in memory, and would lose it in a crash. The worker therefore keeps its copy, and repeats it in each
// new session, until the leader acknowledges it. The leader delays that for as long as the next leader would need it:
//
//	the report                           is acknowledged
//	has a usable proof                   when the job leaves the scheduler, or the proof is discarded or rejected
//	bars workers from a job as suspects  when the command that records them in the Raft log is answered (suspects.go)
//	is any other report                  at once
//
// A report names its part by a fence, the ID of the part's lease. In a split proof, each participant reports on its own
// part. The wire messages call the participants Seats, and the rank among them Seat. Only rank 0 delivers a proof: it is
// the coordinator, or the only device of an unsplit proof.

// receivedProof is a proof file from a worker's report. The voters have not verified it yet.
type receivedProof struct {
	node   fsm.NodeID // the worker that reported it
	file   []byte     // nil if the proof is on the disk
	bytes  int
	digest fsm.Digest
}

// handleReport checks a worker's report, records it, passes it to the scheduler, and acknowledges it unless that must
// wait. report is the message m in the scheduler's form.
func (t *Term) handleReport(s *Session, report scheduler.Report, m Message) {
	id, wire := fsm.JobID(report.Job), m.raw.GetReport()
	if m.proofErr != nil {
		t.refuseCorruptProof(s, &report, wire.Epoch, m.proofErr)
	}
	job, p := t.replicatedJob(id), t.parts[report.Fence]
	t.refuseIfEpochOver(s, &report, job, reportedEpoch(wire, p)) // Either refusal turns report into a failure.
	if p != nil && p.worker != s.worker {
		t.cfg.Log.Warn("a worker reported a part that another worker holds", "worker", s.worker, "fence", report.Fence, "holder", p.worker)
		// Acknowledge the report, so that the sender stops repeating it, but leave the real holder's record alone.
		t.send(s.worker, takenMessage(report.Fence))
		return
	}

	isKnownLease := p != nil
	keepsProof := t.keepsProof(p, report)
	if !isKnownLease { // Track it so that the report can be acknowledged. The scheduler decides what it means.
		p = &part{job: id, worker: s.worker, device: report.Device}
		t.parts[report.Fence] = p
	}

	// Only the first report on the part's own job enters that job's history.
	isFirstReport := !p.reported
	if isFirstReport && p.job == id {
		if isKnownLease {
			t.recordWitnessViolation(id, wire)
			t.observeAttempt(p, job, report, m)
		}
		t.recordReport(p, report, wire)
		t.recordJournal(p, wire.Journal)
	}
	t.markReported(p, report)
	if keepsProof {
		t.keepProof(id, &receivedProof{node: s.node, file: wire.ProofFile, bytes: m.proofBytes, digest: report.ProofDigest})
	}

	report.Unreached = append(report.Unreached, p.devicesAtRanks(wire.Unreached)...)
	t.step(report) // This runs the scheduler.
	// A journal lists the digests of a participant's results, and is evidence on who made a split proof invalid.
	if wire.Journal != nil {
		t.compareJournals(id)
	}
	// If the scheduler has found new suspects in the report, t.step has set awaitsCommit.
	ackLater := keepsProof || p.awaitsCommit
	if !ackLater {
		t.ackReport(report.Fence)
	}
}

// keepsProof reports whether a report has a proof that comes from rank 0 of a lease on its job. If other proofs were kept,
// any worker could displace the real proof from receivedProofs with garbage. p is nil if the lease is unknown.
func (t *Term) keepsProof(p *part, report scheduler.Report) bool {
	id := fsm.JobID(report.Job)
	return report.Outcome == scheduler.Proved && t.schedulerHas(id) && p != nil && p.job == id && p.group.GetSeat() == 0
}

// LacksMemoryFor reports whether Receive would keep the proof of a message beyond HeldProofBytesMax. Workers can make
// proofs faster than the voters verify them, so the owner should then store Message.Proof and call DropProofFile.
func (t *Term) LacksMemoryFor(s *Session, m Message) bool {
	report, isReport := m.event.(scheduler.Report)
	if !isReport || m.proofErr != nil {
		return false
	}
	if p := t.parts[report.Fence]; !t.keepsProof(p, report) || p.worker != s.worker {
		return false
	}
	held := m.proofBytes
	for _, pending := range t.pendingReleases {
		held += len(pending.file)
	}
	for _, proofs := range t.receivedProofs {
		for _, proof := range proofs {
			held += len(proof.file)
		}
	}
	return held > HeldProofBytesMax
}

// Proof returns the proof of a message for which LacksMemoryFor is true.
func (m Message) Proof() majority.ReceiptRequest {
	report := m.event.(scheduler.Report)
	return majority.ReceiptRequest{Job: fsm.JobID(report.Job), File: m.raw.GetReport().ProofFile, Digest: report.ProofDigest}
}

// DropProofFile removes the file of Proof from the message. The requests for the proof's receipts then have no file.
func (m Message) DropProofFile() { m.raw.GetReport().ProofFile = nil }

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

// refuseCorruptProof turns a report with a corrupt proof file into a failure. That ends the attempt but not the
// session, because the worker would only repeat the same report in its next session.
func (t *Term) refuseCorruptProof(s *Session, report *scheduler.Report, epoch uint64, err *fault.Error) {
	t.cfg.Log.Error("refused a worker's report of a proof", "target", "plonky3", "worker", s.worker, "job", fsm.JobID(report.Job), "epoch", epoch, "fence", report.Fence, "error", err)
	t.cfg.Observer.Refused("worker", nil)
	report.Outcome, report.Code, report.Reason = scheduler.Unavailable, string(err.Code), err.Error()
}

// reportedEpoch returns the key epoch that a worker has used. The epoch counts the generations of a built-in circuit's
// keys. A report without one has that of its lease, so that it cannot escape the check. p is nil if the lease is unknown.
func reportedEpoch(wire *internalv1.PartReport, p *part) uint64 {
	if wire.Epoch == 0 && p != nil {
		return p.epoch
	}
	return wire.Epoch
}

// refuseIfEpochOver turns a report of a proof into a failure if the proof was made with keys that have expired.
func (t *Term) refuseIfEpochOver(s *Session, report *scheduler.Report, job *fsm.Job, epoch uint64) {
	if report.Outcome != scheduler.Proved || !t.isEpochOver(job, epoch) {
		return
	}
	err := fault.New(fault.CodeKeyEpoch, "the lease uses key epoch %d of the family, which has ended", epoch)
	t.cfg.Log.Warn("report refused", "target", "plonky3", "worker", s.worker, "job", fsm.JobID(report.Job), "fence", report.Fence, "epoch", epoch, "error", err)
	report.Outcome, report.Code, report.Reason = scheduler.Unavailable, string(err.Code), err.Error()
}

// markReported notes that a part has ended, withdraws its access to the witness, and traces its lease.
func (t *Term) markReported(p *part, report scheduler.Report) {
	p.reported = true
	delete(t.witnessLeases, report.Fence)
	if !p.grantedAt.IsZero() {
		t.traceSpan(fsm.JobID(report.Job), SpanLease, p.grantedAt, "device", string(p.device), "outcome", report.Outcome.String())
	}
}

// devicesAtRanks returns the devices that have the given ranks in the part's group. It ignores unknown ranks.
func (p *part) devicesAtRanks(ranks []uint32) (devices []scheduler.DeviceID) {
	for rank, participant := range p.group.GetSeats() {
		if slices.Contains(ranks, uint32(rank)) {
			devices = append(devices, scheduler.DeviceID(participant.Device))
		}
	}
	return devices
}

// observeAttempt counts an attempt's proof or failure in the metrics (Observer), at most once for each part. A failure
// that another participant of a split proof may have caused is not counted, as in the worker's own metrics.
func (t *Term) observeAttempt(p *part, job *fsm.Job, report scheduler.Report, m Message) {
	if job == nil || p.resultObserved {
		return
	}
	p.resultObserved = true
	isHelper := p.group.GetSeat() != 0
	failed := false
	switch report.Outcome {
	case scheduler.Proved:
		if !isHelper {
			t.cfg.Observer.Proved(job.Family, max(report.Wall, 0), m.proofBytes)
		}
	case scheduler.InvalidWitness, scheduler.Crashed, scheduler.OutOfMemory:
		failed = true
	case scheduler.TimeLimit:
		failed = !isHelper // Another participant may have held a helper up.
	case scheduler.Declined:
		failed = report.Wall > 0 // A grant that is declined at once is no attempt.
	case scheduler.Unavailable: // Count only the worker's own outcome, not a proof that handleReport has refused.
		failed = m.raw.GetReport().Outcome == internalv1.Outcome_OUTCOME_UNAVAILABLE
	}
	if failed && !report.InvalidProof { // Any participant may have caused a group's invalid proof.
		t.cfg.Observer.Failed(job.Family, report.Outcome)
	}
}

// keepProof stores a proof until the scheduler chooses which proof of the job to release. It ignores a duplicate.
func (t *Term) keepProof(id fsm.JobID, proof *receivedProof) {
	list := t.receivedProofs[id]
	for _, kept := range list {
		if kept.digest == proof.digest {
			return
		}
	}
	if len(list) == receivedProofsMax { // Drop the oldest proof, which the scheduler evaluated long ago.
		list = slices.Delete(list, 0, 1)
	}
	t.receivedProofs[id] = append(list, proof)
}
