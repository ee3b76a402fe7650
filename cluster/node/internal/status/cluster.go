package status

import (
	"context"
	"slices"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/auditlog"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// Cluster implements the status calls of ClusterService.
type Cluster struct {
	Self       *self.Self
	Tasks      *lifecycle.Group
	Machine    *fsm.Machine   // nil on a worker
	Raft       *raft.Node     // nil on a worker
	Leader     *leader.Leader // nil on a worker
	Gossip     *gossip.Gossip
	Reports    *reporting.Table
	History    *Samples
	Stores     *storage.Stores
	Telemetry  *telemetry.Telemetry
	Devices    Devices
	Identity   Identity
	KeyService KeyService
	Leadership Leadership
	Local      *Local
	Manager    Members
	Peers      *peers.Pool
	Policy     Policy
	Replica    Replica
	View       *view.View

	// BodyBytes returns the size of the request bodies that the API server holds in memory.
	BodyBytes func() int64
}

// Status returns the cluster's status, or its recent history if the request asks for that.
func (cl *Cluster) Status(ctx context.Context, caller api.Caller, req *rppv1.StatusRequest) (*rppv1.StatusResponse, error) {
	if req.GetHistory() != nil {
		return cl.historyStatus(ctx, req.History)
	}
	resp, err := cl.ClusterStatus(ctx)
	if err != nil {
		return nil, err
	}
	cl.addSuspension(resp, caller.Tenant)
	return resp, nil
}

// Members returns the nodes that the cluster's status lists.
func (cl *Cluster) Members(ctx context.Context, _ api.Caller, _ *rppv1.MembersRequest) (*rppv1.MembersResponse, error) {
	s, err := cl.ClusterStatus(ctx)
	if err != nil {
		return nil, err
	}
	return &rppv1.MembersResponse{Members: s.Members, Unknown: s.Unknown[health.FieldMembers]}, nil
}

// ClusterStatus returns the status of the whole cluster. It asks the leader, which has the best information. If
// the leader does not answer, it uses gossip and the state that this node has applied, and says what is unknown.
func (cl *Cluster) ClusterStatus(ctx context.Context) (*rppv1.StatusResponse, error) {
	if cl.View.Leading() {
		if v, err := cl.Leader.View(ctx); err == nil {
			resp := cl.ownStatus(&v, cl.voters())
			cl.Leader.Describe(ctx, resp)
			return resp, nil
		}
	}
	if s, ok := cl.leadersStatus(ctx); ok {
		return s, nil
	}
	return cl.ownStatus(nil, cl.probedVoters(ctx)), nil
}

// leadersStatus asks the leader for the status. It returns false if no leader answers.
func (cl *Cluster) leadersStatus(ctx context.Context) (*rppv1.StatusResponse, bool) {
	s, ok := cl.Peers.AskLeader(ctx)
	if !ok {
		return nil, false
	}
	s.Node = cl.Self.Name
	if s.Admission == nil { // The leader is still taking over.
		cl.overlay(s)
		cl.assess(s)
	}
	return s, true
}

// ownStatus builds the status from local information. v is the leader's view, or nil if this node is not the
// leader.
func (cl *Cluster) ownStatus(v *leaderstate.View, voters []voter) *rppv1.StatusResponse {
	resp := cl.assessed(v, voters)
	if cl.Machine != nil {
		applied, digest := cl.Local.digest.of(cl.Machine, cl.Self.Now())
		resp.AppliedIndex, resp.StateDigest, resp.CommitIndex = applied, digest[:], cl.Raft.CommitIndex()
	}
	if v != nil {
		resp.Keys = cl.KeyService.KeyCoverage()
	}
	return resp
}

// replicated adds the information from the state machine and from Raft.
func (cl *Cluster) replicated(resp *rppv1.StatusResponse) {
	id, _ := cl.Raft.Leader()
	resp.Leader, resp.Term = cl.View.NameOf(id), cl.Raft.Term()
	raftState := map[string]string{}
	for _, s := range cl.Raft.Servers() {
		switch {
		case s.ID == id:
			raftState[s.ID] = "leader"
		case s.Voter:
			raftState[s.ID] = "follower"
		default:
			raftState[s.ID] = "learner"
		}
	}
	cl.Machine.View(func(s *fsm.State) {
		resp.LogVersion, resp.LogVersionReadable = s.LogVersion(), s.MinVoterVersion()
		resp.MinCircuitVersion = s.MinCircuitVersion()
		bad := map[string]bool{}
		for _, q := range s.Quarantine() {
			bad[q.Subject] = true
		}
		for _, m := range s.Members() {
			if m.Role != fsm.RoleVoter && m.Role != fsm.RoleWorker {
				continue
			}
			resp.Members = append(resp.Members, &rppv1.Member{
				Id: m.ID.String(), Name: m.Name, Role: m.Role.String(), ApiAddress: m.APIAddress, Liveness: "unknown",
				RaftState: raftState[m.ID.String()], Version: m.Version, Draining: m.Draining, Quarantined: bad[m.ID.String()],
				AuditSequence: m.AuditSequence, AuditHead: auditlog.AnchorBytes(m), Pool: m.Pool,
			})
		}
		frozenFamilies(resp, s)
		resp.ExpiringPoolsMs = expiringPools(s, cl.Self.Now())
		c := s.Counters()
		resp.Queue = &rppv1.Queue{
			Waiting: uint32(c.Live), Released: c.Totals.Released, Failed: c.Totals.Failed + c.Totals.Quarantined, Cancelled: c.Totals.Cancelled,
		}
	})
}

// overlay adds the gossip information about each node.
func (cl *Cluster) overlay(resp *rppv1.StatusResponse) {
	for _, g := range cl.Gossip.Members() {
		id := fsm.NodeID(g.Meta.ID).String()
		i := slices.IndexFunc(resp.Members, func(m *rppv1.Member) bool { return m.Id == id || g.MetaErr != nil && m.Name == g.Name })
		if i < 0 {
			if cl.Machine != nil || cl.View.Leading() {
				continue // gossip alone does not make a node a member
			}
			resp.Members = append(resp.Members, &rppv1.Member{Id: id, Name: g.Name, ApiAddress: g.Meta.APIAddress})
			i = len(resp.Members) - 1
		}
		m := resp.Members[i]
		m.Liveness, m.SeenMs = string(g.Liveness), cl.Self.Now().UnixMilli()
		if g.Liveness != gossip.Alive {
			m.SeenMs = g.Since.UnixMilli()
		}
		m.KeysReady, m.KeysWanted, m.Weight = uint32(g.Meta.KeysReady), uint32(g.Meta.KeysWanted), float64(g.Meta.Weight)
		if m.Role == "" && g.Meta.Role == gossip.Voter {
			m.Role = identity.Voter.String()
		} else if m.Role == "" {
			m.Role = identity.Worker.String()
		}
		if st, ok := cl.Gossip.Status(g.Meta.ID); ok {
			reporting.MergeDescription(m, st.Payload)
		}
		settleHealth(m, health.Level(g.Meta.Health))
		if refused := releaseFindings(g, "its release", health.Unhealthy); refused != nil {
			health.SetMember(m, health.Messages(refused))
		}
	}
	for _, m := range resp.Members { // gossip forgets that a worker left; the replicated state does not
		if m.Role == identity.Worker.String() && m.ApiAddress == "" && m.Fault == "" && m.Liveness != string(gossip.Alive) {
			m.Liveness = string(gossip.Left)
		}
	}
}

// settleHealth sets a member's health to the level that it announced last. The reasons spread more slowly, by some
// seconds, so they are dropped if they belong to a different level.
func settleHealth(m *rppv1.Member, level health.Level) {
	if level != health.Unhealthy { // The fault belongs to an earlier run of the node.
		m.Fault = ""
	}
	if m.Health == level.String() {
		return
	}
	m.Health, m.Reasons, m.Findings = level.String(), nil, nil
	if level != health.Healthy {
		m.Reasons = []string{"the reasons have not arrived yet"}
	}
}

// queue adds the scheduler's queue statistics and recent decisions.
func queue(resp *rppv1.StatusResponse, v *leaderstate.View) {
	q := resp.Queue
	q.Waiting, q.Running, q.Assembled = uint32(v.Queued), uint32(v.Leased), uint32(v.Assembled+v.Ended)
	q.OldestUnprovenMs, q.Steals = v.OldestUnproven.Milliseconds(), uint64(v.Counters.Steals)
	q.StolenShards = v.Counters.StolenShards
	q.Stranded, q.StrandedReason = uint32(v.Stranded), v.StrandedReason
	for _, c := range v.Classes {
		q.Classes = append(q.Classes, &rppv1.ClassQueue{
			Class: c.Class.String(), Waiting: uint32(c.Queued), WaitP50Ms: ms(c.WaitP50), WaitP95Ms: ms(c.WaitP95), WaitP99Ms: ms(c.WaitP99),
		})
	}
	for _, d := range v.Decisions {
		resp.Decisions = append(resp.Decisions, &rppv1.Decision{
			AtMs: d.At.UnixMilli(), Kind: string(d.Kind), Job: d.Job[:], Device: string(d.Device), From: string(d.From), Reason: d.Reason,
			FenceTerm: d.Fence.Term, FenceSequence: d.Fence.Sequence, OtherJob: leaderstate.OtherJob(d.Other),
		})
	}
}

func ms(d time.Duration) float64 { return d.Seconds() * 1000 }

// deviceStates adds the leader's information about the devices, and about the connections between workers.
func (cl *Cluster) deviceStates(resp *rppv1.StatusResponse, v *leaderstate.View) {
	index, memory := map[string]int{}, map[string]uint64{}
	for i, m := range resp.Members {
		index[m.Name] = i
		standing := "not connected to the leader"
		if w, ok := v.Workers[m.Name]; ok {
			m.Version, standing = w.Version, "withdrawn by its worker"
		}
		for _, d := range m.Devices { // They are replaced below if the scheduler has devices of this worker.
			d.Standing, memory[d.Name] = standing, d.MemoryBytes
		}
	}
	for _, pair := range v.Unreachable {
		if i, ok := index[string(pair.From)]; ok {
			resp.Members[i].UnreachableWorkers = append(resp.Members[i].UnreachableWorkers, string(pair.To))
		}
	}
	for _, d := range v.Devices {
		if i, ok := index[string(d.Worker)]; ok {
			resp.Members[i].Devices = nil
		}
	}
	for _, d := range v.Devices {
		i, ok := index[string(d.Worker)]
		if !ok {
			continue
		}
		m := &rppv1.Device{
			Name: string(d.ID), Kind: d.Kind, Threads: uint32(d.Threads), Queued: uint32(len(d.Waiting)),
			Quarantined: d.Standing == "quarantined", Rates: d.Rates, Uuid: d.UUID, MemoryBytes: memory[string(d.ID)],
		}
		if !d.Usable() {
			m.Standing = d.Standing
		}
		if d.Running != (scheduler.JobID{}) {
			m.Running, m.Load, m.LeftMs = d.Running[:], 1, d.Left.Milliseconds()
		}
		resp.Members[i].Devices = append(resp.Members[i].Devices, m)
	}
}
