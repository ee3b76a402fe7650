package reporting

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/auditlog"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// Responder is the leader's side: it implements PeerService.Report.
type Responder struct {
	Self      *self.Self
	Machine   *fsm.Machine
	Reports   *Table
	Clones    *Clones
	Instance  Instance
	Telemetry *telemetry.Telemetry
	Keyring   Keyring
	Manager   Members
	Settings  Settings
	View      *view.View
}

// Report stores a node's report and responds with the cluster state that the node needs.
func (rs *Responder) Report(ctx context.Context, caller api.Caller, req *internalv1.ReportRequest) (*internalv1.ReportResponse, error) {
	if err := fsm.CheckPeerVersion(rs.View.NameOf(caller.ID.String()), req.CommandVersion); err != nil {
		return nil, err
	}
	if len(req.Instance) != len(Instance{}) {
		return nil, fault.New(fault.CodeField, "instance: required")
	}
	if len(req.Keys) > reportedKeys {
		return nil, fault.New(fault.CodeTooBig, "keys: the report lists %d keys, but the limit is %d", len(req.Keys), reportedKeys)
	}
	rep := Report{At: rs.Self.Now(), Held: map[fsm.Digest]bool{}, LogVersion: req.CommandVersion, AuditSequence: req.AuditSequence,
		Release: req.Version, APIAddress: req.ApiAddress, GossipAddress: req.GossipAddress, Findings: req.Findings, Status: req.Status,
		Devices: req.Devices, Operator: req.Operator, AvailableBytes: req.RoomBytes, CapacityBytes: req.CapacityBytes}
	rep.SyncTime = time.Duration(req.SyncMicros) * time.Microsecond
	rep.LeaderSyncTime = time.Duration(req.LeaderSyncMicros) * time.Microsecond
	for _, k := range req.Keys {
		if len(k) != 32 {
			return nil, fault.New(fault.CodeField, "keys: a fingerprint has %d bytes instead of 32", len(k))
		}
		rep.Held[fsm.Digest(k)] = true
	}
	if p := req.Settings; p != nil {
		rep.Settings = &internalv1.SettingsProposal{Values: settings.Values(p.Values).Valid(), Unproposed: p.Unproposed, Omitted: p.Omitted}
	}
	if len(req.AuditHead) == 32 {
		rep.AuditHead = fsm.Digest(req.AuditHead)
	}
	instance := Instance(req.Instance).original()
	if fsm.NodeID(caller.ID) == rs.Self.ID && instance != rs.Instance { // Any process that reads this refusal runs beside the leader.
		return nil, twinError(rs.Self.ID)
	}
	later, settled, err := rs.Clones.Observe(fsm.NodeID(caller.ID), instance, req.LaterInstance, rep.At)
	if err != nil {
		return nil, err
	}
	rep.Settled = settled
	rs.Reports.Put(fsm.NodeID(caller.ID), rep)
	resp := rs.clusterFacts()
	resp.LaterInstance = later[:]
	if caller.Role == identity.Worker {
		rs.Manager.HeardWorker(fsm.NodeID(caller.ID), req.Leaving)
		resp.Trust = rs.trustFor(ctx, req.TrustDigest)
	}
	applied := rs.Settings.Applied()
	resp.Settings, resp.OverriddenSettings = applied.Values, applied.Overridden
	rs.Machine.View(func(s *fsm.State) {
		if m, ok := s.Member(fsm.NodeID(caller.ID)); ok {
			resp.AuditSequence, resp.AuditHead = m.AuditSequence, auditlog.AnchorBytes(m)
			resp.Assessment = rs.assessmentFor(m)
		}
	})
	rs.Keyring.AddKey(req.GossipKeys, resp)
	if !req.Leaving {
		rs.Manager.AddSessions(caller.Identity, resp)
	}
	return resp, nil
}

// trustFor returns the update for a worker's trust record, or nil if the worker must wait for a later report. The record
// can have megabytes, and all workers need it at the same time.
func (rs *Responder) trustFor(ctx context.Context, digest []byte) *internalv1.ReadTrustResponse {
	update := rs.View.OwnTrust().Update(digest)
	if update.Record == nil {
		return update
	}
	ctx, cancel := context.WithTimeout(ctx, trustWaitMax)
	defer cancel()
	if err := api.ReserveAnswer(ctx, int64(proto.Size(update))); err != nil {
		return nil
	}
	return update
}

// assessmentFor returns the latest health assessment for the response to a report. Only voters get it.
func (rs *Responder) assessmentFor(m *fsm.Member) *internalv1.Assessment {
	h, ok := rs.Telemetry.Monitor.Cluster()
	if !ok || m.Role != fsm.RoleVoter {
		return nil
	}
	return &internalv1.Assessment{Findings: health.Messages(h.Findings)}
}

// clusterFacts returns the parts of the replicated state that a node without a state machine needs.
func (rs *Responder) clusterFacts() *internalv1.ReportResponse {
	preloads, _ := rs.View.Preloads() // They are read before the keys, so the response lists every key that a request is for.
	resp := &internalv1.ReportResponse{PreloadedFamiliesMs: preloads}
	var members []*fsm.Member
	rs.Machine.View(func(s *fsm.State) {
		members = s.Members()
		resp.LastKeyRotationMs = s.RotatedMS()
		for _, k := range view.WantedKeys(s) {
			resp.Keys = append(resp.Keys, &internalv1.WantedKey{
				Family: k.Family, Variant: k.Variant, Profile: k.Profile, Hash: k.Hash, Fingerprint: k.Fingerprint[:],
				VerifyingBlob: k.VerifyingBlob[:], VerifyingBytes: k.VerifyingBytes,
				ProvingBlob: k.ProvingBlob[:], ProvingBytes: k.ProvingBytes, Epoch: k.Epoch,
			})
		}
	})
	for _, m := range members {
		peer := &internalv1.Peer{Id: m.ID[:], Name: m.Name, ApiAddress: m.APIAddress, GossipAddress: m.GossipAddress}
		switch {
		case m.Role != fsm.RoleVoter:
		case m.ID == rs.Self.ID: // the leader comes first
			resp.Voters = append([]*internalv1.Peer{peer}, resp.Voters...)
		default:
			resp.Voters = append(resp.Voters, peer)
		}
	}
	return resp
}
