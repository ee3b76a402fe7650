package api

import (
	"context"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// A backend implements the calls of one RPC service. The .proto files document the individual calls. The following
// contract applies to every backend interface of this package.
//
// Before the Server calls a backend, it checks the caller's permissions and tenant, and most of the request's sizes,
// identifiers and enumerated values. It checks a client stream's messages as they are received.
//
// A backend returns a *fault.Error. The Server logs an unexpected error of another type, and sends the caller only an
// internal error. The codes CodeNoLeader and CodeStarting promise that the call has had no effect. If the outcome is
// unknown, for example because leadership was lost during a commit, the backend must return CodeNoQuorum.
//
// All methods must be safe for concurrent use, and must return soon after their context ends.

// Jobs is the backend of JobService, which accepts proving jobs and returns their proofs. If a request leaves its
// tenant field empty, the Server fills in the caller's tenant. The field stays empty only for a caller who may access
// all tenants.
type Jobs interface {
	// Tenants returns the tenants in the subscriptions of a job, and reports whether the job exists. Tenants that
	// submit equal requests share one job. The Server uses the list to authorise a call that names a job by its ID.
	Tenants(ctx context.Context, job [32]byte) (tenants []string, known bool, err error)

	Submit(context.Context, Caller, *rppv1.SubmitRequest) (*rppv1.SubmitResponse, error)
	Get(context.Context, Caller, *rppv1.GetRequest) (*rppv1.GetResponse, error)
	// Watch sends the job's current state and then its changes, until the state is [Final] or ctx ends. send blocks
	// while the client is not reading, and fails if that lasts too long.
	Watch(ctx context.Context, caller Caller, req *rppv1.WatchRequest, send func(*rppv1.WatchResponse) error) error
	// Attend records that the submitter of an attached job is present. The submitter of such a job keeps the witness,
	// and sends it to a worker when the job runs.
	Attend(context.Context, Caller, *rppv1.AttendRequest) (*rppv1.AttendResponse, error)
	// List must return only the jobs of the request's tenant, unless that field is empty.
	List(context.Context, Caller, *rppv1.ListRequest) (*rppv1.ListResponse, error)
	Cancel(context.Context, Caller, *rppv1.CancelRequest) (*rppv1.CancelResponse, error)
	FetchProof(context.Context, Caller, *rppv1.FetchProofRequest) (*rppv1.FetchProofResponse, error)
	Verify(context.Context, Caller, *rppv1.VerifyRequest) (*rppv1.VerifyResponse, error)
	GetActivity(context.Context, Caller, *rppv1.GetActivityRequest) (*rppv1.GetActivityResponse, error)
	GetBundle(context.Context, Caller, *rppv1.GetBundleRequest) (*rppv1.GetBundleResponse, error)
}

// Cluster is the backend of ClusterService, which administers the cluster.
type Cluster interface {
	Status(context.Context, Caller, *rppv1.StatusRequest) (*rppv1.StatusResponse, error)
	Members(context.Context, Caller, *rppv1.MembersRequest) (*rppv1.MembersResponse, error)
	CreateToken(context.Context, Caller, *rppv1.CreateTokenRequest) (*rppv1.CreateTokenResponse, error)
	ListTokens(context.Context, Caller, *rppv1.ListTokensRequest) (*rppv1.ListTokensResponse, error)
	RevokeToken(context.Context, Caller, *rppv1.RevokeTokenRequest) (*rppv1.RevokeTokenResponse, error)
	Drain(context.Context, Caller, *rppv1.DrainRequest) (*rppv1.DrainResponse, error)
	Remove(context.Context, Caller, *rppv1.RemoveRequest) (*rppv1.RemoveResponse, error)
	TransferLeadership(context.Context, Caller, *rppv1.TransferLeadershipRequest) (*rppv1.TransferLeadershipResponse, error)
	Snapshot(context.Context, Caller, *rppv1.SnapshotRequest) (*rppv1.SnapshotResponse, error)
	Backup(ctx context.Context, caller Caller, req *rppv1.BackupRequest, send func(*rppv1.BackupResponse) error) error
	BackupVoter(ctx context.Context, caller Caller, req *rppv1.BackupVoterRequest, send func(*rppv1.BackupVoterResponse) error) error
	RecordBackup(context.Context, Caller, *rppv1.RecordBackupRequest) (*rppv1.RecordBackupResponse, error)
	// Restore calls receive until it returns io.EOF. The first message states the digest and the size of the backup.
	// The Server checks that the data has that size, but the backend must check the digest.
	Restore(ctx context.Context, caller Caller, receive func() (*rppv1.RestoreRequest, error)) (*rppv1.RestoreResponse, error)
	RestoreProof(context.Context, Caller, *rppv1.RestoreProofRequest) (*rppv1.RestoreProofResponse, error)
	RotateGossipKey(context.Context, Caller, *rppv1.RotateGossipKeyRequest) (*rppv1.RotateGossipKeyResponse, error)
	ListQuarantine(context.Context, Caller, *rppv1.ListQuarantineRequest) (*rppv1.ListQuarantineResponse, error)
	LiftQuarantine(context.Context, Caller, *rppv1.LiftQuarantineRequest) (*rppv1.LiftQuarantineResponse, error)
	// Finalise completes an upgrade by enabling the newest format of the Raft log that every voter supports.
	Finalise(context.Context, Caller, *rppv1.FinaliseRequest) (*rppv1.FinaliseResponse, error)
	SetMinVersion(context.Context, Caller, *rppv1.SetMinVersionRequest) (*rppv1.SetMinVersionResponse, error)
	SetSetting(context.Context, Caller, *rppv1.SetSettingRequest) (*rppv1.SetSettingResponse, error)
	// RequestIssuer and TakeIssuer replace the certificate of the issuer, which is the cluster's intermediate CA.
	RequestIssuer(context.Context, Caller, *rppv1.RequestIssuerRequest) (*rppv1.RequestIssuerResponse, error)
	TakeIssuer(context.Context, Caller, *rppv1.TakeIssuerRequest) (*rppv1.TakeIssuerResponse, error)
	Profile(context.Context, Caller, *rppv1.ProfileRequest) (*rppv1.ProfileResponse, error)
}

// Keys is the backend of KeyService, which manages the circuits' keys and the keys of the built-in chain's validators.
type Keys interface {
	Preload(context.Context, Caller, *rppv1.PreloadRequest) (*rppv1.PreloadResponse, error)
	Coverage(context.Context, Caller, *rppv1.CoverageRequest) (*rppv1.CoverageResponse, error)
	Rotate(context.Context, Caller, *rppv1.RotateRequest) (*rppv1.RotateResponse, error)
	RegisterValidator(context.Context, Caller, *rppv1.RegisterValidatorRequest) (*rppv1.RegisterValidatorResponse, error)
	// SpendLeaf marks a leaf of the caller's signing key as used. Each leaf is a one-time key, and must not sign twice.
	SpendLeaf(context.Context, Caller, *rppv1.SpendLeafRequest) (*rppv1.SpendLeafResponse, error)
	ListValidators(context.Context, Caller, *rppv1.ListValidatorsRequest) (*rppv1.ListValidatorsResponse, error)
}

// Joiner is the backend of JoinService, which admits new members. The caller needs no certificate, so the backend must
// authenticate it by the request's join token.
type Joiner interface {
	Join(context.Context, Caller, *internalv1.JoinRequest) (*internalv1.JoinResponse, error)
}

// Peer is the backend of PeerService, which has the calls between nodes, and Renew, which users call too. A voter is a
// node that is a Raft member, and the issuer is the cluster's intermediate CA.
type Peer interface {
	// Renew replaces the caller's own certificate, which may have expired.
	Renew(context.Context, Caller, *internalv1.RenewRequest) (*internalv1.RenewResponse, error)
	// AdmitOperator issues a certificate for an operator, not for the caller, which is a voter.
	AdmitOperator(context.Context, Caller, *internalv1.AdmitOperatorRequest) (*internalv1.AdmitOperatorResponse, error)
	RenewIssuer(context.Context, Caller, *internalv1.RenewIssuerRequest) (*internalv1.RenewIssuerResponse, error)
	OfferIssuer(context.Context, Caller, *internalv1.OfferIssuerRequest) (*internalv1.OfferIssuerResponse, error)
	ReadTrust(context.Context, Caller, *internalv1.ReadTrustRequest) (*internalv1.ReadTrustResponse, error)
	// ReadHistory returns audit records, which the other voters copy.
	ReadHistory(context.Context, Caller, *internalv1.ReadHistoryRequest) (*internalv1.ReadHistoryResponse, error)
	StoreWitness(context.Context, Caller, *internalv1.StoreWitnessRequest) (*internalv1.StoreWitnessResponse, error)
	StoreCircuit(context.Context, Caller, *internalv1.StoreCircuitRequest) (*internalv1.StoreCircuitResponse, error)
	// Receipt has a voter store and verify a proof, and sign a receipt for it.
	Receipt(context.Context, Caller, *internalv1.ReceiptRequest) (*internalv1.ReceiptResponse, error)
	// Chunk returns one chunk of an artifact, such as a witness, a proof or a key. The backend must check that the
	// caller may read that artifact (see identity.ArtifactWitness and the related actions).
	Chunk(context.Context, Caller, *internalv1.ChunkRequest) (*internalv1.ChunkResponse, error)
	GossipKey(context.Context, Caller, *internalv1.GossipKeyRequest) (*internalv1.GossipKeyResponse, error)
	Report(context.Context, Caller, *internalv1.ReportRequest) (*internalv1.ReportResponse, error)
	ReadIndex(context.Context, Caller, *internalv1.ReadIndexRequest) (*internalv1.ReadIndexResponse, error)
	KeepFiles(context.Context, Caller, *internalv1.KeepFilesRequest) (*internalv1.KeepFilesResponse, error)
	CountFiles(context.Context, Caller, *internalv1.CountFilesRequest) (*internalv1.CountFilesResponse, error)
	NoteFetched(context.Context, Caller, *internalv1.NoteFetchedRequest) (*internalv1.NoteFetchedResponse, error)
	Timeline(context.Context, Caller, *internalv1.TimelineRequest) (*internalv1.TimelineResponse, error)
	TakeProfile(context.Context, Caller, *rppv1.ProfileRequest) (*rppv1.ProfileResponse, error)
}

// WorkerStream is the leader's end of a session, which is the long-lived stream between a worker and the leader.
// Receive returns only validated messages. The first message is a Hello, and no later message is. Receive returns
// io.EOF when the worker has closed its side. One goroutine may receive while another sends.
type WorkerStream interface {
	Receive() (*internalv1.WorkerMessage, error)
	Send(*internalv1.LeaderMessage) error
}

// Workers is the backend of WorkerService. Session serves one worker's stream, and returns when the session ends.
type Workers interface {
	Session(ctx context.Context, caller Caller, stream WorkerStream) error
}
