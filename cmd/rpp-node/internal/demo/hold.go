package demo

import (
	"context"
	"sync"
	"time"

	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

const (
	// holdMax ends a hold that no helper has ended. It is shorter than the time after which the leader considers a
	// coordinator without progress to be hung.
	holdMax = 30 * time.Second
	// holdPulse is how often the hold reports on behalf of the paused device that it has not hung.
	holdPulse = time.Second
)

// pausable is a device whose process can be paused.
type pausable interface {
	Info() worker.Info
	pause() (resume func())
}

// hold pauses one proof in its first stage, until a helper has the traces too. Without the hold, a fast machine would
// finish the proof before a new worker has started. Its methods are safe for concurrent use.
type hold struct {
	begun  chan struct{} // closed when a device has begun the proof
	helped chan struct{} // closed when a helper has the traces

	begins, helps sync.Once

	mu     sync.Mutex
	device string        // guarded by mu; the device that was paused
	paused time.Duration // guarded by mu
}

func newHold() *hold { return &hold{begun: make(chan struct{}), helped: make(chan struct{})} }

// starts is told of each task that a device is about to run. A helper's task starts once its worker has all traces.
func (h *hold) starts(t *worker.Task) {
	if t.Role&device.Helps != 0 {
		h.helps.Do(func() { close(h.helped) })
	}
}

// reaches is told of each stage of a task. It blocks during the pause.
func (h *hold) reaches(ctx context.Context, d pausable, t *worker.Task, stage string) {
	if stage != "" && t.Role&device.AcceptsHelpers != 0 {
		h.begins.Do(func() { h.pause(ctx, d, t) })
	}
}

func (h *hold) pause(ctx context.Context, d pausable, t *worker.Task) {
	began := time.Now()
	resume := d.pause()
	defer resume()
	close(h.begun)
	ctx, cancel := context.WithTimeout(ctx, holdMax)
	defer cancel()
	for waiting := true; waiting; {
		select {
		case <-h.helped:
			waiting = false
		case <-ctx.Done():
			waiting = false
		case <-time.After(holdPulse):
			t.Progress(device.Progress{})
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.device, h.paused = d.Info().Name, time.Since(began)
}

// outcome returns the device that was paused, and for how long. The name is empty if no device was.
func (h *hold) outcome() (name string, paused time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.device, h.paused
}
