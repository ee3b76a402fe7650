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
	"rpp-node/prover/device"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/proving"
	"rpp-node/prover/shard"
	"rpp-node/prover/soundness"
	"rpp-node/prover/spec"
)

// These tests run groups in this process, so that they can inject faults between participants at any frame, many times a second.

// task is a witness with its keys, and the proof that one participant makes of it.
type task struct {
	keys    *proving.Keys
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
	k, dev := &task{keys: &proving.Keys{}}, device.NewCPU(runtime.GOMAXPROCS(0))
	p, err := proving.Prepare(family, witness)
	must(err)
	k.keys.VK, err = derive.Verifying(p.Variant, profile, hash, dev)
	must(err)
	k.keys.PK, err = derive.Proving(k.keys.VK, p.Variant.Circuit(), 0, dev)
	must(err)
	t.Cleanup(k.keys.Release)
	k.spec, k.witness, err = p.Spec(k.keys.VK, 0)
	must(err)
	made, err := proving.Make(k.keys, k.spec, k.witness, proving.Options{Device: dev, Plan: shard.DefaultPlan()})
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
func hasty() *proving.Clock {
	const times = 500
	began := time.Now()
	return &proving.Clock{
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
func (k *task) share(states []*proving.Seat, o proving.Options, what trouble, frame int32) (*proving.Made, error) {
	var ends []net.Conn
	var helpers sync.WaitGroup
	over := make(chan struct{})
	hangUp := func() {
		for _, c := range ends {
			c.Close()
		}
	}
	coordinatorOptions := o
	coordinatorOptions.Seat, coordinatorOptions.HelpersHaveWitness = states[0], true
	for i, s := range states[1:] {
		here, there := net.Pipe()
		ends, coordinatorOptions.Helpers = append(ends, here), append(coordinatorOptions.Helpers, proving.NewHelper(here))
		c := troubled{there, new(atomic.Int32), map[trouble]func(){helperLost: func() { there.Close() }, helperStalls: func() { <-over }, coordinatorLost: hangUp}[what]}
		if i == len(states)-2 && c.happen != nil {
			c.frames.Store(frame)
		}
		helpers.Go(func() {
			defer there.Close()
			_ = s.Help(c, k.keys, k.spec, k.witness, o) // it may have been left
		})
	}
	defer helpers.Wait()
	defer hangUp()
	defer close(over)
	return proving.Make(k.keys, k.spec, k.witness, coordinatorOptions)
}

// play is one seeded run.
func (k *task) play(t *testing.T, seed uint64, n *shardTally) {
	rng := rand.New(rand.NewPCG(seed, 1))
	states, what := make([]*proving.Seat, 1+rng.IntN(4)), trouble(rng.IntN(int(troubles)))
	for i := range states {
		states[i] = new(proving.Seat)
		defer states[i].Release()
	}
	o := proving.Options{Device: device.NewCPU(1), Plan: shard.Plan{LogShards: 2 + rng.IntN(2), LogCrown: rng.IntN(6), LogGather: rng.IntN(7)}}
	switch {
	case len(states) == 1:
		what = calm
	case what == falseRow:
		states[rng.IntN(len(states))].Expanded = func(traces []matrix.Matrix) {
			tallest := slices.MaxFunc(traces, func(a, b matrix.Matrix) int { return a.Height() - b.Height() })
			tallest.Values[rng.IntN(len(tallest.Values))] ^= 1
		}
	case what == helperStalls || what == calm:
		o.Clock = hasty()
	}
	const stepsOfAProof = 30
	made, err := k.share(states, o, what, 1+rng.Int32N(stepsOfAProof<<o.Plan.LogShards/int32(len(states))))
	if what == coordinatorLost && err == nil {
		var kept int64
		for _, s := range states[1:] {
			kept += s.Made().LeavesHashed
		}
		whole := states[0].Made().LeavesHashed + kept // at least: the first coordinator went on to the end
		states = states[1:]
		made, err = k.share(states, o, calm, 0)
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
	for _, e := range states[0].Journal() {
		n.moves[string(e.Moved)+" "+e.Name]++
	}
	switch {
	case what == falseRow && errors.Is(err, proving.ErrFault):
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
