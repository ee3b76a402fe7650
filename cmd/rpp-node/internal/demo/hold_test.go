package demo

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

type fakeDevice struct{ paused atomic.Bool }

func (*fakeDevice) Info() worker.Info { return worker.Info{Name: "a/0"} }

func (d *fakeDevice) pause() func() {
	d.paused.Store(true)
	return func() { d.paused.Store(false) }
}

func TestHoldLastsUntilAHelperHasTheTraces(t *testing.T) {
	const early = holdMax / 2
	for name, c := range map[string]struct {
		end  func(h *hold, cancel func())
		want time.Duration
	}{
		"a helper starts": {func(h *hold, _ func()) { h.starts(&worker.Task{Role: device.Helps | device.Resumes}) }, early},
		"the task ends":   {func(_ *hold, cancel func()) { cancel() }, early},
		"no helper comes": {func(*hold, func()) { time.Sleep(holdMax) }, holdMax},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				var pulses atomic.Int32
				h, d := newHold(), new(fakeDevice)
				task := &worker.Task{Role: device.Coordinates | device.AcceptsHelpers, Progress: func(device.Progress) { pulses.Add(1) }}
				h.starts(task)
				go h.reaches(ctx, d, task, "trace")
				<-h.begun
				time.Sleep(early)
				if !d.paused.Load() || pulses.Load() == 0 {
					t.Errorf("during the hold, paused is %t, and the leader has had %d pulses", d.paused.Load(), pulses.Load())
				}
				c.end(h, cancel)
				synctest.Wait()
				h.reaches(ctx, d, task, "quotient")
				if held, paused := h.outcome(); d.paused.Load() || held != "a/0" || paused != c.want {
					t.Errorf("%q was paused for %v, want %v; still paused: %t", held, paused, c.want, d.paused.Load())
				}
			})
		})
	}
}

func TestOnlyARunningProofThatCanBeJoinedIsHeld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHold()
		h.reaches(t.Context(), new(fakeDevice), &worker.Task{Role: device.Whole}, "trace")
		h.reaches(t.Context(), new(fakeDevice), &worker.Task{Role: device.Coordinates | device.AcceptsHelpers}, "")
		if held, _ := h.outcome(); held != "" {
			t.Errorf("%s was paused", held)
		}
	})
}
