package pipe

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"

	"rpp-node/prover/engine/shard"
)

var errSticky = errors.New("CUDA error 700")

// losableGPU is a GPU whose driver fails for good when the test says so.
type losableGPU struct {
	fakeGPU
	failed, closed, halted atomic.Bool
}

func (c *losableGPU) open() (GPUDevice, error) { return c, nil }
func (c *losableGPU) Halt(context.Context)     { c.halted.Store(true) }

func (c *losableGPU) Close() error {
	c.closed.Store(true)
	return nil
}

func (c *losableGPU) Lost() error {
	if c.failed.Load() {
		return errSticky
	}
	return nil
}

// useGPU makes a call whose proof is a function.
func useGPU(t *testing.T, g *GPU, proof func(dev shard.Accelerator, beforeStep func() error)) {
	c := callOnGPU(g)
	must(c.onGPU(t.Context(), gpuJob{prove: func(dev shard.Accelerator, beforeStep func() error) ([]byte, error) {
		proof(dev, beforeStep)
		return nil, nil
	}}))
}

func TestCallsDoNotQueueForALostGPU(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dev, fail, finish := new(losableGPU), make(chan struct{}), make(chan struct{})
		g := NewGPU(dev.open)
		go useGPU(t, g, func(_ shard.Accelerator, beforeStep func() error) {
			<-fail
			dev.failed.Store(true)
			must(0, beforeStep())
			<-finish // on the CPU, with the GPU's turn
		})
		var onCPU atomic.Int32
		another := func() {
			useGPU(t, g, func(dev shard.Accelerator, _ func() error) {
				if dev == nil {
					onCPU.Add(1)
				}
				<-finish
			})
		}
		synctest.Wait()
		go another()
		synctest.Wait()
		close(fail)
		synctest.Wait()
		go another()
		if synctest.Wait(); onCPU.Load() != 2 {
			t.Errorf("%d calls prove on the CPU beside the failed call, want the waiting call and the later call", onCPU.Load())
		}
		close(finish)
		if synctest.Wait(); !dev.closed.Load() {
			t.Error("the lost GPU keeps its memory")
		}
	})
}

func TestWhenTheEngineRestarts(t *testing.T) {
	const never = 24 * time.Hour
	for name, test := range map[string]struct {
		proves, lost               bool
		clientAge, busyFor, exitAt time.Duration
	}{
		"a sound GPU":          {true, false, 0, 0, never},
		"lost after a proof":   {true, true, 0, 0, minRestartAge},
		"a later engine":       {true, true, time.Minute, 0, time.Minute},
		"a much later engine":  {true, true, time.Hour, 0, maxRestartAge},
		"lost without a proof": {false, true, 0, 0, maxRestartAge},
		"a call is running":    {true, true, 0, time.Hour, time.Hour},
	} {
		synctest.Test(t, func(t *testing.T) {
			dev, calls, began := new(losableGPU), new(activity), time.Now()
			g := NewGPU(dev.open)
			g.clientAge = test.clientAge
			go g.restartWhenLost(calls, t.Context().Done())
			calls.begin()
			if test.proves {
				useGPU(t, g, func(shard.Accelerator, func() error) {})
			}
			if dev.failed.Store(test.lost); test.lost {
				g.noteLoss(dev)
			}
			time.AfterFunc(test.busyFor, calls.end)
			select {
			case <-g.givenUp.Done():
			case <-time.After(never):
			}
			if age := time.Since(began); age < test.exitAt || age > test.exitAt+idlePoll || calls.begin() == test.lost {
				t.Errorf("%s: the engine exits after %v, want %v, or it begins a call afterwards", name, age, test.exitAt)
			}
		})
	}
}

// A crate repeats a call only if it has received nothing.
func TestExitingEngineLeavesANewCallUnanswered(t *testing.T) {
	c, j := startOnGPU(t, NewGPU(nil)), newJob(4, 3, 0)
	c.server.calls.stopIfIdle()
	shared := c.share(j, j.request(actionProve))
	defer shared.Close()
	socket, theirs := socketPair()
	defer socket.Close()
	if _, _, err := c.control.WriteMsgUnix([]byte{highestVersion}, unix.UnixRights(int(theirs.Fd()), int(shared.Fd())), nil); err != nil {
		t.Fatal(err)
	}
	theirs.Close()
	if received, err := io.ReadAll(socket); len(received) > 0 || err != nil {
		t.Errorf("the call receives %q: %v", received, err)
	}
}

func TestCloseHaltsAGPUThatACallStillUses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dev, finish := new(losableGPU), make(chan struct{})
		defer close(finish)
		g := NewGPU(dev.open)
		go useGPU(t, g, func(shard.Accelerator, func() error) { <-finish })
		synctest.Wait()
		if err := g.Close(); err != nil || !dev.halted.Load() {
			t.Errorf("halted %v: %v", dev.halted.Load(), err)
		}
	})
}
