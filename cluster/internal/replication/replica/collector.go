package replica

import (
	"context"
	"errors"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

// Collector asks voters for receipts on behalf of the leader.
type Collector struct {
	Raft   *raft.Node
	Signer *Signer
	Peers  Peers
}

// Receipt asks a voter to store and verify a proof, and returns the voter's checked receipt.
func (col *Collector) Receipt(ctx context.Context, voter fsm.NodeID, request majority.ReceiptRequest) (r fsm.Receipt, err error) {
	defer func() {
		var rejection *majority.Rejection
		switch {
		case err == nil:
			col.Signer.Observer.ReceiptCame(request.Job, voter, "signed")
		case errors.As(err, &rejection):
			col.Signer.Observer.ReceiptCame(request.Job, voter, "rejected")
		case !errors.Is(ctx.Err(), context.Canceled): // The leader no longer needs the answer to a cancelled request.
			col.Signer.Observer.ReceiptCame(request.Job, voter, "unavailable")
		}
	}()
	if voter == col.Signer.ID { // the leader compared the digest when the worker reported
		return col.Signer.sign(ctx, request)
	}
	c, ok := col.Peers.Of(voter)
	if !ok {
		return r, fault.New(fault.CodeNoMember, "voter %s has no address", voter)
	}
	resp, err := c.Peer.Receipt(replicating(ctx), &internalv1.ReceiptRequest{
		Job: request.Job[:], ProofFile: request.File, ProofDigest: request.Digest[:], AppliedIndex: col.Raft.AppliedIndex(),
	})
	if err != nil {
		return r, api.FromError(err)
	}
	return col.checkReceipt(voter, request, resp)
}

// checkReceipt converts a voter's answer to a receipt, and verifies the receipt.
func (col *Collector) checkReceipt(voter fsm.NodeID, request majority.ReceiptRequest, m *internalv1.ReceiptResponse) (fsm.Receipt, error) {
	if m.Rejected != "" {
		return fsm.Receipt{}, &majority.Rejection{Code: m.Rejected, Reason: m.Reason}
	}
	if len(m.Signature) != 64 || len(m.Build) > receiptBuildBytes {
		return fsm.Receipt{}, fault.New(fault.CodeReceipts, "voter %s returned an invalid receipt: the signature has %d bytes and the build name has %d bytes", voter, len(m.Signature), len(m.Build))
	}
	r := fsm.Receipt{Voter: voter, Signature: [64]byte(m.Signature), Build: m.Build}
	var err error
	col.Signer.Machine.View(func(s *fsm.State) { err = majority.CheckReceipt(s, request, r) })
	return r, err
}
