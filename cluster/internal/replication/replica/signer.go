package replica

import (
	"context"
	"crypto/ed25519"
	"errors"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// Signer signs this voter's receipts, and implements PeerService.Receipt.
type Signer struct {
	Machine   *fsm.Machine // nil on a worker
	ID        fsm.NodeID
	Key       ed25519.PrivateKey
	Build     string
	Artifacts *artifact.Store
	Replica   *Replica
	Verifier  Verifier

	Observer ReceiptObserver
}

// ReceiptObserver counts the outcomes of requests for receipts.
type ReceiptObserver interface {
	// Refused counts a proof file that does not match its digest.
	Refused(what, family, why string, details ...any)
	// ReceiptCame counts a voter's answer by its outcome.
	ReceiptCame(job fsm.JobID, voter fsm.NodeID, outcome string)
}

// Receipt stores and verifies a proof, and answers with a signed receipt or a rejection.
func (sg *Signer) Receipt(ctx context.Context, caller api.Caller, req *internalv1.ReceiptRequest) (*internalv1.ReceiptResponse, error) {
	if sg.Machine == nil {
		return nil, fault.New(fault.CodeDenied, "only voters sign receipts")
	}
	request := majority.ReceiptRequest{Job: fsm.JobID(req.Job), File: req.ProofFile, Digest: fsm.Digest(req.ProofDigest)}
	if err := request.Check(); err != nil {
		sg.Observer.Refused("proof", "", "digest mismatch")
		return nil, err
	}
	r, err := sg.sign(ctx, request)
	var rejection *majority.Rejection
	if errors.As(err, &rejection) {
		return &internalv1.ReceiptResponse{Rejected: rejection.Code, Reason: rejection.Reason, Voter: sg.ID[:]}, nil
	}
	if err != nil {
		return nil, sg.Replica.DiskError(err)
	}
	return &internalv1.ReceiptResponse{Voter: r.Voter[:], Signature: r.Signature[:], Build: r.Build}, nil
}

// sign stores and verifies the proof, and signs a receipt. The caller has checked the proof's digest.
func (sg *Signer) sign(ctx context.Context, request majority.ReceiptRequest) (fsm.Receipt, error) {
	store := func() error { return sg.StoreProof(request) }
	return majority.Voter{ID: sg.ID, Key: sg.Key, Build: sg.Build}.Receipt(ctx, sg.Machine, request, store, func(j *fsm.Job) error {
		return sg.Verifier.VerifyProof(ctx, j, request.Digest, request.File)
	})
}

// StoreProof stores a proof whose digest the caller has checked, and charges it to the tenant of its job.
func (sg *Signer) StoreProof(request majority.ReceiptRequest) error {
	f := fsm.File{Kind: fsm.ProofArtifact, Digest: request.Digest, Bytes: uint64(len(request.File)), Job: request.Job}
	return sg.Replica.storeCharged(sg.payerOf(request.Job), f, func() error {
		return sg.Artifacts.PutChecked(artifact.Proof, artifact.Digest(request.Digest), request.File)
	})
}

// payerOf returns the tenant for which a proof counts if its job ends without it. That is the first tenant that wants the job.
func (sg *Signer) payerOf(job fsm.JobID) (tenant string) {
	sg.Machine.View(func(s *fsm.State) {
		j, ok := s.Job(job)
		if !ok {
			return
		}
		for _, sub := range j.Subscriptions {
			if tenant = sub.Tenant; sub.Status == fsm.Active {
				return
			}
		}
	})
	return tenant
}
