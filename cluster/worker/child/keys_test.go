package child

import (
	"bytes"
	"maps"
	"runtime"
	"slices"
	"syscall"
	"testing"

	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// onChain returns the job's task for another chain, for which a device needs another key.
func (j *job) onChain(chain uint64) *worker.Task {
	s := *j.task.Spec
	s.ChainID = chain
	return &worker.Task{Spec: &s, Key: j.task.Key, Witness: bytes.Clone(j.task.Witness)}
}

// wantKeys compares the chains of the keys that the device says it holds and has lost.
func (r *rig) wantKeys(t *testing.T, when string, held, lost []uint64) {
	t.Helper()
	chains := func(keys []device.KeyID) (list []uint64) {
		for _, k := range keys {
			list = append(list, k.ChainID)
		}
		slices.Sort(list)
		return list
	}
	if use := r.Keys(); !slices.Equal(chains(use.Held), held) || !slices.Equal(chains(use.Lost), lost) {
		t.Errorf("%s: the keys of %v are held and of %v lost, want %v and %v", when, chains(use.Held), chains(use.Lost), held, lost)
	}
}

func (r *rig) keep(t *testing.T, task *worker.Task, beside ...*worker.Task) {
	t.Helper()
	for _, other := range append(beside, task) {
		task.ProtectedKeys = append(task.ProtectedKeys, keyIDOf(other))
	}
	if err := r.Keep(t.Context(), task); err != nil {
		t.Fatal(err)
	}
}

func TestKeepDisplacesOnlyOtherKeys(t *testing.T) {
	on := small(t).onChain
	r := open(t, func(o *Options) { o.Env = append(o.Env, keysVariable+"=3000000") }) // memory for two keys
	r.keep(t, on(0))
	r.keep(t, on(1))
	r.keep(t, on(2), on(0), on(1))
	r.wantKeys(t, "without room", []uint64{0, 1}, nil)
	r.keep(t, on(2), on(0))
	r.wantKeys(t, "with a key to displace", []uint64{0, 2}, nil)
	if _, err := r.Run(t.Context(), on(2), nil); err != nil {
		t.Fatal(err)
	}
	if use := r.Keys(); use.Loads != 3 || use.Hits != 1 || use.Misses != 0 || use.Evictions != 0 {
		t.Errorf("%+v, want three loads and one hit", use)
	}

	p := r.current
	syscall.Kill(p.cmd.Process.Pid, syscall.SIGKILL)
	<-p.done
	r.wantKeys(t, "after the process has ended", nil, []uint64{0, 2})
	r.keep(t, on(0))
	r.wantKeys(t, "in the next process", []uint64{0}, []uint64{2})
}

// A process evicts keys by itself when a job needs their memory. Keep must then load them again.
func TestEvictionForMemoryIsReported(t *testing.T) {
	r := open(t, func(o *Options) { o.Env = append(o.Env, limitVariable+"=50331648") })
	other, _ := goldenTask(t, "07-uni-babybear-poseidon2")
	large, _ := circuitTask(t)
	r.keep(t, other)
	r.keep(t, large)
	r.wantKeys(t, "before the large job", []uint64{0, 0}, nil)
	if _, err := r.Run(t.Context(), large, nil); err == nil { // The process evicts every other key before it declines.
		t.Fatal("the large job fits the limit")
	}
	r.wantKeys(t, "after the large job", []uint64{0}, nil)
	r.keep(t, other)
	if use := r.Keys(); use.Evictions != 1 || use.Loads != 3 || len(use.Held) != 2 {
		t.Errorf("%+v, want one eviction, three loads and two keys", use)
	}
}

func TestKeepGetsItsTurnOnABusyDevice(t *testing.T) {
	j := small(t)
	r := open(t, nil)
	r.proves(t, j)
	first, second, third := j.task, j.task, j.task
	r.during(t, &first, func() { r.Next(&second) })
	kept := make(chan error, 1)
	go func() { kept <- r.Keep(t.Context(), j.onChain(99)) }()
	for r.keyTracker.activePreloads.Load() == 0 {
		runtime.Gosched()
	}
	r.during(t, &second, func() { r.Next(&third) })
	if err := <-kept; err != nil || len(r.Keys().Held) != 2 {
		t.Errorf("%v, with %d keys held", err, len(r.Keys().Held))
	}
}

// A device takes keys into memory before they are needed, as far as they fit, and counts
// those that had to go for a task's.
func TestKeys(t *testing.T) {
	j := small(t)
	r := open(t, func(o *Options) { o.Env = append(o.Env, keysVariable+"=3000000") }) // one, and the one in use
	on := j.onChain
	for chain := range uint64(3) {
		if err := r.Keep(t.Context(), on(chain)); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		chain uint64
		kept  []uint64
		gone  map[string]int
	}{
		{0, []uint64{0, 1}, nil},
		{1, []uint64{0, 1}, nil},
		{2, []uint64{1, 2}, map[string]int{"pruning": 1}},
		{2, []uint64{1, 2}, nil},
	} {
		if _, err := r.Run(t.Context(), on(c.chain), nil); err != nil {
			t.Fatal(err)
		}
		var kept []uint64
		for _, k := range r.current.loadedKeys {
			kept = append(kept, k.ChainID)
		}
		slices.Sort(kept)
		if gone := r.Evicted(); !slices.Equal(kept, c.kept) || !maps.Equal(gone, c.gone) {
			t.Errorf("after a task of chain %d keys of %v are kept and %v went, want %v and %v", c.chain, kept, gone, c.kept, c.gone)
		}
	}
	damaged := on(9)
	damaged.Key = damaged.Key[1:]
	if err := r.Keep(t.Context(), damaged); err == nil {
		t.Error("what is no key was taken")
	}
	r.proves(t, j)
}
