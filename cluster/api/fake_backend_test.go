package api

import (
	"context"
	"errors"
	"io"
	"sync"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// fakeBackend is a backend that does little and remembers who asked for what.
type fakeBackend struct {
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

func newFakeBackend() *fakeBackend { return &fakeBackend{tenants: map[[32]byte][]string{}} }

func (d *fakeBackend) set(f func(*fakeBackend)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f(d)
}

func (d *fakeBackend) count() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.calls
}

func (d *fakeBackend) lastCaller() Caller {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.caller
}

func note[Req, Res any](ctx context.Context, d *fakeBackend, c Caller, r *Req, res *Res) (*Res, error) {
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

func (d *fakeBackend) Tenants(_ context.Context, job [32]byte) ([]string, bool, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	t, ok := d.tenants[job]
	return t, ok, nil
}

func (d *fakeBackend) Submit(ctx context.Context, c Caller, r *rppv1.SubmitRequest) (*rppv1.SubmitResponse, error) {
	return note(ctx, d, c, r, &rppv1.SubmitResponse{Job: &rppv1.Job{Id: digest(1), State: rppv1.JobState_JOB_STATE_ACCEPTED}})
}

func (d *fakeBackend) Get(ctx context.Context, c Caller, r *rppv1.GetRequest) (*rppv1.GetResponse, error) {
	return note(ctx, d, c, r, &rppv1.GetResponse{Job: &rppv1.Job{Id: r.Id, State: rppv1.JobState_JOB_STATE_RUNNING}})
}

func (d *fakeBackend) Watch(ctx context.Context, c Caller, r *rppv1.WatchRequest, send func(*rppv1.WatchResponse) error) error {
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

func (d *fakeBackend) List(ctx context.Context, c Caller, r *rppv1.ListRequest) (*rppv1.ListResponse, error) {
	return note(ctx, d, c, r, &rppv1.ListResponse{})
}

func (d *fakeBackend) Attend(ctx context.Context, c Caller, r *rppv1.AttendRequest) (*rppv1.AttendResponse, error) {
	return note(ctx, d, c, r, &rppv1.AttendResponse{Job: &rppv1.Job{Id: r.Id}})
}

func (d *fakeBackend) Cancel(ctx context.Context, c Caller, r *rppv1.CancelRequest) (*rppv1.CancelResponse, error) {
	return note(ctx, d, c, r, &rppv1.CancelResponse{Job: &rppv1.Job{Id: r.Id, State: rppv1.JobState_JOB_STATE_CANCELLED}})
}

func (d *fakeBackend) FetchProof(ctx context.Context, c Caller, r *rppv1.FetchProofRequest) (*rppv1.FetchProofResponse, error) {
	return note(ctx, d, c, r, &rppv1.FetchProofResponse{ProofFile: []byte("proof"), Digest: digest(9)})
}

func (d *fakeBackend) Verify(ctx context.Context, c Caller, r *rppv1.VerifyRequest) (*rppv1.VerifyResponse, error) {
	return note(ctx, d, c, r, &rppv1.VerifyResponse{Accepted: true})
}

func (d *fakeBackend) Status(ctx context.Context, c Caller, r *rppv1.StatusRequest) (*rppv1.StatusResponse, error) {
	d.mu.Lock()
	status := d.status
	d.mu.Unlock()
	if status == nil {
		status = &rppv1.StatusResponse{Cluster: "test", Node: "a", Leader: "a", Health: "healthy"}
	}
	return note(ctx, d, c, r, status)
}

func (d *fakeBackend) Members(ctx context.Context, c Caller, r *rppv1.MembersRequest) (*rppv1.MembersResponse, error) {
	return note(ctx, d, c, r, &rppv1.MembersResponse{})
}

func (d *fakeBackend) CreateToken(ctx context.Context, c Caller, r *rppv1.CreateTokenRequest) (*rppv1.CreateTokenResponse, error) {
	return note(ctx, d, c, r, &rppv1.CreateTokenResponse{Token: "rpp1-example", Id: "00112233445566778899aabbccddeeff"})
}

func (d *fakeBackend) ListTokens(ctx context.Context, c Caller, r *rppv1.ListTokensRequest) (*rppv1.ListTokensResponse, error) {
	return note(ctx, d, c, r, &rppv1.ListTokensResponse{})
}

func (d *fakeBackend) RevokeToken(ctx context.Context, c Caller, r *rppv1.RevokeTokenRequest) (*rppv1.RevokeTokenResponse, error) {
	return note(ctx, d, c, r, &rppv1.RevokeTokenResponse{})
}

func (d *fakeBackend) Drain(ctx context.Context, c Caller, r *rppv1.DrainRequest) (*rppv1.DrainResponse, error) {
	return note(ctx, d, c, r, &rppv1.DrainResponse{Running: 1, Moved: 2})
}

func (d *fakeBackend) Remove(ctx context.Context, c Caller, r *rppv1.RemoveRequest) (*rppv1.RemoveResponse, error) {
	return note(ctx, d, c, r, &rppv1.RemoveResponse{})
}

func (d *fakeBackend) TransferLeadership(ctx context.Context, c Caller, r *rppv1.TransferLeadershipRequest) (*rppv1.TransferLeadershipResponse, error) {
	return note(ctx, d, c, r, &rppv1.TransferLeadershipResponse{})
}

func (d *fakeBackend) Finalise(ctx context.Context, c Caller, r *rppv1.FinaliseRequest) (*rppv1.FinaliseResponse, error) {
	return note(ctx, d, c, r, &rppv1.FinaliseResponse{LogVersion: 2, Former: 1})
}

func (d *fakeBackend) Profile(ctx context.Context, c Caller, r *rppv1.ProfileRequest) (*rppv1.ProfileResponse, error) {
	res := &rppv1.ProfileResponse{}
	d.set(func(d *fakeBackend) { res.Profile = d.profile })
	return note(ctx, d, c, r, res)
}

func (d *fakeBackend) TakeProfile(ctx context.Context, c Caller, r *rppv1.ProfileRequest) (*rppv1.ProfileResponse, error) {
	return d.Profile(ctx, c, r)
}

func (d *fakeBackend) SetSetting(ctx context.Context, c Caller, r *rppv1.SetSettingRequest) (*rppv1.SetSettingResponse, error) {
	return note(ctx, d, c, r, &rppv1.SetSettingResponse{Setting: &rppv1.Setting{Key: r.Key, Value: r.Value}})
}

func (d *fakeBackend) SetMinVersion(ctx context.Context, c Caller, r *rppv1.SetMinVersionRequest) (*rppv1.SetMinVersionResponse, error) {
	return note(ctx, d, c, r, &rppv1.SetMinVersionResponse{Version: 2, Former: 1})
}

func (d *fakeBackend) RequestIssuer(ctx context.Context, c Caller, r *rppv1.RequestIssuerRequest) (*rppv1.RequestIssuerResponse, error) {
	return note(ctx, d, c, r, &rppv1.RequestIssuerResponse{})
}

func (d *fakeBackend) TakeIssuer(ctx context.Context, c Caller, r *rppv1.TakeIssuerRequest) (*rppv1.TakeIssuerResponse, error) {
	return note(ctx, d, c, r, &rppv1.TakeIssuerResponse{})
}

func (d *fakeBackend) Snapshot(ctx context.Context, c Caller, r *rppv1.SnapshotRequest) (*rppv1.SnapshotResponse, error) {
	return note(ctx, d, c, r, &rppv1.SnapshotResponse{})
}

func (d *fakeBackend) Backup(ctx context.Context, c Caller, r *rppv1.BackupRequest, send func(*rppv1.BackupResponse) error) error {
	res, err := note(ctx, d, c, r, &rppv1.BackupResponse{Data: []byte("state")})
	if err != nil {
		return err
	}
	return errors.Join(send(res), send(&rppv1.BackupResponse{Digest: digest(3)}))
}

func (d *fakeBackend) BackupVoter(ctx context.Context, c Caller, r *rppv1.BackupVoterRequest, send func(*rppv1.BackupVoterResponse) error) error {
	res, err := note(ctx, d, c, r, &rppv1.BackupVoterResponse{Digest: digest(3)})
	if err != nil {
		return err
	}
	return send(res)
}

func (d *fakeBackend) RecordBackup(ctx context.Context, c Caller, r *rppv1.RecordBackupRequest) (*rppv1.RecordBackupResponse, error) {
	return note(ctx, d, c, r, &rppv1.RecordBackupResponse{})
}

func (d *fakeBackend) RestoreProof(ctx context.Context, c Caller, r *rppv1.RestoreProofRequest) (*rppv1.RestoreProofResponse, error) {
	return note(ctx, d, c, r, &rppv1.RestoreProofResponse{})
}

func (d *fakeBackend) Restore(ctx context.Context, c Caller, receive func() (*rppv1.RestoreRequest, error)) (*rppv1.RestoreResponse, error) {
	for {
		m, err := receive()
		if err == io.EOF {
			return note(ctx, d, c, &rppv1.RestoreRequest{}, &rppv1.RestoreResponse{Jobs: 7})
		}
		if err != nil {
			return nil, err
		}
		d.set(func(d *fakeBackend) { d.blob = append(d.blob, m.Data...) })
	}
}

func (d *fakeBackend) RotateGossipKey(ctx context.Context, c Caller, r *rppv1.RotateGossipKeyRequest) (*rppv1.RotateGossipKeyResponse, error) {
	return note(ctx, d, c, r, &rppv1.RotateGossipKeyResponse{})
}

func (d *fakeBackend) ListQuarantine(ctx context.Context, c Caller, r *rppv1.ListQuarantineRequest) (*rppv1.ListQuarantineResponse, error) {
	return note(ctx, d, c, r, &rppv1.ListQuarantineResponse{Entries: []*rppv1.QuarantineEntry{
		{Kind: "spec", Tenant: "one"}, {Kind: "spec", Tenant: "two"}, {Kind: "device"},
	}})
}

func (d *fakeBackend) LiftQuarantine(ctx context.Context, c Caller, r *rppv1.LiftQuarantineRequest) (*rppv1.LiftQuarantineResponse, error) {
	return note(ctx, d, c, r, &rppv1.LiftQuarantineResponse{})
}

func (d *fakeBackend) Preload(ctx context.Context, c Caller, r *rppv1.PreloadRequest) (*rppv1.PreloadResponse, error) {
	return note(ctx, d, c, r, &rppv1.PreloadResponse{})
}

func (d *fakeBackend) Coverage(ctx context.Context, c Caller, r *rppv1.CoverageRequest) (*rppv1.CoverageResponse, error) {
	return note(ctx, d, c, r, &rppv1.CoverageResponse{})
}

func (d *fakeBackend) Rotate(ctx context.Context, c Caller, r *rppv1.RotateRequest) (*rppv1.RotateResponse, error) {
	return note(ctx, d, c, r, &rppv1.RotateResponse{Epoch: 2})
}

func (d *fakeBackend) RegisterValidator(ctx context.Context, c Caller, r *rppv1.RegisterValidatorRequest) (*rppv1.RegisterValidatorResponse, error) {
	return note(ctx, d, c, r, &rppv1.RegisterValidatorResponse{})
}

func (d *fakeBackend) SpendLeaf(ctx context.Context, c Caller, r *rppv1.SpendLeafRequest) (*rppv1.SpendLeafResponse, error) {
	return note(ctx, d, c, r, &rppv1.SpendLeafResponse{})
}

func (d *fakeBackend) ListValidators(ctx context.Context, c Caller, r *rppv1.ListValidatorsRequest) (*rppv1.ListValidatorsResponse, error) {
	return note(ctx, d, c, r, &rppv1.ListValidatorsResponse{})
}

func (d *fakeBackend) Join(ctx context.Context, c Caller, r *internalv1.JoinRequest) (*internalv1.JoinResponse, error) {
	return note(ctx, d, c, r, &internalv1.JoinResponse{Cluster: "test"})
}

func (d *fakeBackend) Renew(ctx context.Context, c Caller, r *internalv1.RenewRequest) (*internalv1.RenewResponse, error) {
	return note(ctx, d, c, r, &internalv1.RenewResponse{})
}

func (d *fakeBackend) StoreWitness(ctx context.Context, c Caller, r *internalv1.StoreWitnessRequest) (*internalv1.StoreWitnessResponse, error) {
	return note(ctx, d, c, r, &internalv1.StoreWitnessResponse{})
}

func (d *fakeBackend) StoreCircuit(ctx context.Context, c Caller, r *internalv1.StoreCircuitRequest) (*internalv1.StoreCircuitResponse, error) {
	return note(ctx, d, c, r, &internalv1.StoreCircuitResponse{})
}

func (d *fakeBackend) Receipt(ctx context.Context, c Caller, r *internalv1.ReceiptRequest) (*internalv1.ReceiptResponse, error) {
	return note(ctx, d, c, r, &internalv1.ReceiptResponse{})
}

func (d *fakeBackend) Chunk(ctx context.Context, c Caller, r *internalv1.ChunkRequest) (*internalv1.ChunkResponse, error) {
	return note(ctx, d, c, r, &internalv1.ChunkResponse{})
}

func (d *fakeBackend) AdmitOperator(ctx context.Context, c Caller, r *internalv1.AdmitOperatorRequest) (*internalv1.AdmitOperatorResponse, error) {
	return note(ctx, d, c, r, &internalv1.AdmitOperatorResponse{})
}

func (d *fakeBackend) RenewIssuer(ctx context.Context, c Caller, r *internalv1.RenewIssuerRequest) (*internalv1.RenewIssuerResponse, error) {
	return note(ctx, d, c, r, &internalv1.RenewIssuerResponse{})
}

func (d *fakeBackend) GossipKey(ctx context.Context, c Caller, r *internalv1.GossipKeyRequest) (*internalv1.GossipKeyResponse, error) {
	return note(ctx, d, c, r, &internalv1.GossipKeyResponse{})
}

func (d *fakeBackend) Report(ctx context.Context, c Caller, r *internalv1.ReportRequest) (*internalv1.ReportResponse, error) {
	return note(ctx, d, c, r, &internalv1.ReportResponse{})
}

func (d *fakeBackend) GetActivity(ctx context.Context, c Caller, r *rppv1.GetActivityRequest) (*rppv1.GetActivityResponse, error) {
	return note(ctx, d, c, r, &rppv1.GetActivityResponse{})
}

func (d *fakeBackend) GetBundle(ctx context.Context, c Caller, r *rppv1.GetBundleRequest) (*rppv1.GetBundleResponse, error) {
	return note(ctx, d, c, r, &rppv1.GetBundleResponse{})
}

func (d *fakeBackend) Timeline(ctx context.Context, c Caller, r *internalv1.TimelineRequest) (*internalv1.TimelineResponse, error) {
	return note(ctx, d, c, r, &internalv1.TimelineResponse{})
}

func (d *fakeBackend) ReadIndex(ctx context.Context, c Caller, r *internalv1.ReadIndexRequest) (*internalv1.ReadIndexResponse, error) {
	return note(ctx, d, c, r, &internalv1.ReadIndexResponse{})
}

func (d *fakeBackend) KeepFiles(ctx context.Context, c Caller, r *internalv1.KeepFilesRequest) (*internalv1.KeepFilesResponse, error) {
	return note(ctx, d, c, r, &internalv1.KeepFilesResponse{})
}

func (d *fakeBackend) CountFiles(ctx context.Context, c Caller, r *internalv1.CountFilesRequest) (*internalv1.CountFilesResponse, error) {
	return note(ctx, d, c, r, &internalv1.CountFilesResponse{})
}

func (d *fakeBackend) NoteFetched(ctx context.Context, c Caller, r *internalv1.NoteFetchedRequest) (*internalv1.NoteFetchedResponse, error) {
	return note(ctx, d, c, r, &internalv1.NoteFetchedResponse{})
}

// Session answers every message with Taken.
func (d *fakeBackend) Session(ctx context.Context, c Caller, stream WorkerStream) error {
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

func (d *fakeBackend) Contain(ctx context.Context, c Caller, r *rppv1.ContainRequest) (*rppv1.ContainResponse, error) {
	return note(ctx, d, c, r, &rppv1.ContainResponse{})
}

func (d *fakeBackend) Recheck(ctx context.Context, c Caller, r *rppv1.RecheckRequest, send func(*rppv1.RecheckResponse) error) error {
	res, err := note(ctx, d, c, r, &rppv1.RecheckResponse{})
	if err != nil {
		return err
	}
	return send(res)
}

func (d *fakeBackend) ListIncidents(ctx context.Context, c Caller, r *rppv1.ListIncidentsRequest) (*rppv1.ListIncidentsResponse, error) {
	return note(ctx, d, c, r, &rppv1.ListIncidentsResponse{})
}

func (d *fakeBackend) Lift(ctx context.Context, c Caller, r *rppv1.LiftRequest) (*rppv1.LiftResponse, error) {
	return note(ctx, d, c, r, &rppv1.LiftResponse{})
}

func (d *fakeBackend) Quarantine(ctx context.Context, c Caller, r *rppv1.QuarantineRequest) (*rppv1.QuarantineResponse, error) {
	return note(ctx, d, c, r, &rppv1.QuarantineResponse{})
}

func (d *fakeBackend) AcceptLoss(ctx context.Context, c Caller, r *rppv1.AcceptLossRequest) (*rppv1.AcceptLossResponse, error) {
	return note(ctx, d, c, r, &rppv1.AcceptLossResponse{})
}

func (d *fakeBackend) ReadAudit(ctx context.Context, c Caller, r *rppv1.ReadAuditRequest, send func(*rppv1.ReadAuditResponse) error) error {
	res, err := note(ctx, d, c, r, &rppv1.ReadAuditResponse{})
	if err != nil {
		return err
	}
	return send(res)
}

func (d *fakeBackend) ReadLoad(ctx context.Context, c Caller, r *rppv1.ReadLoadRequest, send func(*rppv1.ReadLoadResponse) error) error {
	res, err := note(ctx, d, c, r, &rppv1.ReadLoadResponse{})
	if err != nil {
		return err
	}
	return send(res)
}

func (d *fakeBackend) GetControl(ctx context.Context, c Caller, r *rppv1.GetControlRequest) (*rppv1.GetControlResponse, error) {
	return note(ctx, d, c, r, &rppv1.GetControlResponse{})
}

func (d *fakeBackend) SetApprovers(ctx context.Context, c Caller, r *rppv1.SetApproversRequest) (*rppv1.SetApproversResponse, error) {
	return note(ctx, d, c, r, &rppv1.SetApproversResponse{})
}

func (d *fakeBackend) Approve(ctx context.Context, c Caller, r *rppv1.ApproveRequest) (*rppv1.ApproveResponse, error) {
	return note(ctx, d, c, r, &rppv1.ApproveResponse{})
}

func (d *fakeBackend) Reject(ctx context.Context, c Caller, r *rppv1.RejectRequest) (*rppv1.RejectResponse, error) {
	return note(ctx, d, c, r, &rppv1.RejectResponse{})
}

func (d *fakeBackend) OfferIssuer(ctx context.Context, c Caller, r *internalv1.OfferIssuerRequest) (*internalv1.OfferIssuerResponse, error) {
	return note(ctx, d, c, r, &internalv1.OfferIssuerResponse{})
}

func (d *fakeBackend) ReadTrust(ctx context.Context, c Caller, r *internalv1.ReadTrustRequest) (*internalv1.ReadTrustResponse, error) {
	return note(ctx, d, c, r, &internalv1.ReadTrustResponse{})
}

func (d *fakeBackend) ReadHistory(ctx context.Context, c Caller, r *internalv1.ReadHistoryRequest) (*internalv1.ReadHistoryResponse, error) {
	return note(ctx, d, c, r, &internalv1.ReadHistoryResponse{})
}
