package pipe

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu"
	"rpp-node/prover/matrix"
	"rpp-node/prover/usercircuit"
)

// fakeGPU does its steps on the CPU. Like a real GPU, it takes one job at a time.
type fakeGPU struct {
	usercircuit.Accelerator // No test has a circuit over Goldilocks.

	t                *testing.T
	lies, failsTest  bool
	registered       [][]uint32 // guarded by the turn
	pins, pinnedJobs atomic.Int32
	busy, dirty      atomic.Bool
	opens, jobs      atomic.Int32
	part             shard.Participant
}

func (c *fakeGPU) open() (GPUDevice, error) {
	c.opens.Add(1)
	return c, nil
}

func (c *fakeGPU) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	if c.busy.Swap(true) || c.dirty.Swap(true) {
		c.t.Error("the GPU is in use, or has not been wiped")
	}
	c.jobs.Add(1)
	if len(c.registered) == 1 && &c.registered[0][definition.Alignment/4] == &field.Words(traces[0].Values)[0] {
		c.pinnedJobs.Add(1)
	}
	c.part = shard.NewParticipant(j, traces, device.NewCPU(1), shard.Part{})
	return c
}

func (c *fakeGPU) Do(s *shard.Step, at int) (shard.Result, error) {
	results, err := c.part.Do(s, at)
	if err != nil {
		return shard.Result{}, err
	}
	if c.lies && s.Kind == shard.Query {
		results[0].Digests[0][0]++
	}
	return results[0], nil
}

func (c *fakeGPU) Terminal(*shard.Challenges, int) (field.E, error) {
	return field.E{}, errors.New("the circuit has no lookups")
}

func (*fakeGPU) Quotient(*shard.Challenges, int) ([]field.E, error) {
	return nil, errors.ErrUnsupported
}

func (*fakeGPU) Start(*shard.Step, []int, device.Device) {}

func (*fakeGPU) FillsPermutations(*field.Field) bool { return false }

func (c *fakeGPU) Release() {
	c.part.Release()
	c.busy.Store(false)
}

func (c *fakeGPU) Prepare(gpu.Scheme) error {
	if c.failsTest {
		return shard.ErrWrong
	}
	return nil
}

func (c *fakeGPU) Register(words []uint32) error {
	c.registered = append(c.registered, words)
	c.pins.Add(1)
	return nil
}

func (c *fakeGPU) Unregister(words []uint32) {
	c.registered = slices.DeleteFunc(c.registered, func(r []uint32) bool { return &r[0] == &words[0] })
	c.pins.Add(-1)
}

func (c *fakeGPU) Usage() gpu.Usage     { return gpu.Usage{} }
func (c *fakeGPU) Wipe()                { c.dirty.Store(false) }
func (c *fakeGPU) Close() error         { return nil }
func (c *fakeGPU) Lost() error          { return nil }
func (c *fakeGPU) Halt(context.Context) {}

func startOnGPU(t *testing.T, g *GPU) *client {
	return serveWith(t, &Server{GPU: g, Available: func() int64 { return 0 }})
}

// callOnGPU returns a call whose client has gone, so that its notices are lost.
func callOnGPU(g *GPU) *call { return &call{Server: &Server{GPU: g}, socket: new(net.UnixConn)} }

func TestCallsTakeTurnsOnTheGPU(t *testing.T) {
	dev := &fakeGPU{t: t}
	g := NewGPU(dev.open)
	c, j := startOnGPU(t, g), newJob(12, 3, 0)
	if dev.opens.Load() != 0 {
		t.Error("the GPU was opened before the greeting")
	}
	var calls sync.WaitGroup
	for range 3 {
		calls.Go(func() {
			if a := c.prove(j); len(a.notices) > 0 {
				t.Errorf("notices: %q", a.notices)
			}
		})
	}
	calls.Wait()
	if n := dev.opens.Load(); n != 1 {
		t.Errorf("the GPU was opened %d times", n)
	}
	if err := g.Close(); err != nil || dev.jobs.Load() != 3 || dev.dirty.Load() {
		t.Errorf("%d jobs, wiped %v: %v", dev.jobs.Load(), !dev.dirty.Load(), err)
	}
}

func wantNotice(t *testing.T, a answer, words string) {
	t.Helper()
	if len(a.notices) != 1 || !strings.Contains(a.notices[0], "made on the CPU") || !strings.Contains(a.notices[0], words) {
		t.Errorf("the notices are %q, want one with %q", a.notices, words)
	}
}

func TestEngineWithoutItsGPUProvesOnTheCPU(t *testing.T) {
	c, j := startOnGPU(t, NewGPU(func() (GPUDevice, error) { return nil, gpu.ErrAbsent })), newJob(4, 3, 0)
	wantNotice(t, c.prove(j), gpu.ErrAbsent.Error())
}

func TestWrongGPUIsNotUsedAgain(t *testing.T) {
	dev := &fakeGPU{t: t, lies: true}
	c, j := startOnGPU(t, NewGPU(dev.open)), newJob(12, 3, 0)
	if a := c.call(j, j.request(actionProve)); a.last != frameError || !strings.Contains(string(a.payload), shard.ErrWrong.Error()) {
		t.Errorf("frame %d, %.200q", a.last, a.payload)
	}
	if wantNotice(t, c.prove(j), shard.ErrWrong.Error()); dev.jobs.Load() != 1 {
		t.Errorf("the GPU has had %d jobs", dev.jobs.Load())
	}
}

func TestWrongGPUIsRefusedInALaterCall(t *testing.T) {
	dev := &fakeGPU{t: t}
	g := NewGPU(dev.open)
	g.name = "cuda:0"
	c, j := startOnGPU(t, g), newJob(12, 3, 0)
	request := j.requestWith(fields{flags: flagVerify})
	if a := c.proveWith(j, request); a.origin != "\x01\x00\x00\x00\x06\x00\x00\x00cuda:0" {
		t.Errorf("the origin is %q", a.origin)
	}
	dev.lies = true
	if a := c.call(j, request); a.last != frameError || !strings.Contains(string(a.payload), shard.ErrWrong.Error()) {
		t.Errorf("frame %d, %.200q", a.last, a.payload)
	}
}

func TestGPUThatFailsItsTestGetsNoProof(t *testing.T) {
	dev := &fakeGPU{t: t, failsTest: true}
	c, j := startOnGPU(t, NewGPU(dev.open)), newJob(12, 3, 0)
	if wantNotice(t, c.prove(j), shard.ErrWrong.Error()); dev.jobs.Load() != 0 {
		t.Errorf("the GPU has had %d jobs", dev.jobs.Load())
	}
}

func TestCallThatRequiresTheGPUNeverGetsTheCPU(t *testing.T) {
	absent := func() (GPUDevice, error) { return nil, gpu.ErrAbsent }
	unsupported := newJob(4, 3, 0)
	unsupported.sys.FRI.NumQueries = capability.MaxQueries + 1
	for cause, test := range map[string]struct {
		open func() (GPUDevice, error)
		job  *job
	}{
		"no GPU":               {absent, newJob(4, 3, 0)},
		shard.ErrWrong.Error(): {(&fakeGPU{t: t, failsTest: true}).open, newJob(4, 3, 0)},
		"limits":               {(&fakeGPU{t: t}).open, unsupported},
	} {
		c := startOnGPU(t, NewGPU(test.open))
		for range 2 {
			a := c.call(test.job, test.job.requestWith(fields{flags: flagRequireGPU}))
			if a.last != frameError || class(a.payload[0]) != classUnavailable || !strings.Contains(string(a.payload), cause) {
				t.Errorf("%s: frame %d, %.200q", cause, a.last, a.payload)
			}
		}
	}
}

func TestWaitingCallsAvoidAWrongGPU(t *testing.T) {
	dev := &fakeGPU{t: t, lies: true}
	c, j := startOnGPU(t, NewGPU(dev.open)), newJob(12, 3, 0)
	var calls sync.WaitGroup
	for range 3 {
		calls.Go(func() { c.call(j, j.request(actionProve)) })
	}
	if calls.Wait(); dev.jobs.Load() != 1 {
		t.Errorf("the GPU has had %d jobs", dev.jobs.Load())
	}
}

func TestCloseGivesUpOnAHungGPU(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewGPU(nil)
		dev := <-g.turn // as a call does
		if err := g.Close(); !errors.Is(err, errGPUHangs) {
			t.Errorf("%v, want %v", err, errGPUHangs)
		}
		g.turn <- dev
	})
}

func TestCallsUseTheCPUUntilASlowGPUIsOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := callOnGPU(NewGPU(func() (GPUDevice, error) {
			time.Sleep(time.Hour)
			return &fakeGPU{}, nil
		}))
		began := time.Now()
		for range 2 {
			if dev, _ := c.GPU.acquire(t.Context(), false); dev != nil || time.Since(began) != gpuOpenTimeout {
				t.Errorf("the call has the GPU %v after %v", dev, time.Since(began))
			}
		}
		if time.Sleep(time.Hour); must(c.GPU.acquire(t.Context(), false)) == nil {
			t.Error("the open GPU is not used")
		}
	})
}

func TestCallThatRequiresTheGPUWaitsUntilItIsOpen(t *testing.T) {
	for opening, want := range map[time.Duration]error{time.Minute: nil, time.Hour: errGPUHangs} {
		synctest.Test(t, func(t *testing.T) {
			g := NewGPU(func() (GPUDevice, error) {
				time.Sleep(opening)
				return &fakeGPU{}, nil
			})
			if _, err := g.acquire(t.Context(), true); !errors.Is(err, want) {
				t.Errorf("an opening of %v gives %v, want %v", opening, err, want)
			}
			time.Sleep(opening)
		})
	}
}

func TestOnlyAHungProofGivesTheGPUUp(t *testing.T) {
	for name, test := range map[string]struct {
		step, clientStays time.Duration
		bytes             int64
		hung              bool
	}{
		"many slow steps":    {time.Minute, time.Hour, 0, false},
		"a hung step":        {3 * time.Minute, time.Hour, 0, true},
		"a large proof":      {3 * time.Minute, time.Hour, 4 << 30, false},
		"cancelled":          {20 * time.Second, time.Second, 0, false},
		"cancelled and hung": {time.Minute, time.Second, 0, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := callOnGPU(NewGPU(new(fakeGPU).open))
			client, cancel := context.WithTimeout(t.Context(), test.clientStays)
			defer cancel()
			must(c.onGPU(client, gpuJob{bytes: test.bytes, prove: func(_ shard.Accelerator, beforeStep func() error) ([]byte, error) {
				for i := 0; i < 10 && beforeStep() == nil; i++ {
					time.Sleep(test.step)
				}
				return nil, nil
			}}))
			if time.Sleep(time.Hour); (c.GPU.givenUp.Err() != nil) != test.hung {
				t.Errorf("%s: the GPU's failure is %v", name, context.Cause(c.GPU.givenUp))
			}
		})
	}
}

func TestHungGPUEndsTheEngine(t *testing.T) {
	c := startOnGPU(t, NewGPU(nil))
	c.server.GPU.giveUp(errGPUHangs)
	if err := <-c.ended; !errors.Is(err, errGPUHangs) {
		t.Errorf("%v, want %v", err, errGPUHangs)
	}
}
