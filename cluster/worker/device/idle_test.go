package device

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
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
		after(gpuKept-time.Second, 1, 0)
		p.ask(t, &Calibrate{Family: "none"})
		after(idleAfter, 2, 0)
		after(gpuKept, 2, 1)
		after(time.Hour, 2, 1)
	})
}
