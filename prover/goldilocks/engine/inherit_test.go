package engine_test

import (
	"bytes"
	"errors"
	"net"
	"sync"
	"testing"

	narrow "rpp-node/prover/engine/device"
	"rpp-node/prover/goldilocks/engine"
	"rpp-node/prover/goldilocks/engine/device"
	"rpp-node/prover/goldilocks/engine/mask"
	"rpp-node/prover/goldilocks/engine/shard"
	"rpp-node/prover/goldilocks/engine/split"
	"rpp-node/prover/goldilocks/engine/stark"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
)

// heavyGroup has four participants with divided keys, which prove a short trace of shape H.
type heavyGroup struct {
	jobs   [4]*engine.Job
	states [4]engine.SplitState
}

func newHeavyGroup(t *testing.T) *heavyGroup {
	h, g := shapetest.H.WithLogRows(10), new(heavyGroup)
	sys, shared := h.System(t), &engine.ProvingPlan{Mode: engine.Mode{Split: true}}
	for i := range g.jobs {
		key, err := engine.NewDividedKey(sys, device.NewCPU(1))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(key.Release)
		t.Cleanup(g.states[i].Release)
		g.jobs[i] = &engine.Job{Key: key, Policy: engine.Tenant, Statement: h.Statement(), Plan: shared, Traces: engine.GeneratedTraces(func(engine.Mode) (*stark.Witness, error) {
			return engine.NewWitness(sys, h.Statement(), h.Traces(), &[mask.SeedBytes]byte{7}), nil
		})}
	}
	return g
}

func (g *heavyGroup) options(place int) engine.Options {
	group := &engine.Group{State: &engine.StateHolder{Held: &g.states[place]}}
	return engine.Options{Device: narrow.NewCPU(1), Plan: shard.DefaultPlan(), Group: group}
}

// prove has the participants from the given place on make the proof. An error from atStage ends the coordinator.
func (g *heavyGroup) prove(first int, atStage func(stark.Stage, *engine.Group) error) ([]byte, error) {
	o := g.options(first)
	o.Plan.LogShards, o.Plan.Even = 4, true
	var helping sync.WaitGroup
	defer helping.Wait()
	group := o.Group
	for i := first + 1; i < len(g.jobs); i++ {
		here, there := net.Pipe()
		defer here.Close()
		group.Helpers = append(group.Helpers, &split.Peer{Stream: here})
		helping.Go(func() {
			_ = g.jobs[i].Help(there, g.options(i)) // The test may close its stream.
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
	undisturbed := func(stark.Stage, *engine.Group) error { return nil }
	calm := newHeavyGroup(t)
	var committed int64 // by one participant
	want, err := calm.prove(0, func(s stark.Stage, _ *engine.Group) error {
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
		got, err := g.prove(0, func(s stark.Stage, group *engine.Group) error {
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
