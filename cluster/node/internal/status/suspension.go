package status

import (
	"slices"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/state/fsm"
)

// addSuspension tells a suspended tenant why its jobs are refused. The finding is the first note, because the
// cluster's health does not depend on it.
func (cl *Cluster) addSuspension(resp *rppv1.StatusResponse, tenant string) {
	if tenant == "" || cl.Machine == nil {
		return
	}
	var suspension fsm.Suspension
	cl.Machine.View(func(s *fsm.State) { suspension = s.Tenant(tenant).Suspension })
	if !suspension.Suspended {
		return
	}
	at := slices.IndexFunc(resp.Findings, func(f *rppv1.HealthFinding) bool { return f.Level == health.Healthy.String() })
	if at < 0 {
		at = len(resp.Findings)
	}
	resp.Findings = slices.Concat(resp.Findings[:at], health.Messages([]health.Finding{health.Suspension(tenant, suspension)}), resp.Findings[at:])
}
