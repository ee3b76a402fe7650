package members

import (
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/monitor/metrics"
	"rpp-node/cluster/state/fsm"
)

func TestShutdownOutlastsTheMembership(t *testing.T) {
	var s shutdowns
	now := time.Unix(1000, 0)
	running := &fsm.Member{ID: fsm.NodeID{1}, Name: "w", Role: fsm.RoleWorker, APIAddress: "host:1"}
	withoutAddress := &fsm.Member{ID: running.ID, Name: "w", Role: fsm.RoleWorker}
	successor := &fsm.Member{ID: fsm.NodeID{2}, Name: "w", Role: fsm.RoleWorker, APIAddress: "host:2"}
	user := &fsm.Member{ID: fsm.NodeID{3}, Name: "user", Role: fsm.RoleValidator}
	s.add(running, now)
	s.add(withoutAddress, now)

	stopped := []metrics.Node{{Name: "w", Address: "host:1", Stopped: true}}
	for _, c := range []struct {
		name    string
		members []*fsm.Member
		after   time.Duration
		want    []metrics.Node
	}{
		{"the address is cleared", []*fsm.Member{withoutAddress, user}, 0, stopped},
		{"the worker is retired", nil, time.Minute, stopped},
		{"another worker has the name", []*fsm.Member{successor}, time.Minute, []metrics.Node{{Name: "w", Address: "host:2"}}},
		{"that worker has crashed and is retired", nil, 2 * time.Minute, nil},
	} {
		if got := s.nodes(c.members, departed, now.Add(c.after)); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
	s.add(running, now)
	if got := s.nodes(nil, departed, now.Add(shutdownMemory+time.Second)); len(got) > 0 {
		t.Errorf("the record has not expired: %v", got)
	}
}
