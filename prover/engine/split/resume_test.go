package split

import (
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
)

// helpSlowly has the participants help with a whole proof, with clocks by which each request takes the given time.
func (v *vector) helpSlowly(t *testing.T, plan shard.Plan, request time.Duration, states ...*ParticipantState) {
	var links []*Link
	var all sync.WaitGroup
	defer all.Wait()
	for _, s := range states {
		here, there := net.Pipe()
		links = append(links, &Link{Stream: here})
		var now time.Time
		clock := &Clock{Now: func() time.Time {
			now = now.Add(request)
			return now
		}}
		all.Go(func() {
			l := &Link{Stream: there}
			_, _ = s.Accept(l, 0, nil) // Serve fails too.
			if err := s.Serve(l, nil, clock); err != nil {
				t.Error(err)
			}
		})
	}
	c := Invite(links, nil, nil, &Invitation{Plan: plan}, nil)
	s, own := v.newState(plan)
	defer own.Release()
	defer c.Dismiss()
	c.AssignShards(s, nil)
	if _, err := c.Prove(v.key, &stark.Witness{Traces: v.in.Traces, Publics: v.in.Publics}, stark.Options{Device: device.NewCPU(1), Plan: plan}); err != nil {
		t.Fatal(err)
	}
}

func TestSuccessorWaitsForAHelperInALongStep(t *testing.T) {
	const request = 5 * time.Minute
	v := load(t, "range_kk_d5_small", "range")
	plan := shard.Plan{LogShards: 3}
	successor, _ := v.newState(plan)
	defer successor.Participant.Release()
	late, _ := v.newState(plan)
	defer late.Participant.Release()
	v.helpSlowly(t, plan, request, successor, late)
	for delay, awaited := range map[time.Duration]bool{request: true, 3 * request: false} {
		synctest.Test(t, func(t *testing.T) {
			here, there := net.Pipe()
			answer := time.AfterFunc(delay, func() { _, _ = late.Accept(&Link{Stream: there}, 0, nil) })
			defer answer.Stop()
			c := Invite([]*Link{{Stream: here}}, nil, nil, &Invitation{Plan: plan}, &Clock{Now: time.Now, After: time.After})
			defer c.Dismiss()
			c.AssignShards(successor, nil)
			m := c.members[1]
			moved := slices.ContainsFunc(m.heldShards, func(i int) bool { return c.owners[i] != m })
			if moved || (len(m.heldShards) > 0) != awaited {
				t.Errorf("a helper that answers after %v holds %v, and owns %v", delay, m.heldShards, c.shardsOf(m))
			}
		})
	}
}
