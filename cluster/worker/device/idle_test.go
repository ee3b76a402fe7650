package device

import (
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	goldilocks "rpp-node/prover/goldilocks/engine/shard"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

// idleGPU counts what is done to its buffers.
type idleGPU struct {
	GPU
	wipes, trims atomic.Int32
}

func (*idleGPU) Kind() string         { return "cuda:0" }
func (*idleGPU) Tally() (int, string) { return 0, "" }
func (g *idleGPU) Wipe()              { g.wipes.Add(1) }
func (g *idleGPU) Trim()              { g.trims.Add(1) }

func TestIdleGPUIsWipedAtOnceAndFreedAfterMinutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := new(idleGPU)
		p := serve(t, Options{GPU: g})
		after := func(d time.Duration, wipes, trims int32) {
			t.Helper()
			time.Sleep(d)
			if synctest.Wait(); g.wipes.Load() != wipes || g.trims.Load() != trims {
				t.Errorf("%d wipes and %d trims, want %d and %d", g.wipes.Load(), g.trims.Load(), wipes, trims)
			}
		}
		after(idleAfter, 1, 0)
		after(gpuBufferRetention-time.Second, 1, 0)
		p.ask(t, &Calibrate{Family: "none"})
		after(idleAfter, 2, 0)
		after(gpuBufferRetention, 2, 1)
		after(time.Hour, 2, 1)
	})
}

func TestIdleCPUKeepsOnlySmallBuffersAndWipesThem(t *testing.T) {
	defer memory.Trim()
	for _, c := range []struct {
		words int
		limit int64
		kept  bool
	}{
		{stainedWords, 0, true},
		{stainedWords, 1 << 30, true},
		{stainedWords, memory.Size(stainedWords), false},
		{cpuRetainedBytesMax/4 + 1, 0, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			memory.Trim()
			before, _ := memory.Mapped()
			holdsAfter := func(d time.Duration) bool {
				time.Sleep(d)
				synctest.Wait()
				mapped, _ := memory.Mapped()
				return mapped > before
			}
			buffer := memory.Get(c.words)
			buffer[0] = 7
			memory.Put(buffer)
			serve(t, Options{MemoryLimit: c.limit})
			if got := holdsAfter(idleAfter + cpuBufferRetention - time.Second); got != c.kept {
				t.Fatalf("%+v: the idle device keeps its buffer: %v", c, got)
			}
			if c.kept {
				again := memory.Get(c.words)
				if &again[0] != &buffer[0] || again[0] != 0 {
					t.Errorf("the next task gets another buffer, or finds the value %d in it", again[0])
				}
				memory.Put(again)
			}
			if holdsAfter(time.Second) {
				t.Errorf("%+v: the device keeps its buffer for more than %v", c, cpuBufferRetention)
			}
		})
	}
}

// invalidProofKey is a key whose proofs the GPU gets wrong.
type invalidProofKey struct{ staining }

func (invalidProofKey) Make(*spec.Spec, registered.Witness, engine.Options) (*engine.Made, error) {
	return nil, shard.ErrWrong
}

func TestGPUKeepsNothingAfterAWrongResult(t *testing.T) {
	j := goldenJob(t, withValues)
	defer memory.Trim()
	for key, want := range map[custom.JobKey]int32{invalidProofKey{}: 1, staining{}: 0} {
		g, keys := new(idleGPU), []loadedKey{{fingerprint: j.load().Fingerprint, prover: circuitKey{JobKey: key}}}
		s := &server{o: Options{Now: time.Now}, out: io.Discard, cpu: device.NewCPU(1), gpu: &timedGPU{GPU: g, now: time.Now}, keys: keys}
		if err := s.handle(inboxEntry{message: j.task(t, Whole, 0)}); err != nil {
			t.Fatal(err)
		}
		if got := g.trims.Load(); got != want {
			t.Errorf("%T: the GPU's buffers were freed %d times, want %d", key, got, want)
		}
	}
}

// staining is a key that leaves a value in a kept buffer instead of proving.
type staining struct {
	custom.JobKey
	hides bool
}

const stainedWords = 1 << 19

func (k staining) Hides() bool { return k.hides }

func (staining) Make(*spec.Spec, registered.Witness, engine.Options) (*engine.Made, error) {
	buffer := memory.Get(stainedWords)
	buffer[0] = 7
	memory.Put(buffer)
	return nil, errors.New("no proof")
}

func TestBusyDeviceWipesItsBuffersAfterAHidingTask(t *testing.T) {
	j := goldenJob(t, withValues)
	defer memory.Trim()
	for hides, want := range map[bool]uint32{true: 0, false: 7} {
		memory.Trim()
		keys := []loadedKey{{fingerprint: j.load().Fingerprint, prover: circuitKey{JobKey: staining{hides: hides}}}}
		s := &server{o: Options{Now: time.Now}, out: io.Discard, cpu: device.NewCPU(1), keys: keys}
		if err := s.handle(inboxEntry{message: j.task(t, Whole, 0)}); err != nil {
			t.Fatal(err)
		}
		kept := memory.Get(stainedWords)
		if kept[0] != want {
			t.Errorf("hiding is %v: the next task finds %d, want %d", hides, kept[0], want)
		}
		memory.Put(kept)
	}
}

func (*idleGPU) Goldilocks() goldilocks.Accelerator { return nil }
