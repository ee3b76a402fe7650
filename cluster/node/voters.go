package node

import (
	"context"
	"errors"
	"fmt"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/tracing"
	"rpp-node/cluster/release"
	"rpp-node/prover/proving"
	"rpp-node/prover/spec"
	"rpp-node/prover/verifier"
	"rpp-node/store/artifact"
)

// voters asks voters for receipts, this node included.
type voters struct{ n *Node }

func (v voters) Receipt(ctx context.Context, voter fsm.NodeID, ask release.Ask) (r fsm.Receipt, err error) {
	defer func() {
		var rejection *release.Rejection
		switch {
		case err == nil:
			v.n.metrics.ReceiptCame("signed")
		case errors.As(err, &rejection):
			v.n.metrics.ReceiptCame("rejected")
		default:
			v.n.metrics.ReceiptCame("unavailable")
		}
	}()
	if voter == v.n.id { // the leader compared the digest when the worker reported
		return v.n.receipt(ctx, ask)
	}
	c, ok := v.n.peers.of(v.n, voter)
	if !ok {
		return r, fault.New(fault.CodeNoMember, "voter %s has no address", voter)
	}
	ctx, cancel := context.WithTimeout(ctx, replicateTimeout)
	defer cancel()
	resp, err := c.Peer.Receipt(ctx, connect.NewRequest(&internalv1.ReceiptRequest{
		Job: ask.Job[:], ProofFile: ask.File, ProofDigest: ask.Digest[:], AppliedIndex: v.n.raft.AppliedIndex(),
	}))
	if err != nil {
		return r, api.FromError(err)
	}
	return v.n.checkReceipt(voter, ask, resp.Msg)
}

// checkReceipt reads a voter's answer.
func (n *Node) checkReceipt(voter fsm.NodeID, ask release.Ask, m *internalv1.ReceiptResponse) (fsm.Receipt, error) {
	if m.Rejected != "" {
		return fsm.Receipt{}, &release.Rejection{Code: m.Rejected, Reason: m.Reason}
	}
	if len(m.Signature) != 64 || len(m.Build) > receiptBuildBytes {
		return fsm.Receipt{}, fault.New(fault.CodeReceipts, "voter %s: a signature of %d bytes, a build of %d", voter, len(m.Signature), len(m.Build))
	}
	r := fsm.Receipt{Voter: voter, Signature: [64]byte(m.Signature), Build: m.Build}
	var err error
	n.machine.View(func(s *fsm.State) { err = release.CheckReceipt(s, ask, r) })
	return r, err
}

// receipt is this voter's answer to a question that is checked.
func (n *Node) receipt(ctx context.Context, ask release.Ask) (fsm.Receipt, error) {
	store := func() error { return n.artifacts.PutChecked(artifact.Proof, artifact.Digest(ask.Digest), ask.File) }
	return release.Voter{ID: n.id, Key: n.key, Build: n.cfg.Build}.Receipt(ctx, n.machine, ask, store, func(j *fsm.Job) error {
		err := n.verify(ctx, j, ask.File)
		if err == nil {
			n.vouched.add(vouchedProof{j.ID, ask.Digest})
		} else {
			n.vouched.forget(vouchedProof{j.ID, ask.Digest})
		}
		return err
	})
}

// verify judges a proof file by a job. A file that is not what the job asks for is a
// *release.Rejection.
func (n *Node) verify(ctx context.Context, j *fsm.Job, file []byte) error {
	s, err := spec.Decode(j.Spec)
	if err != nil {
		return fmt.Errorf("job %s: %w", j.ID, err)
	}
	vk, err := n.verifyingKey(ctx, j)
	if err != nil {
		return err
	}
	done, err := n.judging.take(ctx, "")
	if err != nil {
		return err
	}
	defer done()
	began := n.cfg.Now()
	err = n.judge.Judge(vk, s, file)
	took := n.cfg.Now().Sub(began)
	code := rejectionCode(err)
	if err != nil && code == "" {
		return err // the key or the spec is at fault, not the proof
	}
	n.tracker.Verified(j.Family, took, code)
	n.traces.Record(tracing.Span{Job: j.ID, Name: "verify", From: began, To: began.Add(took), Attributes: []string{"code", code}})
	n.note(n.member.Name, "proof.verify", j.ID.String(), "family", j.Family, "code", code)
	n.log.Debug("verified", "target", "plonky3", "job", j.ID, "family", j.Family, "epoch", j.Epoch, "ms", took.Seconds()*1000, "code", code)
	if code != "" {
		return &release.Rejection{Code: code, Reason: err.Error()}
	}
	return nil
}

// rejectionCode is the stable code of a verdict against a proof file, empty if there is
// none.
func rejectionCode(err error) string {
	var r *proving.Rejection
	if !errors.As(err, &r) {
		return ""
	}
	var v *verifier.Error
	if errors.As(err, &v) {
		return string(v.Code)
	}
	return string(r.Code)
}
