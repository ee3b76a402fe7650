package driver_test

import (
	"bytes"
	"errors"
	"net"
	"sync"
	"testing"

	"rpp-node/prover/goldilocks/device"
	"rpp-node/prover/goldilocks/driver"
	"rpp-node/prover/goldilocks/mask"
	"rpp-node/prover/goldilocks/shard"
	"rpp-node/prover/goldilocks/split"
	"rpp-node/prover/goldilocks/stark"
	"rpp-node/prover/shapetest"
	"rpp-node/prover/testenv"
)

// heavyGroup has four participants with divided keys, which prove a short trace of shape H.
type heavyGroup struct {
	jobs   [4]*driver.Job
	states [4]driver.SplitState
}

func newHeavyGroup(t *testing.T) *heavyGroup {
	h, g := shapetest.H.WithLogRows(10), new(heavyGroup)
	sys := h.System(t)
	for i := range g.jobs {
		key := driver.NewDividedKey(sys, device.NewCPU(1))
		t.Cleanup(key.Release)
		t.Cleanup(g.states[i].Release)
		g.jobs[i] = &driver.Job{Key: key, Policy: driver.Tenant, Traces: driver.GeneratedTraces(func(driver.Mode) (*stark.Witness, error) {
			return driver.NewWitness(sys, h.Statement(), h.Traces(), &[mask.SeedBytes]byte{7}), nil
		})}
	}
	return g
}

// prove has the participants from the given place on make the proof. An error from atStage ends the coordinator.
func (g *heavyGroup) prove(first int, atStage func(stark.Stage, *driver.Group) error) ([]byte, error) {
	o := stark.Options{Device: device.NewCPU(1), Plan: shard.DefaultPlan()}
	o.Plan.LogShards, o.Plan.Even = 4, true
	var helping sync.WaitGroup
	defer helping.Wait()
	group := &driver.Group{State: &g.states[first]}
	g.jobs[first].Group = group
	for i := first + 1; i < len(g.jobs); i++ {
		here, there := net.Pipe()
		defer here.Close()
		group.Helpers = append(group.Helpers, &split.Link{Stream: here})
		g.jobs[i].Group = &driver.Group{State: &g.states[i]}
		helping.Go(func() {
			_ = g.jobs[i].Help(there, stark.Options{Device: device.NewCPU(1), Plan: shard.DefaultPlan()}) // The test may close its stream.
		})
	}
	var stop error
	o.Stop = func() error { return stop }
	o.Begin = func(s stark.Stage) { stop = errors.Join(stop, atStage(s, group)) }
	return g.jobs[first].Prove(o)
}

// hashedExcept counts the leaves that all participants but one have hashed.
func (g *heavyGroup) hashedExcept(place int) (leaves int64) {
	for i := range g.states {
		if i != place {
			leaves += g.states[i].Made().LeavesHashed
		}
	}
	return leaves
}

// A participant is lost after the quotient. The test counts what the others then hash in addition, up to the end of the
// confirmation, and compares it with the leaves of the lost subtrees.
func TestHeirsHashATenthOfAnInheritedShardOfH(t *testing.T) {
	testenv.Long(t)
	errLost := errors.New("the coordinator is lost")
	undisturbed := func(stark.Stage, *driver.Group) error { return nil }
	calm := newHeavyGroup(t)
	var committed int64 // by one participant
	want, err := calm.prove(0, func(s stark.Stage, _ *driver.Group) error {
		if s == stark.StageOpen {
			committed = calm.states[0].Made().LeavesHashed
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, lost := range []int{3, 0} {
		g := newHeavyGroup(t)
		got, err := g.prove(0, func(s stark.Stage, group *driver.Group) error {
			switch {
			case s != stark.StageOpen:
				return nil
			case lost == 0:
				return errLost
			}
			return group.Helpers[lost-1].Stream.Close()
		})
		if errors.Is(err, errLost) {
			got, err = g.prove(1, undisturbed)
		}
		if err != nil || !bytes.Equal(got, want) {
			t.Fatalf("participant %d is lost: the proof differs (%v)", lost, err)
		}
		// The shards' new owners also do the lost participant's part of FRI, which nobody had hashed yet.
		j := calm.states[lost].Job
		var fresh int64
		for k := range j.Arities {
			if id := (shard.TreeID{Folding: true, Index: k}); j.Cut(id) {
				fresh += 1 << j.LogLeaves(id) / int64(len(g.states))
			}
		}
		again := g.hashedExcept(lost) - calm.hashedExcept(lost) - fresh
		t.Logf("participant %d is lost: its heirs hash %d of its %d leaves again", lost, again, committed)
		if again <= 0 || again > committed/10 {
			t.Error("want at most a tenth")
		}
	}
}
