package node

import (
	"context"
	"errors"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/release"
	"rpp-node/prover/key"
)

// vouched remembers proofs that this voter has verified itself, the latest of them. A release
// says that a quorum did; but who leads can take the other voters' votes for a moment and be a
// quorum alone, and Raft has no means against it. So no voter hands out what it has not seen
// to be a proof of that job.
type vouched struct {
	mu    sync.Mutex // guards the rest
	known map[vouchedProof]struct{}
	order []vouchedProof // a ring, once it is full
	next  int
}

type vouchedProof struct {
	job   fsm.JobID
	proof fsm.Digest
}

// maxVouched bounds them: one that is not remembered is verified again.
const maxVouched = 1 << 14

func (v *vouched) has(p vouchedProof) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, ok := v.known[p]
	return ok
}

func (v *vouched) add(p vouchedProof) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if _, ok := v.known[p]; ok {
		return
	}
	if v.known == nil {
		v.known = map[vouchedProof]struct{}{}
	}
	v.known[p] = struct{}{}
	if len(v.order) < maxVouched {
		v.order = append(v.order, p)
		return
	}
	delete(v.known, v.order[v.next])
	v.order[v.next], v.next = p, (v.next+1)%maxVouched
}

// forget has a proof verified again before it is handed out.
func (v *vouched) forget(p vouchedProof) {
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.known, p)
}

// vouch refuses a released file that is no proof of its job.
func (n *Node) vouch(ctx context.Context, j *fsm.Job, file []byte) error {
	p := vouchedProof{j.ID, j.Release.ProofDigest}
	if n.vouched.has(p) {
		return nil
	}
	err := n.verify(ctx, j, file)
	var rejection *release.Rejection
	if errors.As(err, &rejection) {
		n.metrics.TamperAccepted()
		n.log.Error("a job was released with a file that is no proof of it: a voter lies", "target", "plonky3", "family", j.Family, "job", j.ID, "epoch", j.Epoch, "proof", p.proof, "code", rejection.Code, "receipts", len(j.Release.Receipts))
		n.recordAs(n.member.Name, "proof.false", j.ID.String(), "proof", p.proof.String(), "code", rejection.Code)
		return fault.New(fault.CodeProofRejected, "job %s was released with a file that is no proof of it: %s", j.ID, rejection.Reason)
	}
	if err == nil {
		n.vouched.add(p)
	}
	return err
}

// verifyingKeyPatience bounds the wait for a verifying key from other nodes, which may all be gone.
const verifyingKeyPatience = 5 * time.Second

// verifyingKey is the key that a job's proof is judged by. Those of former epochs are no longer
// kept, and derived anew. So is a key that the other nodes do not deliver in time.
func (n *Node) verifyingKey(ctx context.Context, j *fsm.Job) (*key.Verifying, error) {
	pull, cancel := context.WithTimeout(ctx, verifyingKeyPatience)
	defer cancel()
	vk, err := n.keys.Verifying(pull, j.Fingerprint)
	late := err != nil && pull.Err() != nil && ctx.Err() == nil
	if !late && !fault.Is(err, fault.CodeKeyMissing) {
		return vk, err
	}
	return n.named.Named(j.Family, j.Variant, j.Profile, j.Hash, key.Digest(j.Fingerprint))
}
