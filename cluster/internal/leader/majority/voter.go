package majority

import (
	"cmp"
	"crypto/ed25519"
	"crypto/x509"
	"errors"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// ReceiptRequest is the question to a voter.
type ReceiptRequest struct {
	Job    fsm.JobID
	File   []byte // proof file; nil within the leader if the proof is in its store
	Digest fsm.Digest
}

// ErrProofLost answers a question without a file if the leader's store has lost the proof.
var ErrProofLost = errors.New("the leader no longer has the proof file")

// Rejection is a voter's answer that the proof is false.
type Rejection struct{ Code, Reason string }

func (r *Rejection) Error() string { return r.Code + ": " + r.Reason }

// Check refuses a question from another node whose file is not what its digest says.
func (a ReceiptRequest) Check() error {
	if got := fsm.Digest(blake3.Sum256(a.File)); got != a.Digest {
		return fault.New(fault.CodeCorrupt, "the proof file has digest %s, but %s was announced", got, a.Digest)
	}
	return nil
}

// Voter signs receipts.
type Voter struct {
	ID    fsm.NodeID
	Key   ed25519.PrivateKey
	Build string
}

// Ballot is a voter's work on one question: the proof is stored and verified, in any order or side
// by side, and the signature waits for both.
type Ballot struct {
	Job *fsm.Job // the voter's own record, to verify against

	voter            Voter
	claim            fsm.ReceiptClaim
	stored, verified error
}

// ErrPending is a ballot's answer until it has heard of disk and verifier.
var ErrPending = errors.New("release: the proof is not yet stored and verified")

// Open begins the work on a question that is checked, if the state has a job that wants a proof, or had one.
func (v Voter) Open(s *fsm.State, request ReceiptRequest) (*Ballot, error) {
	j, ok := s.Job(request.Job)
	if !ok || !j.IsLive() && j.State != fsm.Released {
		return nil, fault.New(fault.CodeNoJob, "this voter has no job %s that is waiting for a proof", request.Job)
	}
	return &Ballot{Job: j, voter: v, claim: Claim(s.Cluster(), j, request.Digest, v.Build), stored: ErrPending, verified: ErrPending}, nil
}

// Stored takes the disk's word, after its sync.
func (b *Ballot) Stored(err error) { b.stored = err }

// Verified takes the verifier's: a *Rejection if the proof is false.
func (b *Ballot) Verified(err error) { b.verified = err }

// Receipt is the voter's answer.
func (b *Ballot) Receipt() (fsm.Receipt, error) {
	if err := cmp.Or(b.verified, b.stored); err != nil {
		return fsm.Receipt{}, err
	}
	return fsm.SignReceipt(b.voter.Key, b.voter.ID, b.claim), nil
}

// Claim is what a receipt signs.
func Claim(cluster string, j *fsm.Job, proof fsm.Digest, build string) fsm.ReceiptClaim {
	return fsm.ReceiptClaim{Cluster: cluster, Job: j.ID, Spec: fsm.Digest(j.ID), Proof: proof, Fingerprint: j.Fingerprint, Build: build}
}

// CheckReceipt believes a voter's answer only if it is signed and about the question.
func CheckReceipt(s *fsm.State, request ReceiptRequest, r fsm.Receipt) error {
	j, known := s.Job(request.Job)
	if m, member := s.Member(r.Voter); known && member {
		key, _ := x509.ParsePKIXPublicKey(m.PublicKey) // nil is no Ed25519 key either
		if public, ok := key.(ed25519.PublicKey); ok && fsm.VerifyReceipt(public, Claim(s.Cluster(), j, request.Digest, r.Build), r.Signature) {
			return nil
		}
	}
	return fault.New(fault.CodeReceipts, "the receipt of voter %s has an invalid signature", r.Voter)
}
