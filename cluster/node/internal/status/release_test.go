package status

import (
	"slices"
	"strings"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/state/fsm"
)

func TestStatusNamesANodeOfAnOldRelease(t *testing.T) {
	g := gossip.Member{Liveness: gossip.Alive, Meta: gossip.Meta{Command: fsm.PeerVersionMin}}
	if got := releaseFindings(g, "its release", health.Unhealthy); got != nil {
		t.Errorf("the previous release: %v", got)
	}
	g.Meta.Command--
	now := time.Unix(1e9, 0)
	m := &rppv1.Member{Name: "w1", Liveness: string(gossip.Alive), SeenMs: now.UnixMilli()}
	health.SetMember(m, health.Messages(releaseFindings(g, "its release", health.Unhealthy)))
	s := &rppv1.StatusResponse{Leader: "v1", Members: []*rppv1.Member{m}}
	health.Assess(s, now)
	if !slices.ContainsFunc(s.Findings, func(f *rppv1.HealthFinding) bool {
		return f.Cause == string(health.OldRelease) && f.Subject == "w1" && strings.Contains(f.Remedy, "0.9.0")
	}) {
		t.Errorf("the findings are %v", s.Findings)
	}
}
