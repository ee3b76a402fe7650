package status

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
)

// AssessLoop keeps a voter's assessment of the cluster's health current, so that findings get correct start times
// even when nobody requests the status. A follower assesses only while no leader answers it.
func (cl *Cluster) AssessLoop(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-cl.Tasks.Next(statusPause):
		}
		cl.reassess(ctx)
	}
}

func (cl *Cluster) reassess(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(statusTimeout))
	defer cancel()
	if cl.View.Leading() {
		if v, err := cl.Leader.View(ctx); err == nil {
			cl.assessed(&v, cl.voters())
		}
		return
	}
	if cl.followsAssessment() {
		return
	}
	if s, ok := cl.leadersStatus(ctx); !ok {
		cl.assessed(nil, cl.voters())
	} else if s.Admission != nil {
		cl.Telemetry.Monitor.Adopt(s.Findings, cl.Self.Now())
	}
}

// followsAssessment reports whether there is a leader and this voter has recently adopted a leader's assessment.
func (cl *Cluster) followsAssessment() bool {
	leader, _ := cl.Raft.Leader()
	return leader != "" && cl.Telemetry.Monitor.AdoptedWithin(reporting.MaxAge, cl.Self.Now())
}

// assessed collects the status that health depends on, and assesses it. v is the leader's view, or nil if this
// node is not the leader.
func (cl *Cluster) assessed(v *leaderstate.View, voters []voter) *rppv1.StatusResponse {
	resp := &rppv1.StatusResponse{Cluster: cl.Self.Cluster, ChainId: cl.Self.ChainID, Node: cl.Self.Name, NowMs: cl.Self.Now().UnixMilli()}
	if cl.Machine != nil {
		cl.replicated(resp)
	}
	if v == nil && resp.Leader == "" {
		addMissingVoters(resp, voters)
	}
	cl.overlay(resp)
	cl.Manager.OverlaySessions(resp, v)
	resp.Quorum = quorumOf(voters)
	if v == nil {
		cl.markUnknown(resp, voters)
	} else {
		resp.Leader = cl.Self.Name
		if began, leads := cl.Leader.Began(); leads {
			resp.LeaderSinceMs = began.UnixMilli()
		}
		queue(resp, v)
		cl.deviceStates(resp, v)
		own := cl.Local.Health()
		cl.reportedHealth(resp, own)
		addObstacles(resp, cl.Leadership.Voters(own.Findings))
		cl.reportedProvers(resp)
		cl.explainMissingVotes(resp)
		resp.Admission = cl.admission(v)
		resp.Settings = cl.Policy.Describe()
	}
	cl.assess(resp)
	return resp
}

// assess adds the health assessment to a status. A worker does not track the cluster's health, so it keeps no
// state between assessments.
func (cl *Cluster) assess(s *rppv1.StatusResponse) {
	if cl.Raft == nil {
		health.Assess(s, cl.Self.Now())
	} else {
		cl.Telemetry.Monitor.Assess(s, cl.Self.Now())
	}
}

// reportedHealth replaces what gossip says about the health of the nodes by their reports to this
// leader, which are more recent.
func (cl *Cluster) reportedHealth(resp *rppv1.StatusResponse, own health.Health) {
	said := map[string][]*rppv1.HealthFinding{cl.Self.ID.String(): own.Report()}
	for id, r := range cl.Reports.Fresh(cl.Self.Now()) {
		if id != cl.Self.ID {
			said[id.String()] = r.Findings
		}
	}
	for _, m := range resp.Members {
		if findings, ok := said[m.Id]; ok {
			health.SetMember(m, findings)
		}
	}
}

// reportedProvers adds what the nodes with devices have recently reported about their work.
func (cl *Cluster) reportedProvers(resp *rppv1.StatusResponse) {
	said := map[string]*rppv1.ProverReport{}
	for id, r := range cl.Reports.Fresh(cl.Self.Now()) {
		said[id.String()] = stamped(r.Devices.GetProver(), r.At)
	}
	said[cl.Self.ID.String()] = stamped(cl.Devices.DevicesReport().Prover, cl.Self.Now())
	for _, m := range resp.Members {
		m.Prover = said[m.Id]
	}
}

// stamped returns a copy of a report with the time of its arrival, or nil for no report.
func stamped(p *rppv1.ProverReport, at time.Time) *rppv1.ProverReport {
	if p != nil {
		p = proto.CloneOf(p)
		p.AtMs = at.UnixMilli()
	}
	return p
}

// admission lists the conditions under which this leader would refuse a valid job now.
func (cl *Cluster) admission(v *leaderstate.View) *rppv1.Admission {
	a := &rppv1.Admission{Families: Families()}
	closed := func(err error, family string) {
		e := fault.Of(err)
		i := slices.IndexFunc(a.Closed, func(r *rppv1.Refusal) bool { return r.Code == string(e.Code) })
		if i < 0 {
			i, a.Closed = len(a.Closed), append(a.Closed, &rppv1.Refusal{Code: string(e.Code), Reason: e.Message})
		}
		a.Closed[i].Families = append(a.Closed[i].Families, family)
	}
	disk := cl.Replica.DiskError(cl.Replica.CheckSpace())
	for _, family := range a.Families {
		if err := v.AdmissionError(keys.ClassOf(family)); err != nil {
			closed(err, family)
		}
		if fault.Is(disk, fault.CodeDiskFull) {
			closed(disk, family)
		}
	}
	return a
}

// frozenFamilies adds the frozen families to a status. It reads the families instead of the incidents, because a
// family that was frozen before the log supported incidents has no incident.
func frozenFamilies(resp *rppv1.StatusResponse, s *fsm.State) {
	resp.FrozenSinceMs = map[string]int64{}
	for _, f := range s.Families() {
		if f.Frozen {
			resp.Frozen, resp.FrozenSinceMs[f.Name] = append(resp.Frozen, f.Name), f.FrozenMS
		}
	}
}

// tokenWarningMax is the longest time before a pool token's expiry during which health warns of it.
const tokenWarningMax = 14 * 24 * time.Hour

// expiringPools returns the pools with workers whose last token is in the final tenth of its life, each with
// that token's expiry in Unix milliseconds.
func expiringPools(s *fsm.State, now time.Time) map[string]int64 {
	last := map[string]fsm.Token{}
	for _, k := range s.Tokens() {
		if k.Pool != "" && k.ExpiresMS > last[k.Pool].ExpiresMS {
			last[k.Pool] = k
		}
	}
	expiring := map[string]int64{}
	for pool, k := range last {
		left := k.ExpiresMS - now.UnixMilli()
		if left > 0 && left < min((k.ExpiresMS-k.CreatedMS)/10, tokenWarningMax.Milliseconds()) && s.PoolSize(pool) > 0 {
			expiring[pool] = k.ExpiresMS
		}
	}
	return expiring
}
