package api

import (
	"context"
	"errors"
	"io"
	"time"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	"rpp-node/cluster/internal/transfer/pacing"
)

// The handlers in this file serve the internal services, which nodes call. Most of them pass a validation function (see
// check_peer.go) and a backend method (see backend.go) to handleUnary.

// joinService serves JoinService, through which a newcomer joins the cluster.
type joinService struct{ s *Server }

func (j joinService) Join(ctx context.Context, req *internalv1.JoinRequest) (*internalv1.JoinResponse, error) {
	return handleUnary(ctx, j.s, req, checkJoin, j.s.Joiner.Join)
}

// peerService serves PeerService.
type peerService struct{ s *Server }

func (p peerService) Renew(ctx context.Context, req *internalv1.RenewRequest) (*internalv1.RenewResponse, error) {
	return handleUnary(ctx, p.s, req, checkRenew, p.s.Peer.Renew)
}

func (p peerService) AdmitOperator(ctx context.Context, req *internalv1.AdmitOperatorRequest) (*internalv1.AdmitOperatorResponse, error) {
	return handleUnary(ctx, p.s, req, checkAdmitOperator, p.s.Peer.AdmitOperator)
}

func (p peerService) RenewIssuer(ctx context.Context, req *internalv1.RenewIssuerRequest) (*internalv1.RenewIssuerResponse, error) {
	return handleUnary(ctx, p.s, req, checkRenewIssuer, p.s.Peer.RenewIssuer)
}

func (p peerService) StoreWitness(ctx context.Context, req *internalv1.StoreWitnessRequest) (*internalv1.StoreWitnessResponse, error) {
	return handleUnary(ctx, p.s, req, checkStoreWitness, p.s.Peer.StoreWitness)
}

func (p peerService) StoreCircuit(ctx context.Context, req *internalv1.StoreCircuitRequest) (*internalv1.StoreCircuitResponse, error) {
	return handleUnary(ctx, p.s, req, checkStoreCircuit, p.s.Peer.StoreCircuit)
}

func (p peerService) Receipt(ctx context.Context, req *internalv1.ReceiptRequest) (*internalv1.ReceiptResponse, error) {
	return handleUnary(ctx, p.s, req, checkReceipt, p.s.Peer.Receipt)
}

func (p peerService) Chunk(ctx context.Context, req *internalv1.ChunkRequest) (*internalv1.ChunkResponse, error) {
	return handleUnary(ctx, p.s, req, checkChunk, p.s.Peer.Chunk)
}

func (p peerService) GossipKey(ctx context.Context, req *internalv1.GossipKeyRequest) (*internalv1.GossipKeyResponse, error) {
	return handleUnary(ctx, p.s, req, checkGossipKey, p.s.Peer.GossipKey)
}

func (p peerService) Report(ctx context.Context, req *internalv1.ReportRequest) (*internalv1.ReportResponse, error) {
	return handleUnary(ctx, p.s, req, checkReport, p.s.Peer.Report)
}

func (p peerService) Timeline(ctx context.Context, req *internalv1.TimelineRequest) (*internalv1.TimelineResponse, error) {
	return handleUnary(ctx, p.s, req, func(r *internalv1.TimelineRequest) error { return checkDigest("job", r.Job) }, p.s.Peer.Timeline)
}

func (p peerService) NoteFetched(ctx context.Context, req *internalv1.NoteFetchedRequest) (*internalv1.NoteFetchedResponse, error) {
	return handleUnary(ctx, p.s, req, checkNoteFetched, p.s.Peer.NoteFetched)
}

func (p peerService) ReadIndex(ctx context.Context, req *internalv1.ReadIndexRequest) (*internalv1.ReadIndexResponse, error) {
	return handleUnary(ctx, p.s, req, func(*internalv1.ReadIndexRequest) error { return nil }, p.s.Peer.ReadIndex)
}

func (p peerService) KeepFiles(ctx context.Context, req *internalv1.KeepFilesRequest) (*internalv1.KeepFilesResponse, error) {
	return handleUnary(ctx, p.s, req, checkKeepFiles, p.s.Peer.KeepFiles)
}

func (p peerService) CountFiles(ctx context.Context, req *internalv1.CountFilesRequest) (*internalv1.CountFilesResponse, error) {
	return handleUnary(ctx, p.s, req, func(*internalv1.CountFilesRequest) error { return nil }, p.s.Peer.CountFiles)
}

func (p peerService) OfferIssuer(ctx context.Context, req *internalv1.OfferIssuerRequest) (*internalv1.OfferIssuerResponse, error) {
	return handleUnary(ctx, p.s, req, func(*internalv1.OfferIssuerRequest) error { return nil }, p.s.Peer.OfferIssuer)
}

func (p peerService) ReadTrust(ctx context.Context, req *internalv1.ReadTrustRequest) (*internalv1.ReadTrustResponse, error) {
	return handleUnary(ctx, p.s, req, func(*internalv1.ReadTrustRequest) error { return nil }, p.s.Peer.ReadTrust)
}

func (p peerService) ReadHistory(ctx context.Context, req *internalv1.ReadHistoryRequest) (*internalv1.ReadHistoryResponse, error) {
	return handleUnary(ctx, p.s, req, func(*internalv1.ReadHistoryRequest) error { return nil }, p.s.Peer.ReadHistory)
}

// workerService serves WorkerService. Session is a worker's long-lived stream to the leader.
type workerService struct{ s *Server }

func (w workerService) Session(ctx context.Context, stream internalv1connect.WorkerServiceSessionServerStream) error {
	// Pacing sends large messages in fragments, so that a proof on a slow link does not delay the heartbeats.
	paced := pacing.NewLeaderEnd(stream, peerProofBodyMax+journalBytesMax, &w.s.transfers, time.Now)
	defer paced.Close()
	return w.s.streamError(ctx, w.s.Workers.Session(ctx, CallerOf(ctx), &checkedStream{stream: paced}))
}

// checkedStream is a WorkerStream that validates each message of a worker, after its fragments have been joined.
type checkedStream struct {
	stream  WorkerStream
	checker sessionChecker // used only by the goroutine that calls Receive
}

func (c *checkedStream) Receive() (*internalv1.WorkerMessage, error) {
	m, err := c.stream.Receive()
	if errors.Is(err, io.EOF) {
		return nil, io.EOF
	}
	if err == nil {
		err = c.checker.check(m)
	}
	if err != nil {
		return nil, err
	}
	return m, nil
}

func (c *checkedStream) Send(m *internalv1.LeaderMessage) error { return c.stream.Send(m) }
