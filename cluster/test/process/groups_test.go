//go:build linux

package process

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"net"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/circuittest/small"
	"rpp-node/prover/circuit/derive"
	families "rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// These tests run groups in this process, so that they can inject faults between participants at any frame, many times a second.

// task is a witness with its keys, and the proof that one participant makes of it.
type task struct {
	keys    *families.Keys
	spec    *spec.Spec
	witness []byte
	file    []byte
}

func newTask(t *testing.T, family string, witness []byte, profile soundness.Profile, hash merkle.Kind) *task {
	t.Helper()
	must := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	k, dev := &task{keys: &families.Keys{}}, device.NewCPU(runtime.GOMAXPROCS(0))
	p, err := families.Prepare(family, witness)
	must(err)
	k.keys.VK, err = derive.Verifying(p.Variant, profile, hash, dev)
	must(err)
	k.keys.PK, err = derive.Proving(k.keys.VK, p.Variant.Circuit(), 0, dev)
	must(err)
	t.Cleanup(k.keys.Release)
	k.spec, k.witness, err = p.Spec(k.keys.VK, 0)
	must(err)
	made, err := families.Make(k.keys, k.spec, k.witness, engine.Options{Device: dev, Plan: shard.DefaultPlan()})
	must(err)
	k.file = made.File.Encode()
	return k
}

// troubled is a stream to which something happens before one of its frames.
type troubled struct {
	net.Conn
	frames *atomic.Int32 // until then
	happen func()
}

func (c troubled) Write(b []byte) (int, error) {
	if c.frames.Add(-1) == 0 {
		c.happen()
	}
	return c.Conn.Write(b)
}

// hasty runs so fast that everybody is late now and then.
func hasty() *split.Clock {
	const times = 500
	began := time.Now()
	return &split.Clock{
		Now:   func() time.Time { return began.Add(times * time.Since(began)) },
		After: func(d time.Duration) <-chan time.Time { return time.After(d / times) },
	}
}

// trouble is what a run meets.
type trouble int

const (
	calm trouble = iota
	helperLost
	helperStalls
	coordinatorLost
	falseRow
	troubles
)

// share has the first participant coordinate and the others help. The last one meets the trouble at the given frame.
func (k *task) share(states []*engine.SplitState, o engine.Options, clock *split.Clock, what trouble, frame int32) (*engine.Made, error) {
	var ends []net.Conn
	var helpers sync.WaitGroup
	over := make(chan struct{})
	hangUp := func() {
		for _, c := range ends {
			c.Close()
		}
	}
	optionsOf := func(s *engine.SplitState) engine.Options {
		own := o
		own.Group = &engine.Group{State: &engine.StateHolder{Held: s}, Clock: clock}
		return own
	}
	coordinatorOptions := optionsOf(states[0])
	for i, s := range states[1:] {
		here, there := net.Pipe()
		ends = append(ends, here)
		coordinatorOptions.Group.Helpers = append(coordinatorOptions.Group.Helpers, &split.Peer{Stream: here})
		c := troubled{there, new(atomic.Int32), map[trouble]func(){helperLost: func() { there.Close() }, helperStalls: func() { <-over }, coordinatorLost: hangUp}[what]}
		if i == len(states)-2 && c.happen != nil {
			c.frames.Store(frame)
		}
		helpers.Go(func() {
			defer there.Close()
			_ = families.Help(c, k.keys, k.spec, k.witness, optionsOf(s)) // it may have been left
		})
	}
	defer helpers.Wait()
	defer hangUp()
	defer close(over)
	return families.Make(k.keys, k.spec, k.witness, coordinatorOptions)
}

// play is one seeded run.
func (k *task) play(t *testing.T, seed uint64, n *shardTally) {
	rng := rand.New(rand.NewPCG(seed, 1))
	states, what := make([]*engine.SplitState, 1+rng.IntN(4)), trouble(rng.IntN(int(troubles)))
	for i := range states {
		states[i] = new(engine.SplitState)
		defer states[i].Release()
	}
	o := engine.Options{Device: device.NewCPU(1), Plan: shard.Plan{LogShards: 2 + rng.IntN(2), LogCrown: rng.IntN(6), LogGather: rng.IntN(7)}}
	var clock *split.Clock
	switch {
	case len(states) == 1:
		what = calm
	case what == falseRow:
		states[rng.IntN(len(states))].OnTraces = func(traces []matrix.Matrix) {
			tallest := slices.MaxFunc(traces, func(a, b matrix.Matrix) int { return a.Height() - b.Height() })
			tallest.Values[rng.IntN(len(tallest.Values))] ^= 1
		}
	case what == helperStalls || what == calm:
		clock = hasty()
	}
	const stepsOfAProof = 30
	made, err := k.share(states, o, clock, what, 1+rng.Int32N(stepsOfAProof<<o.Plan.LogShards/int32(len(states))))
	if what == coordinatorLost && err == nil {
		var kept int64
		for _, s := range states[1:] {
			kept += s.Made().LeavesHashed
		}
		whole := states[0].Made().LeavesHashed + kept // at least: the first coordinator went on to the end
		states = states[1:]
		made, err = k.share(states, o, clock, calm, 0)
		for _, s := range states {
			whole -= s.Made().LeavesHashed
		}
		if whole < 0 {
			t.Errorf("seed %d: %d leaves were hashed twice by those who took over", seed, -whole)
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.runs++
	n.groups[len(states)]++
	for _, e := range states[0].Journal {
		n.moves[string(e.Moved)+" "+e.Name]++
	}
	switch {
	case what == falseRow && errors.Is(err, engine.ErrFault):
		n.flips++
	case err != nil:
		t.Errorf("seed %d: %v", seed, err)
	case !bytes.Equal(made.File.Encode(), k.file):
		n.digests++
		t.Errorf("seed %d: another proof than alone", seed)
	}
}

// playGroups plays so many runs over the smallest variant of each family, with both trees. Eight bits of
// grinding take the same steps as twenty.
func playGroups(t *testing.T, runs uint64, n *shardTally) {
	profile := soundness.Profiles()[0]
	profile.QueryPoWBits = 8
	var tasks []*task
	for _, f := range circuit.Families() {
		witness, err := small.Samples(f.Name)[0].Witness()
		if err != nil {
			t.Fatal(err)
		}
		tasks = append(tasks, newTask(t, f.Name, witness, profile, merkle.Poseidon2), newTask(t, f.Name, witness, profile, merkle.Keccak))
	}
	first := seed(t) << 32
	var all sync.WaitGroup
	for half := range uint64(2) {
		all.Go(func() {
			for i := half * runs / 2; i < (half+1)*runs/2; i++ {
				tasks[i%uint64(len(tasks))].play(t, first+i, n)
			}
		})
	}
	all.Wait()
}
