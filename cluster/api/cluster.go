package api

import (
	"context"
	"errors"
	"io"

	"connectrpc.com/connect/v2"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/internal/redact"
)

// clusterService serves ClusterService. Its handlers validate each request (see check_cluster.go and handleUnary), call
// the Cluster backend, and remove other tenants' data from the answers.
type clusterService struct{ s *Server }

func (c clusterService) Status(ctx context.Context, req *rppv1.StatusRequest) (*rppv1.StatusResponse, error) {
	return handleUnary(ctx, c.s, req, noCheck[rppv1.StatusRequest], func(ctx context.Context, caller Caller, r *rppv1.StatusRequest) (*rppv1.StatusResponse, error) {
		res, err := c.s.Cluster.Status(ctx, caller, r)
		if err != nil {
			return nil, err
		}
		// OtherJob is a second job that a scheduling decision mentions, and may belong to another tenant. A node
		// may pass the status on to a tenant, so it gets that field only if it says with redact.Header that it filters it.
		call, _ := connect.CallInfoForServerContext(ctx)
		if caller.Role.Node() && call.RequestHeader().Get(redact.Header) == "" {
			for _, d := range res.Decisions {
				d.OtherJob = nil
			}
		}
		return res, c.s.filterStatus(ctx, res)
	})
}

func (c clusterService) Members(ctx context.Context, req *rppv1.MembersRequest) (*rppv1.MembersResponse, error) {
	return handleUnary(ctx, c.s, req, noCheck[rppv1.MembersRequest], func(ctx context.Context, caller Caller, r *rppv1.MembersRequest) (*rppv1.MembersResponse, error) {
		res, err := c.s.Cluster.Members(ctx, caller, r)
		if err != nil {
			return nil, err
		}
		return res, c.s.filterMembers(ctx, res.Members)
	})
}

// ListQuarantine returns only the entries of the tenants that the caller may access.
func (c clusterService) ListQuarantine(ctx context.Context, req *rppv1.ListQuarantineRequest) (*rppv1.ListQuarantineResponse, error) {
	return handleUnary(ctx, c.s, req, noCheck[rppv1.ListQuarantineRequest], func(ctx context.Context, caller Caller, r *rppv1.ListQuarantineRequest) (*rppv1.ListQuarantineResponse, error) {
		res, err := c.s.Cluster.ListQuarantine(ctx, caller, r)
		if err != nil {
			return nil, err
		}
		var kept []*rppv1.QuarantineEntry
		for _, e := range res.Entries {
			if c.s.canAccessAny(caller, callOf(ctx).route.action, []string{e.Tenant}) {
				kept = append(kept, e)
			}
		}
		res.Entries = kept
		return res, nil
	})
}

func (c clusterService) Backup(ctx context.Context, req *rppv1.BackupRequest, out rppv1connect.ClusterServiceBackupServerStream) error {
	return c.s.streamError(ctx, c.s.Cluster.Backup(ctx, CallerOf(ctx), req, out.Send))
}

func (c clusterService) BackupVoter(ctx context.Context, req *rppv1.BackupVoterRequest, out rppv1connect.ClusterServiceBackupVoterServerStream) error {
	if err := checkBackupVoter(req); err != nil {
		return c.s.streamError(ctx, err)
	}
	return c.s.streamError(ctx, c.s.Cluster.BackupVoter(ctx, CallerOf(ctx), req, out.Send))
}

func (c clusterService) RecordBackup(ctx context.Context, req *rppv1.RecordBackupRequest) (*rppv1.RecordBackupResponse, error) {
	return handleUnary(ctx, c.s, req, checkRecordBackup, c.s.Cluster.RecordBackup)
}

func (c clusterService) Restore(ctx context.Context, in rppv1connect.ClusterServiceRestoreServerStream) (*rppv1.RestoreResponse, error) {
	var checker restoreChecker
	res, err := c.s.Cluster.Restore(ctx, CallerOf(ctx), func() (*rppv1.RestoreRequest, error) {
		m, err := in.Receive()
		if errors.Is(err, io.EOF) {
			return nil, checker.end() // io.EOF if the backup is complete
		}
		if err == nil {
			err = checker.check(m)
		}
		if err != nil {
			return nil, err
		}
		return m, nil
	})
	if err != nil {
		return nil, c.s.toWire(ctx, err)
	}
	return res, nil
}

func (c clusterService) RestoreProof(ctx context.Context, req *rppv1.RestoreProofRequest) (*rppv1.RestoreProofResponse, error) {
	return handleUnary(ctx, c.s, req, func(r *rppv1.RestoreProofRequest) error { return checkDigest("digest", r.Digest) }, c.s.Cluster.RestoreProof)
}

func (c clusterService) CreateToken(ctx context.Context, req *rppv1.CreateTokenRequest) (*rppv1.CreateTokenResponse, error) {
	return handleUnary(ctx, c.s, req, checkCreateToken, c.s.Cluster.CreateToken)
}

func (c clusterService) ListTokens(ctx context.Context, req *rppv1.ListTokensRequest) (*rppv1.ListTokensResponse, error) {
	return handleUnary(ctx, c.s, req, noCheck[rppv1.ListTokensRequest], c.s.Cluster.ListTokens)
}

func (c clusterService) RevokeToken(ctx context.Context, req *rppv1.RevokeTokenRequest) (*rppv1.RevokeTokenResponse, error) {
	return handleUnary(ctx, c.s, req, checkRevokeToken, c.s.Cluster.RevokeToken)
}

func (c clusterService) Drain(ctx context.Context, req *rppv1.DrainRequest) (*rppv1.DrainResponse, error) {
	return handleUnary(ctx, c.s, req, checkDrain, c.s.Cluster.Drain)
}

func (c clusterService) Remove(ctx context.Context, req *rppv1.RemoveRequest) (*rppv1.RemoveResponse, error) {
	return handleUnary(ctx, c.s, req, checkRemove, c.s.Cluster.Remove)
}

func (c clusterService) TransferLeadership(ctx context.Context, req *rppv1.TransferLeadershipRequest) (*rppv1.TransferLeadershipResponse, error) {
	return handleUnary(ctx, c.s, req, checkTransferLeadership, c.s.Cluster.TransferLeadership)
}

func (c clusterService) Snapshot(ctx context.Context, req *rppv1.SnapshotRequest) (*rppv1.SnapshotResponse, error) {
	return handleUnary(ctx, c.s, req, noCheck[rppv1.SnapshotRequest], c.s.Cluster.Snapshot)
}

func (c clusterService) Finalise(ctx context.Context, req *rppv1.FinaliseRequest) (*rppv1.FinaliseResponse, error) {
	return handleUnary(ctx, c.s, req, noCheck[rppv1.FinaliseRequest], c.s.Cluster.Finalise)
}

func (c clusterService) SetSetting(ctx context.Context, req *rppv1.SetSettingRequest) (*rppv1.SetSettingResponse, error) {
	return handleUnary(ctx, c.s, req, checkSetSetting, c.s.Cluster.SetSetting)
}

func (c clusterService) SetMinVersion(ctx context.Context, req *rppv1.SetMinVersionRequest) (*rppv1.SetMinVersionResponse, error) {
	return handleUnary(ctx, c.s, req, noCheck[rppv1.SetMinVersionRequest], c.s.Cluster.SetMinVersion)
}

func (c clusterService) RequestIssuer(ctx context.Context, req *rppv1.RequestIssuerRequest) (*rppv1.RequestIssuerResponse, error) {
	return handleUnary(ctx, c.s, req, noCheck[rppv1.RequestIssuerRequest], c.s.Cluster.RequestIssuer)
}

func (c clusterService) TakeIssuer(ctx context.Context, req *rppv1.TakeIssuerRequest) (*rppv1.TakeIssuerResponse, error) {
	return handleUnary(ctx, c.s, req, checkTakeIssuer, c.s.Cluster.TakeIssuer)
}

func (c clusterService) RotateGossipKey(ctx context.Context, req *rppv1.RotateGossipKeyRequest) (*rppv1.RotateGossipKeyResponse, error) {
	return handleUnary(ctx, c.s, req, noCheck[rppv1.RotateGossipKeyRequest], c.s.Cluster.RotateGossipKey)
}

func (c clusterService) LiftQuarantine(ctx context.Context, req *rppv1.LiftQuarantineRequest) (*rppv1.LiftQuarantineResponse, error) {
	return handleUnary(ctx, c.s, req, checkLiftQuarantine, c.s.Cluster.LiftQuarantine)
}
