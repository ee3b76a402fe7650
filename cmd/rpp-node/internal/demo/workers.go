package demo

import (
	"context"
	"sync"
	"sync/atomic"
	"syscall"

	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/child"
	"rpp-node/prover/definition/spec"
)

// circuitRateMax bounds the speed that a device reports for users' circuits, in cells per second. The leader lets workers
// join only a proof that is predicted to take several seconds. With this bound, the prediction for the demo's circuit is
// at least ten seconds on any machine.
const circuitRateMax = circuitCells / 10

// workers has what the devices of the demo's workers share.
type workers struct {
	hold atomic.Pointer[hold] // nil unless the user's circuit is being proved

	mu    sync.Mutex
	rates map[string]float64 // guarded by mu; by family
}

type openDevice = func(ctx context.Context, node string, index int) (worker.Device, error)

// adopt makes every device that open returns a demoDevice.
func (w *workers) adopt(open openDevice) openDevice {
	w.rates = map[string]float64{}
	return func(ctx context.Context, node string, index int) (worker.Device, error) {
		d, err := open(ctx, node, index)
		if process, ok := d.(*child.Device); ok {
			return demoDevice{process, w}, err
		}
		return d, err
	}
}

// demoDevice is an ordinary device process that the demo can pause.
type demoDevice struct {
	*child.Device
	all *workers
}

// Calibrate measures each family once for all devices, which have equal shares of one machine. On a busy machine,
// separate measurements can differ so much that the scheduler takes one device for too slow to help the other.
func (d demoDevice) Calibrate(ctx context.Context, family string) (float64, error) {
	d.all.mu.Lock()
	defer d.all.mu.Unlock()
	if rate, known := d.all.rates[family]; known {
		return rate, nil
	}
	rate, err := d.Device.Calibrate(ctx, family)
	if err != nil {
		return 0, err
	}
	if family == spec.Registered {
		rate = min(rate, circuitRateMax)
	}
	d.all.rates[family] = rate
	return rate, nil
}

// Run lets the hold act on the proof of the user's circuit.
func (d demoDevice) Run(ctx context.Context, t *worker.Task, begin func(stage string)) (*worker.Result, error) {
	h := d.all.hold.Load()
	if h == nil {
		return d.Device.Run(ctx, t, begin)
	}
	h.starts(t)
	return d.Device.Run(ctx, t, func(stage string) {
		begin(stage)
		h.reaches(ctx, d, t, stage)
	})
}

// pause stops the device's process until resume is called. A signal fails only if the process has ended.
func (d demoDevice) pause() (resume func()) {
	pid := d.PID()
	if pid <= 0 {
		return func() {}
	}
	_ = syscall.Kill(pid, syscall.SIGSTOP)
	return func() { _ = syscall.Kill(pid, syscall.SIGCONT) }
}
