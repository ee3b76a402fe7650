package fleet

import (
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
)

func TestProbesBackOffAndRecover(t *testing.T) {
	var table Reach
	id, start := fsm.NodeID{1}, time.Unix(1000, 0)
	var probed []int
	for second := range 200 {
		now := start.Add(time.Duration(second) * time.Second)
		if !table.Due(id, "a:1", now) {
			continue
		}
		if table.Due(id, "a:1", now) {
			t.Fatal("two probes run at once")
		}
		probed = append(probed, second)
		answered := second > 20
		if changed := table.Probed(id, answered, now); changed != (second == 0 || second == 30) || table.OutboundOnly(id) == answered {
			t.Errorf("second %d: changed %t, outbound only %t", second, changed, table.OutboundOnly(id))
		}
	}
	if want := []int{0, 2, 6, 14, 30, 90, 150}; !slices.Equal(probed, want) {
		t.Errorf("probes at %v, want %v", probed, want)
	}
	if !table.Due(id, "b:1", start.Add(151*time.Second)) {
		t.Error("a new address is not probed at once")
	}
}

func TestSessionsExpire(t *testing.T) {
	var table Reach
	now := time.Unix(1000, 0)
	table.SetSessions([]fsm.NodeID{{1}}, now)
	if len(table.Sessions(now.Add(sessionsLast))) != 1 || len(table.Sessions(now.Add(sessionsLast+1))) != 0 {
		t.Error("the list does not count for exactly its time")
	}
}
