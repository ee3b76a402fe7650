package sim

import (
	"cmp"
	"testing"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
)

// TestAggregateSeeds is TestSeeds with tenants who aggregate their jobs and keep histories.
func TestAggregateSeeds(t *testing.T) {
	runMode(t, modeSeeds(t, 10), Seams{Aggregates: true}, "-sim.aggregates", seenAggregationReleased, seenPause)
}

func TestPlantedBugsOfAggregationsAreCaught(t *testing.T) {
	testenv.Long(t)
	// instead replaces a command by what change returns, unless that is nil.
	instead := func(change func(*fsm.State, fsm.Command) fsm.Command) Seams {
		return Seams{Apply: func(_ int, s *fsm.State, index uint64, c fsm.Command) fsm.Result {
			return fsm.Apply(s, index, cmp.Or(change(s, c), c))
		}}
	}
	for name, c := range map[string]struct {
		seams Seams
		seen  func(*Outcome) bool
	}{
		"the leader misses an aggregation": {Seams{Event: func(e fsm.Event) bool { return e.Kind != fsm.AggregationChanged }}, says("stuck: aggregation")},
		"a node is proposed too early": {Seams{Plan: func(l *fsm.AggregationLayout) {
			for i := range l.Nodes { // each lift waits for the input of another lift
				if n := &l.Nodes[i]; i > 0 && n.Kind == fsm.LiftNode && l.Nodes[i-1].Kind == fsm.LiftNode {
					n.Children, l.Nodes[i-1].Children = l.Nodes[i-1].Children, n.Children
				}
			}
		}}, says("before its child")},
		"a needed job expires": {Seams{Apply: func(_ int, s *fsm.State, index uint64, c fsm.Command) fsm.Result {
			if _, ok := c.(*fsm.Expire); ok { // the pins go without an event
				for _, a := range s.LiveAggregations() {
					fsm.Apply(s, index, &fsm.CancelAggregation{Header: *c.CommandHeader(), Tenant: a.Tenant, ID: a.ID})
				}
			}
			return fsm.Apply(s, index, c)
		}}, says("is needed, but is gone")},
		"a head expires": {instead(func(s *fsm.State, c fsm.Command) fsm.Command {
			if _, ok := c.(*fsm.Expire); ok && len(s.Histories("")) > 0 {
				return &fsm.RemoveHistory{Header: *c.CommandHeader(), Tenant: s.Histories("")[0].Tenant, Name: historyName}
			}
			return nil
		}), says("takes the history")},
	} {
		t.Run(name, func(t *testing.T) {
			c.seams.Aggregates = true
			for seed := range uint64(40) {
				if o := Run(seed, c.seams, nil); c.seen(&o) {
					return
				}
			}
			t.Error("no run noticed the planted bug")
		})
	}
}
