package node

import (
	"context"
	"slices"
	"strings"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/health"
	"rpp-node/cluster/internal/leaderstate"
	"rpp-node/cluster/metrics"
)

// ownHealth is how the node judges itself. /health, gossip and the reports to the leader all carry it.
func (n *Node) ownHealth() health.Health {
	return n.monitor.Node(n.member.Name, facts{n}, n.tracker, n.cfg.Now())
}

// assessLoop keeps a voter's assessment of the cluster current, so that problems get their times
// even while nobody asks. A follower assesses only while it gets no assessment from a leader.
func (n *Node) assessLoop(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.pace.next(statusPause):
		}
		n.reassess(ctx)
	}
}

func (n *Node) reassess(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	if n.Leading() {
		if v, err := n.leader.View(ctx); err == nil {
			n.assessed(&v)
		}
	} else if !n.followsAssessment() {
		n.assessed(nil)
	}
}

// followsAssessment reports whether this voter has a recent assessment from a leader that still leads.
func (n *Node) followsAssessment() bool {
	leader, _ := n.raft.Leader()
	return leader != "" && n.monitor.AdoptedWithin(staleReport, n.cfg.Now())
}

// assessed gathers the facts that health depends on, and judges them. v is the leader's view, if
// this node leads.
func (n *Node) assessed(v *leaderstate.View) *rppv1.StatusResponse {
	resp := &rppv1.StatusResponse{Cluster: n.member.Cluster, ChainId: n.member.ChainID, Node: n.member.Name, NowMs: n.cfg.Now().UnixMilli()}
	if n.machine != nil {
		n.replicated(resp)
	}
	n.overlay(resp)
	n.overlaySessions(resp, v)
	if v != nil {
		resp.Leader = n.member.Name
		queue(resp, v)
		n.deviceStates(resp, v)
		n.reportedHealth(resp)
		resp.Admission = n.admission(v)
	}
	n.assess(resp)
	return resp
}

// assess judges a status. A worker does not follow the cluster's health, so it remembers nothing.
func (n *Node) assess(s *rppv1.StatusResponse) {
	if n.raft == nil {
		health.Assess(s, n.cfg.Now())
	} else {
		n.monitor.Assess(s, n.cfg.Now())
	}
}

// reportedHealth replaces what gossip says about the health of the nodes by their reports to this
// leader, which are more recent.
func (n *Node) reportedHealth(resp *rppv1.StatusResponse) {
	said := map[string][]*rppv1.HealthFinding{n.id.String(): n.ownHealth().Report()}
	for id, r := range n.reports.fresh(n.cfg.Now()) {
		if r.judged && id != n.id {
			said[id.String()] = r.findings
		}
	}
	for _, m := range resp.Members {
		if findings, ok := said[m.Id]; ok {
			health.SetMember(m, findings)
		}
	}
}

// admission lists the conditions under which this leader would refuse a valid job now.
func (n *Node) admission(v *leaderstate.View) *rppv1.Admission {
	a := &rppv1.Admission{Families: families()}
	closed := func(err error, family string) {
		e := fault.Of(err)
		i := slices.IndexFunc(a.Closed, func(r *rppv1.Refusal) bool { return r.Code == string(e.Code) })
		if i < 0 {
			i, a.Closed = len(a.Closed), append(a.Closed, &rppv1.Refusal{Code: string(e.Code), Reason: e.Message})
		}
		a.Closed[i].Families = append(a.Closed[i].Families, family)
	}
	disk := n.diskError(n.admit(0))
	for _, family := range a.Families {
		if err := v.Refusal(ClassOf(family)); err != nil {
			closed(err, family)
		}
		if fault.Is(disk, fault.CodeDiskFull) {
			closed(disk, family)
		}
	}
	return a
}

// frozenFamilies adds the frozen families to a status. A family that was frozen before the log
// had incidents has no incident, so the families are read.
func frozenFamilies(resp *rppv1.StatusResponse, s *fsm.State) {
	resp.FrozenSinceMs = map[string]int64{}
	for _, f := range s.Families() {
		if f.Frozen {
			resp.Frozen, resp.FrozenSinceMs[f.Name] = append(resp.Frozen, f.Name), f.FrozenMS
		}
	}
}

// assessmentFor returns the latest assessment for the answer to a report. Only voters get it.
func (n *Node) assessmentFor(m *fsm.Member) *internalv1.Assessment {
	h, ok := n.monitor.Cluster()
	if !ok || m.Role != fsm.RoleVoter {
		return nil
	}
	return &internalv1.Assessment{Findings: health.Messages(h.Findings)}
}

// countRefusal counts the error of a submission. A caller that has given up is not counted,
// because a tenant chooses its own deadline.
func (n *Node) countRefusal(ctx context.Context, err error) {
	if ctx.Err() == nil && n.monitor.Refused(err, n.cfg.Now()) {
		n.metrics.SubmissionRefused(string(fault.Of(err).Code))
	}
}

// refreshHealth sets the gauges of health.
func (n *Node) refreshHealth(m *metrics.Metrics) {
	m.SetNodeHealth(int(n.ownHealth().Level))
	if n.raft == nil {
		return
	}
	n.reassess(n.ctx)
	h, ok := n.monitor.Cluster()
	if !ok {
		return
	}
	byCause, frozen := map[string]int{}, map[string]bool{}
	for _, f := range h.Findings {
		byCause[string(f.Cause)] = max(byCause[string(f.Cause)], int(f.Level))
		if f.Cause == health.FamilyFrozen {
			frozen[f.Subject] = true
		}
	}
	m.SetClusterHealth(int(h.Level), byCause)
	for _, family := range families() {
		m.SetFrozen(family, frozen[family])
	}
}

// causeLabels are the values of the metrics' label "cause".
func causeLabels() (list []string) {
	for _, c := range health.Causes() {
		list = append(list, string(c))
	}
	return list
}

// deviceFindings reports devices that are stuck, and GPUs that the node was told to use and does
// not use. A node whose GPUs are switched off has no such problem.
func (n *Node) deviceFindings() (list []health.Finding) {
	if missing := n.cfg.GPUs.Missing; missing != "" {
		list = append(list, health.Finding{Level: health.Degraded, Cause: health.GPUMissing, Reason: "a GPU that the node was told to use is missing: " + missing})
	}
	if stuck := n.stuckDevices(); len(stuck) > 0 {
		list = append(list, health.Finding{
			Level: health.Degraded, Cause: health.DeviceStuck,
			Reason: "a device process hangs and cannot be killed, so no work goes to " + strings.Join(stuck, ", "),
		})
	}
	return list
}

func (n *Node) stuckDevices() []string {
	if n.worker == nil {
		return nil
	}
	return n.worker.StuckDevices()
}
