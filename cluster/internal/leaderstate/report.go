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

// verifyProofDigest is that of the proof file in a report.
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

// receivedProof is a finished proof as it came in.
type receivedProof struct {
	node   fsm.NodeID
	file   []byte
	digest fsm.Digest
}

// handleReport lets the scheduler decide about a report. The worker keeps a proof until its job
// has ended, so that a leader that dies meanwhile costs no second one.
func (t *Term) handleReport(s *Session, e scheduler.Report, m Message) {
	r := m.raw.GetReport()
	epoch, file := r.Epoch, r.ProofFile
	if m.proofErr != nil { // it ends the attempt, not the session: in the next, the worker would say the same
		t.cfg.Log.Error("refused a worker's report of a proof", "target", "plonky3", "worker", s.worker, "job", fsm.JobID(e.Job), "epoch", epoch, "fence", e.Fence, "error", m.proofErr)
		t.cfg.Observer.Refused("worker", nil)
		e.Outcome, e.Code, e.Reason = scheduler.Unavailable, string(m.proofErr.Code), m.proofErr.Error()
	}
	id := fsm.JobID(e.Job)
	j, p := t.job(id), t.parts[e.Fence]
	if epoch == 0 && p != nil { // a release that does not say works in the epoch of its lease
		epoch = p.epoch
	}
	if e.Outcome == scheduler.Proved && t.isEpochOver(j, epoch) {
		err := fault.New(fault.CodeKeyEpoch, "the lease uses key epoch %d of the family, which has ended", epoch)
		t.cfg.Log.Warn("report refused", "target", "plonky3", "worker", s.worker, "job", id, "fence", e.Fence, "epoch", epoch, "error", err)
		e.Outcome, e.Code, e.Reason = scheduler.Unavailable, string(err.Code), err.Error()
	}
	if p != nil && p.worker != s.worker {
		t.cfg.Log.Warn("a worker reported a part that another worker holds", "worker", s.worker, "fence", e.Fence, "holder", p.worker)
		t.send(s.worker, takenMessage(e.Fence))
		return
	}
	// Bytes are kept of a job's holders only: others could fill its place with garbage.
	proved := e.Outcome == scheduler.Proved && t.acceptIndexes[id] != 0 && p != nil && p.job == id && p.group.GetSeat() == 0
	if p != nil && !p.reported && p.job == id {
		t.recordViolation(id, r)
		t.observeAttempt(p, j, e, r)
	}
	if p == nil { // nobody's lease any more; the scheduler will say so
		p = &part{job: id, worker: s.worker, device: e.Device}
		t.parts[e.Fence] = p
	}
	if !p.reported && p.job == id {
		t.recordReport(p, e, r)
		t.recordJournal(p, r.Journal)
	}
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
	if t.step(e); r.Journal != nil {
		t.compareJournals(id)
	}
	if !proved && !p.awaitsCommit {
		t.ackReport(e.Fence)
	}
}

// observeAttempt tells the observer the result of an attempt. Like the worker's own metrics, it leaves out the failures
// that another member of a group may have caused, and the grants that a worker declines without an attempt.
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
	case scheduler.Unavailable: // The leader also gives this outcome to a proof of an earlier key epoch.
		failed = r.Outcome == internalv1.Outcome_OUTCOME_UNAVAILABLE
	}
	if failed && !e.InvalidProof {
		t.cfg.Observer.Failed(j.Family, e.Outcome)
	}
}

// keepProof holds a proof until the scheduler has settled which one counts.
func (t *Term) keepProof(id fsm.JobID, a *receivedProof) {
	list := t.receivedProofs[id]
	for _, b := range list {
		if b.digest == a.digest {
			return
		}
	}
	if len(list) == receivedProofsMax { // the oldest has been judged long since
		list = slices.Delete(list, 0, 1)
	}
	t.receivedProofs[id] = append(list, a)
}
