package api

import (
	"context"
	"errors"
	"io"
	"sync"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// desk is a backend that does little and remembers who asked for what.
type desk struct {
	mu      sync.Mutex
	fail    error                 // what every call ends with, if set
	tenants map[[32]byte][]string // of the jobs that exist
	calls   int
	caller  Caller
	request any
	watch   chan *rppv1.WatchResponse // nil: one message, then the end
	watched sync.WaitGroup            // watches that go on
	gate    chan struct{}             // if set, calls wait for it
	status  *rppv1.StatusResponse
	blob    []byte // what Restore has received
	profile []byte // the answer to Profile
}

func newDesk() *desk { return &desk{tenants: map[[32]byte][]string{}} }

func (d *desk) set(f func(*desk)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f(d)
}

func (d *desk) count() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.calls
}

func (d *desk) lastCaller() Caller {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.caller
}

func note[Req, Res any](ctx context.Context, d *desk, c Caller, r *Req, res *Res) (*Res, error) {
	d.mu.Lock()
	d.calls++
	d.caller, d.request = c, r
	gate, fail := d.gate, d.fail
	d.mu.Unlock()
	if gate != nil {
		select {
		case <-gate:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	if fail != nil {
		return nil, fail
	}
	return res, nil
}

func (d *desk) Tenants(_ context.Context, job [32]byte) ([]string, bool, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	t, ok := d.tenants[job]
	return t, ok, nil
}

func (d *desk) Submit(ctx context.Context, c Caller, r *rppv1.SubmitRequest) (*rppv1.SubmitResponse, error) {
	return note(ctx, d, c, r, &rppv1.SubmitResponse{Job: &rppv1.Job{Id: digest(1), State: rppv1.JobState_JOB_STATE_ACCEPTED}})
}

func (d *desk) Get(ctx context.Context, c Caller, r *rppv1.GetRequest) (*rppv1.GetResponse, error) {
	return note(ctx, d, c, r, &rppv1.GetResponse{Job: &rppv1.Job{Id: r.Id, State: rppv1.JobState_JOB_STATE_RUNNING}})
}

func (d *desk) Watch(ctx context.Context, c Caller, r *rppv1.WatchRequest, send func(*rppv1.WatchResponse) error) error {
	d.watched.Add(1)
	defer d.watched.Done()
	res, err := note(ctx, d, c, r, &rppv1.WatchResponse{Sequence: 1, Job: &rppv1.Job{Id: r.Id, State: rppv1.JobState_JOB_STATE_RELEASED}})
	if err != nil {
		return err
	}
	d.mu.Lock()
	watch := d.watch
	d.mu.Unlock()
	if watch == nil {
		return send(res)
	}
	for {
		select {
		case m, ok := <-watch:
			if !ok {
				return nil
			}
			if err := send(m); err != nil {
				return err
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (d *desk) List(ctx context.Context, c Caller, r *rppv1.ListRequest) (*rppv1.ListResponse, error) {
	return note(ctx, d, c, r, &rppv1.ListResponse{})
}

func (d *desk) Attend(ctx context.Context, c Caller, r *rppv1.AttendRequest) (*rppv1.AttendResponse, error) {
	return note(ctx, d, c, r, &rppv1.AttendResponse{Job: &rppv1.Job{Id: r.Id}})
}

func (d *desk) Cancel(ctx context.Context, c Caller, r *rppv1.CancelRequest) (*rppv1.CancelResponse, error) {
	return note(ctx, d, c, r, &rppv1.CancelResponse{Job: &rppv1.Job{Id: r.Id, State: rppv1.JobState_JOB_STATE_CANCELLED}})
}

func (d *desk) FetchProof(ctx context.Context, c Caller, r *rppv1.FetchProofRequest) (*rppv1.FetchProofResponse, error) {
	return note(ctx, d, c, r, &rppv1.FetchProofResponse{ProofFile: []byte("proof"), Digest: digest(9)})
}

func (d *desk) Verify(ctx context.Context, c Caller, r *rppv1.VerifyRequest) (*rppv1.VerifyResponse, error) {
	return note(ctx, d, c, r, &rppv1.VerifyResponse{Accepted: true})
}

func (d *desk) Status(ctx context.Context, c Caller, r *rppv1.StatusRequest) (*rppv1.StatusResponse, error) {
	d.mu.Lock()
	status := d.status
	d.mu.Unlock()
	if status == nil {
		status = &rppv1.StatusResponse{Cluster: "test", Node: "a", Leader: "a", Health: "healthy"}
	}
	return note(ctx, d, c, r, status)
}

func (d *desk) Members(ctx context.Context, c Caller, r *rppv1.MembersRequest) (*rppv1.MembersResponse, error) {
	return note(ctx, d, c, r, &rppv1.MembersResponse{})
}

func (d *desk) CreateToken(ctx context.Context, c Caller, r *rppv1.CreateTokenRequest) (*rppv1.CreateTokenResponse, error) {
	return note(ctx, d, c, r, &rppv1.CreateTokenResponse{Token: "rpp1-example", Id: "00112233445566778899aabbccddeeff"})
}

func (d *desk) ListTokens(ctx context.Context, c Caller, r *rppv1.ListTokensRequest) (*rppv1.ListTokensResponse, error) {
	return note(ctx, d, c, r, &rppv1.ListTokensResponse{})
}

func (d *desk) RevokeToken(ctx context.Context, c Caller, r *rppv1.RevokeTokenRequest) (*rppv1.RevokeTokenResponse, error) {
	return note(ctx, d, c, r, &rppv1.RevokeTokenResponse{})
}

func (d *desk) Drain(ctx context.Context, c Caller, r *rppv1.DrainRequest) (*rppv1.DrainResponse, error) {
	return note(ctx, d, c, r, &rppv1.DrainResponse{Running: 1, Moved: 2})
}

func (d *desk) Remove(ctx context.Context, c Caller, r *rppv1.RemoveRequest) (*rppv1.RemoveResponse, error) {
	return note(ctx, d, c, r, &rppv1.RemoveResponse{})
}

func (d *desk) TransferLeadership(ctx context.Context, c Caller, r *rppv1.TransferLeadershipRequest) (*rppv1.TransferLeadershipResponse, error) {
	return note(ctx, d, c, r, &rppv1.TransferLeadershipResponse{})
}

func (d *desk) Finalise(ctx context.Context, c Caller, r *rppv1.FinaliseRequest) (*rppv1.FinaliseResponse, error) {
	return note(ctx, d, c, r, &rppv1.FinaliseResponse{LogVersion: 2, Former: 1})
}

func (d *desk) Profile(ctx context.Context, c Caller, r *rppv1.ProfileRequest) (*rppv1.ProfileResponse, error) {
	res := &rppv1.ProfileResponse{}
	d.set(func(d *desk) { res.Profile = d.profile })
	return note(ctx, d, c, r, res)
}

func (d *desk) TakeProfile(ctx context.Context, c Caller, r *rppv1.ProfileRequest) (*rppv1.ProfileResponse, error) {
	return d.Profile(ctx, c, r)
}

func (d *desk) SetSetting(ctx context.Context, c Caller, r *rppv1.SetSettingRequest) (*rppv1.SetSettingResponse, error) {
	return note(ctx, d, c, r, &rppv1.SetSettingResponse{Setting: &rppv1.Setting{Key: r.Key, Value: r.Value}})
}

func (d *desk) ApplySettings(ctx context.Context, c Caller, r *rppv1.ApplySettingsRequest) (*rppv1.ApplySettingsResponse, error) {
	return note(ctx, d, c, r, &rppv1.ApplySettingsResponse{Settings: []*rppv1.Setting{{Key: "store.keep_proofs", Value: "1h0m0s"}}})
}

func (d *desk) SetMinVersion(ctx context.Context, c Caller, r *rppv1.SetMinVersionRequest) (*rppv1.SetMinVersionResponse, error) {
	return note(ctx, d, c, r, &rppv1.SetMinVersionResponse{Version: 2, Former: 1})
}

func (d *desk) RequestIssuer(ctx context.Context, c Caller, r *rppv1.RequestIssuerRequest) (*rppv1.RequestIssuerResponse, error) {
	return note(ctx, d, c, r, &rppv1.RequestIssuerResponse{})
}

func (d *desk) TakeIssuer(ctx context.Context, c Caller, r *rppv1.TakeIssuerRequest) (*rppv1.TakeIssuerResponse, error) {
	return note(ctx, d, c, r, &rppv1.TakeIssuerResponse{})
}

func (d *desk) Snapshot(ctx context.Context, c Caller, r *rppv1.SnapshotRequest) (*rppv1.SnapshotResponse, error) {
	return note(ctx, d, c, r, &rppv1.SnapshotResponse{})
}

func (d *desk) Backup(ctx context.Context, c Caller, r *rppv1.BackupRequest, send func(*rppv1.BackupResponse) error) error {
	res, err := note(ctx, d, c, r, &rppv1.BackupResponse{Data: []byte("state")})
	if err != nil {
		return err
	}
	return errors.Join(send(res), send(&rppv1.BackupResponse{Digest: digest(3)}))
}

func (d *desk) BackupVoter(ctx context.Context, c Caller, r *rppv1.BackupVoterRequest, send func(*rppv1.BackupVoterResponse) error) error {
	res, err := note(ctx, d, c, r, &rppv1.BackupVoterResponse{Digest: digest(3)})
	if err != nil {
		return err
	}
	return send(res)
}

func (d *desk) RecordBackup(ctx context.Context, c Caller, r *rppv1.RecordBackupRequest) (*rppv1.RecordBackupResponse, error) {
	return note(ctx, d, c, r, &rppv1.RecordBackupResponse{})
}

func (d *desk) RestoreProof(ctx context.Context, c Caller, r *rppv1.RestoreProofRequest) (*rppv1.RestoreProofResponse, error) {
	return note(ctx, d, c, r, &rppv1.RestoreProofResponse{})
}

func (d *desk) Restore(ctx context.Context, c Caller, receive func() (*rppv1.RestoreRequest, error)) (*rppv1.RestoreResponse, error) {
	for {
		m, err := receive()
		if err == io.EOF {
			return note(ctx, d, c, &rppv1.RestoreRequest{}, &rppv1.RestoreResponse{Jobs: 7})
		}
		if err != nil {
			return nil, err
		}
		d.set(func(d *desk) { d.blob = append(d.blob, m.Data...) })
	}
}

func (d *desk) RotateGossipKey(ctx context.Context, c Caller, r *rppv1.RotateGossipKeyRequest) (*rppv1.RotateGossipKeyResponse, error) {
	return note(ctx, d, c, r, &rppv1.RotateGossipKeyResponse{})
}

func (d *desk) ListQuarantine(ctx context.Context, c Caller, r *rppv1.ListQuarantineRequest) (*rppv1.ListQuarantineResponse, error) {
	return note(ctx, d, c, r, &rppv1.ListQuarantineResponse{Entries: []*rppv1.QuarantineEntry{
		{Kind: "spec", Tenant: "one"}, {Kind: "spec", Tenant: "two"}, {Kind: "device"},
	}})
}

func (d *desk) LiftQuarantine(ctx context.Context, c Caller, r *rppv1.LiftQuarantineRequest) (*rppv1.LiftQuarantineResponse, error) {
	return note(ctx, d, c, r, &rppv1.LiftQuarantineResponse{})
}

func (d *desk) Preload(ctx context.Context, c Caller, r *rppv1.PreloadRequest) (*rppv1.PreloadResponse, error) {
	return note(ctx, d, c, r, &rppv1.PreloadResponse{})
}

func (d *desk) Coverage(ctx context.Context, c Caller, r *rppv1.CoverageRequest) (*rppv1.CoverageResponse, error) {
	return note(ctx, d, c, r, &rppv1.CoverageResponse{})
}

func (d *desk) Rotate(ctx context.Context, c Caller, r *rppv1.RotateRequest) (*rppv1.RotateResponse, error) {
	return note(ctx, d, c, r, &rppv1.RotateResponse{Epoch: 2})
}

func (d *desk) RegisterValidator(ctx context.Context, c Caller, r *rppv1.RegisterValidatorRequest) (*rppv1.RegisterValidatorResponse, error) {
	return note(ctx, d, c, r, &rppv1.RegisterValidatorResponse{})
}

func (d *desk) SpendLeaf(ctx context.Context, c Caller, r *rppv1.SpendLeafRequest) (*rppv1.SpendLeafResponse, error) {
	return note(ctx, d, c, r, &rppv1.SpendLeafResponse{})
}

func (d *desk) ListValidators(ctx context.Context, c Caller, r *rppv1.ListValidatorsRequest) (*rppv1.ListValidatorsResponse, error) {
	return note(ctx, d, c, r, &rppv1.ListValidatorsResponse{})
}

func (d *desk) Join(ctx context.Context, c Caller, r *internalv1.JoinRequest) (*internalv1.JoinResponse, error) {
	return note(ctx, d, c, r, &internalv1.JoinResponse{Cluster: "test"})
}

func (d *desk) Renew(ctx context.Context, c Caller, r *internalv1.RenewRequest) (*internalv1.RenewResponse, error) {
	return note(ctx, d, c, r, &internalv1.RenewResponse{})
}

func (d *desk) StoreWitness(ctx context.Context, c Caller, r *internalv1.StoreWitnessRequest) (*internalv1.StoreWitnessResponse, error) {
	return note(ctx, d, c, r, &internalv1.StoreWitnessResponse{})
}

func (d *desk) StoreCircuit(ctx context.Context, c Caller, r *internalv1.StoreCircuitRequest) (*internalv1.StoreCircuitResponse, error) {
	return note(ctx, d, c, r, &internalv1.StoreCircuitResponse{})
}

func (d *desk) Receipt(ctx context.Context, c Caller, r *internalv1.ReceiptRequest) (*internalv1.ReceiptResponse, error) {
	return note(ctx, d, c, r, &internalv1.ReceiptResponse{})
}

func (d *desk) Chunk(ctx context.Context, c Caller, r *internalv1.ChunkRequest) (*internalv1.ChunkResponse, error) {
	return note(ctx, d, c, r, &internalv1.ChunkResponse{})
}

func (d *desk) AdmitOperator(ctx context.Context, c Caller, r *internalv1.AdmitOperatorRequest) (*internalv1.AdmitOperatorResponse, error) {
	return note(ctx, d, c, r, &internalv1.AdmitOperatorResponse{})
}

func (d *desk) RenewIssuer(ctx context.Context, c Caller, r *internalv1.RenewIssuerRequest) (*internalv1.RenewIssuerResponse, error) {
	return note(ctx, d, c, r, &internalv1.RenewIssuerResponse{})
}

func (d *desk) GossipKey(ctx context.Context, c Caller, r *internalv1.GossipKeyRequest) (*internalv1.GossipKeyResponse, error) {
	return note(ctx, d, c, r, &internalv1.GossipKeyResponse{})
}

func (d *desk) Report(ctx context.Context, c Caller, r *internalv1.ReportRequest) (*internalv1.ReportResponse, error) {
	return note(ctx, d, c, r, &internalv1.ReportResponse{})
}

func (d *desk) GetActivity(ctx context.Context, c Caller, r *rppv1.GetActivityRequest) (*rppv1.GetActivityResponse, error) {
	return note(ctx, d, c, r, &rppv1.GetActivityResponse{})
}

func (d *desk) GetBundle(ctx context.Context, c Caller, r *rppv1.GetBundleRequest) (*rppv1.GetBundleResponse, error) {
	return note(ctx, d, c, r, &rppv1.GetBundleResponse{})
}

func (d *desk) Timeline(ctx context.Context, c Caller, r *internalv1.TimelineRequest) (*internalv1.TimelineResponse, error) {
	return note(ctx, d, c, r, &internalv1.TimelineResponse{})
}

func (d *desk) ReadIndex(ctx context.Context, c Caller, r *internalv1.ReadIndexRequest) (*internalv1.ReadIndexResponse, error) {
	return note(ctx, d, c, r, &internalv1.ReadIndexResponse{})
}

func (d *desk) KeepFiles(ctx context.Context, c Caller, r *internalv1.KeepFilesRequest) (*internalv1.KeepFilesResponse, error) {
	return note(ctx, d, c, r, &internalv1.KeepFilesResponse{})
}

func (d *desk) CountFiles(ctx context.Context, c Caller, r *internalv1.CountFilesRequest) (*internalv1.CountFilesResponse, error) {
	return note(ctx, d, c, r, &internalv1.CountFilesResponse{})
}

func (d *desk) NoteFetched(ctx context.Context, c Caller, r *internalv1.NoteFetchedRequest) (*internalv1.NoteFetchedResponse, error) {
	return note(ctx, d, c, r, &internalv1.NoteFetchedResponse{})
}

// Conduct answers the first piece.
func (d *desk) Conduct(ctx context.Context, c Caller, stream ShardStream) error {
	m, err := stream.Receive()
	if err == nil {
		_, err = note(ctx, d, c, m, m)
	}
	if err != nil {
		return err
	}
	return stream.Send(m)
}

// Session answers every message with Taken.
func (d *desk) Session(ctx context.Context, c Caller, stream WorkerStream) error {
	for {
		m, err := stream.Receive()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if _, err := note(ctx, d, c, m, m); err != nil {
			return err
		}
		if err := stream.Send(&internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Taken{Taken: &internalv1.Taken{}}}); err != nil {
			return err
		}
	}
}

func (d *desk) Contain(ctx context.Context, c Caller, r *rppv1.ContainRequest) (*rppv1.ContainResponse, error) {
	return note(ctx, d, c, r, &rppv1.ContainResponse{})
}

func (d *desk) Recheck(ctx context.Context, c Caller, r *rppv1.RecheckRequest, send func(*rppv1.RecheckResponse) error) error {
	res, err := note(ctx, d, c, r, &rppv1.RecheckResponse{})
	if err != nil {
		return err
	}
	return send(res)
}

func (d *desk) ListIncidents(ctx context.Context, c Caller, r *rppv1.ListIncidentsRequest) (*rppv1.ListIncidentsResponse, error) {
	return note(ctx, d, c, r, &rppv1.ListIncidentsResponse{})
}

func (d *desk) Lift(ctx context.Context, c Caller, r *rppv1.LiftRequest) (*rppv1.LiftResponse, error) {
	return note(ctx, d, c, r, &rppv1.LiftResponse{})
}

func (d *desk) Quarantine(ctx context.Context, c Caller, r *rppv1.QuarantineRequest) (*rppv1.QuarantineResponse, error) {
	return note(ctx, d, c, r, &rppv1.QuarantineResponse{})
}

func (d *desk) AcceptLoss(ctx context.Context, c Caller, r *rppv1.AcceptLossRequest) (*rppv1.AcceptLossResponse, error) {
	return note(ctx, d, c, r, &rppv1.AcceptLossResponse{})
}

func (d *desk) ReadAudit(ctx context.Context, c Caller, r *rppv1.ReadAuditRequest, send func(*rppv1.ReadAuditResponse) error) error {
	res, err := note(ctx, d, c, r, &rppv1.ReadAuditResponse{})
	if err != nil {
		return err
	}
	return send(res)
}

func (d *desk) ReadLoad(ctx context.Context, c Caller, r *rppv1.ReadLoadRequest, send func(*rppv1.ReadLoadResponse) error) error {
	res, err := note(ctx, d, c, r, &rppv1.ReadLoadResponse{})
	if err != nil {
		return err
	}
	return send(res)
}

func (d *desk) GetControl(ctx context.Context, c Caller, r *rppv1.GetControlRequest) (*rppv1.GetControlResponse, error) {
	return note(ctx, d, c, r, &rppv1.GetControlResponse{})
}

func (d *desk) SetApprovers(ctx context.Context, c Caller, r *rppv1.SetApproversRequest) (*rppv1.SetApproversResponse, error) {
	return note(ctx, d, c, r, &rppv1.SetApproversResponse{})
}

func (d *desk) Approve(ctx context.Context, c Caller, r *rppv1.ApproveRequest) (*rppv1.ApproveResponse, error) {
	return note(ctx, d, c, r, &rppv1.ApproveResponse{})
}

func (d *desk) Reject(ctx context.Context, c Caller, r *rppv1.RejectRequest) (*rppv1.RejectResponse, error) {
	return note(ctx, d, c, r, &rppv1.RejectResponse{})
}

func (d *desk) OfferIssuer(ctx context.Context, c Caller, r *internalv1.OfferIssuerRequest) (*internalv1.OfferIssuerResponse, error) {
	return note(ctx, d, c, r, &internalv1.OfferIssuerResponse{})
}

func (d *desk) ReadTrust(ctx context.Context, c Caller, r *internalv1.ReadTrustRequest) (*internalv1.ReadTrustResponse, error) {
	return note(ctx, d, c, r, &internalv1.ReadTrustResponse{})
}

func (d *desk) ReadHistory(ctx context.Context, c Caller, r *internalv1.ReadHistoryRequest) (*internalv1.ReadHistoryResponse, error) {
	return note(ctx, d, c, r, &internalv1.ReadHistoryResponse{})
}
