package fsm

import (
	"bytes"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// ReleaseJob is the command that makes a job's proof final and visible to its tenants. It carries the receipts of a
// quorum of voters (Raft members). A receipt is a voter's signed statement that it has stored and verified the proof.
//
// The first release of a job is final. Repeating it succeeds without a change, and a release with another proof is
// refused. With more than one voter a quorum has at least two, so at least one receipt is not from the node that
// assembled the proof.
type ReleaseJob struct {
	Header
	Job         JobID
	ProofDigest Digest
	ProofBytes  uint64
	Assembler   NodeID // the node where the proof was made
	Receipts    []Receipt
}

// Release records how a proof was released. It includes the voters' keys and their number at that time, so it can still
// be verified after the voters have changed.
type Release struct {
	ProofDigest Digest
	ProofBytes  uint64
	Assembler   NodeID
	VoterCount  uint32          // the number of voters at the time of the release
	Receipts    []SignedReceipt // sorted by voter
}

// SignedReceipt is a receipt with the Ed25519 public key that its voter had at the time of the release.
type SignedReceipt struct {
	Receipt
	PublicKey [32]byte
}

func (*ReleaseJob) kind() kind { return kindReleaseJob }

func (c *ReleaseJob) serialize(w *wire.Coder) {
	w.Fixed(c.Job[:], "job")
	w.Fixed(c.ProofDigest[:], "proof digest")
	w.U64(&c.ProofBytes, "proof bytes")
	w.Fixed(c.Assembler[:], "assembler")
	wire.List(w, &c.Receipts, MaxVoters, "receipts", func(r *Receipt) { r.serialize(w) })
}

func (r *Release) serialize(w *wire.Coder) {
	w.Fixed(r.ProofDigest[:], "proof digest")
	w.U64(&r.ProofBytes, "proof bytes")
	w.Fixed(r.Assembler[:], "assembler")
	w.U32(&r.VoterCount, "voters")
	wire.List(w, &r.Receipts, MaxVoters, "receipts", func(s *SignedReceipt) {
		s.Receipt.serialize(w)
		w.Fixed(s.PublicKey[:], "public key")
	})
}

func (c *ReleaseJob) apply(t *transition) *fault.Error {
	j := t.jobs[c.Job]
	switch {
	case j == nil:
		return fault.New(fault.CodeNoJob, "job %s does not exist", c.Job)
	case j.State == Released && j.Release.ProofDigest == c.ProofDigest:
		t.result.Job, t.result.Existing = j.clone(), true
		return nil
	case !j.IsLive():
		return fault.New(fault.CodeFinal, "job %s is %s", c.Job, j.State)
	}
	// An operator freezes a family of circuits when its verifier may be wrong, so receipts for it cannot be trusted.
	if err := t.CheckJobRunnable(j); err != nil {
		return err
	}
	// A rotation of the circuit's keys may have ended the job's key epoch.
	if err := t.checkEpochActive(j); err != nil {
		return err
	}
	release := &Release{ProofDigest: c.ProofDigest, ProofBytes: c.ProofBytes, Assembler: c.Assembler, VoterCount: uint32(len(t.voters))}
	release.Receipts = make([]SignedReceipt, 0, len(c.Receipts))
	for _, r := range c.Receipts {
		m := t.members[r.Voter]
		if m == nil || !slices.Contains(t.voters, r.Voter) {
			return fault.New(fault.CodeReceipts, "node %s is not a voter", r.Voter)
		}
		key, ok := ed25519Key(m.PublicKey)
		// A node's ID is derived from its public key. Version 1 of the log did not check that, and its entries must
		// still replay with the same result.
		if !ok || t.logVersion() >= nodeIDCheckVersion && NodeIDOf(m.PublicKey) != m.ID {
			return fault.New(fault.CodeReceipts, "voter %s has no Ed25519 key that matches its ID", m.Name)
		}
		release.Receipts = append(release.Receipts, SignedReceipt{Receipt: r, PublicKey: key})
	}
	// Sorting makes the record independent of the order in which the receipts arrived, and check requires it.
	slices.SortFunc(release.Receipts, func(a, b SignedReceipt) int { return bytes.Compare(a.Voter[:], b.Voter[:]) })
	if err := release.check(t.cluster, j); err != nil {
		return err
	}
	next := *j
	next.Release = release
	t.finishJob(j, &next, Released)
	t.result.Job = next.clone()
	return nil
}

// check verifies that the receipts are from distinct voters, have valid signatures, and form a quorum. The receipts
// must be sorted by voter.
func (r *Release) check(cluster string, j *Job) *fault.Error {
	for i, s := range r.Receipts {
		if i > 0 && compareNodeIDs(r.Receipts[i-1].Voter, s.Voter) >= 0 {
			return fault.New(fault.CodeReceipts, "duplicate receipt from voter %s", s.Voter)
		}
		// A job's ID is the digest of its spec (the description of what it proves), so it fills both Job and Spec.
		claim := ReceiptClaim{Cluster: cluster, Job: j.ID, Spec: Digest(j.ID), Proof: r.ProofDigest, Fingerprint: j.Fingerprint, Build: s.Build}
		if !VerifyReceipt(s.PublicKey[:], claim, s.Signature) {
			return fault.New(fault.CodeReceipts, "the signature of voter %s is not valid", s.Voter)
		}
	}
	if need := quorum(int(r.VoterCount)); len(r.Receipts) < need {
		return fault.New(fault.CodeReceipts, "got %d receipts, but %d are required", len(r.Receipts), need)
	}
	return nil
}
