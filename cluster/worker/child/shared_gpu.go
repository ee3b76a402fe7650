package child

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"strings"
	"sync"
	"time"

	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/circuit"
)

// SharedGPU is a GPU that one or more Devices share. These devices are its slots, and each slot has its own process.
// The GPU is in one of two states:
//
//	in service: the slots start processes that use the GPU.
//	set aside:  the GPU has failed. The slots start CPU processes instead, and the slot that reported the
//	            failure tests the GPU at growing intervals (retestGPU). A passed test returns it to service.
//
// A slot replaces a process of the wrong kind before its next task (see ensureProcess).
type SharedGPU struct {
	uuid       string
	shareBytes int64                                // reported as Info.ShareBytes of each slot
	after      func(time.Duration) <-chan time.Time // time.After, unless a test replaces it

	mu           sync.Mutex
	state        workerstate.GPUHealth // guarded by mu
	changed      chan struct{}         // guarded by mu; closed when the GPU leaves or enters service
	slots        []*Device             // guarded by mu; in the order in which they were opened
	turnLockFile *os.File              // guarded by mu; nil until a process needs it; the garbage collector closes it
}

// NewSharedGPU returns a GPU that is in service. The arguments become UUID and ShareBytes in the Info of its slots.
func NewSharedGPU(uuid string, shareBytes int64) *SharedGPU {
	return &SharedGPU{uuid: uuid, shareBytes: shareBytes, after: time.After, changed: make(chan struct{})}
}

// addSlot registers d as a slot, and fills in the GPU's fields of d's Info.
func (gpu *SharedGPU) addSlot(d *Device) {
	gpu.mu.Lock()
	defer gpu.mu.Unlock()
	d.info.UUID, d.info.ShareBytes, d.info.IsExtraSlot = gpu.uuid, gpu.shareBytes, len(gpu.slots) > 0
	d.info.GPUMemoryBytes, d.info.HostBytes = d.o.GPUMemoryBytes, d.o.MemoryBytes
	gpu.slots = append(gpu.slots, d)
}

// turnFile returns the file that the processes of the slots lock in order to take turns on the GPU (see
// device.TurnLock).
func (gpu *SharedGPU) turnFile() (_ *os.File, err error) {
	gpu.mu.Lock()
	defer gpu.mu.Unlock()
	if gpu.turnLockFile == nil {
		gpu.turnLockFile, err = device.NewTurnFile()
	}
	return gpu.turnLockFile, err
}

// update applies change to the state of the GPU, and closes gpu.changed if the GPU has left or entered service. It
// returns the delay before the next test of the GPU.
func (gpu *SharedGPU) update(change func(*workerstate.GPUHealth)) time.Duration {
	gpu.mu.Lock()
	defer gpu.mu.Unlock()
	wasInService := gpu.state.Failure() == ""
	change(&gpu.state)
	isInService := gpu.state.Failure() == ""
	if isInService != wasInService {
		close(gpu.changed)
		gpu.changed = make(chan struct{})
	}
	return gpu.state.Pause()
}

// SetAside implements worker.CPUFallback.
func (d *Device) SetAside() (reason string, changed <-chan struct{}) {
	gpu := d.o.SharedGPU
	if gpu == nil {
		return "", nil
	}
	gpu.mu.Lock()
	defer gpu.mu.Unlock()
	return gpu.state.Failure(), gpu.changed
}

// shouldUseGPU reports whether the device is a slot of a GPU that is in service.
func (d *Device) shouldUseGPU() bool {
	reason, _ := d.SetAside()
	return d.o.SharedGPU != nil && reason == ""
}

// startProcess starts a GPU process if the device is a slot of a GPU in service. If that process does not become ready,
// the GPU is set aside, and a CPU process is started instead. A device without a SharedGPU just runs Options.Command.
func (d *Device) startProcess(ctx context.Context) (*process, error) {
	if d.shouldUseGPU() {
		p, err := d.spawn(ctx, true)
		if err == nil || ctx.Err() != nil {
			return p, err
		}
		d.setGPUAside(err.Error(), "")
	}
	return d.spawn(ctx, false)
}

// setGPUAside takes the device's GPU out of service and starts to test it in the background, unless the GPU is already
// set aside. sample is the circuit family, or "family/variant", on which the GPU has failed. The tests prove a sample
// of it, or of the first built-in family if sample names no built-in family.
func (d *Device) setGPUAside(reason, sample string) {
	if d.o.SharedGPU == nil {
		return
	}
	var wasInService bool
	retestDelay := d.o.SharedGPU.update(func(h *workerstate.GPUHealth) { wasInService = h.Failed(d.o.Now(), reason) })
	if !wasInService {
		return
	}
	log := d.o.Log.With("gpu", d.o.Kind, "uuid", d.o.SharedGPU.uuid)
	log.Warn("a GPU has failed and is set aside; its devices prove on the CPU", "error", reason, "next_test_in", retestDelay)
	family, _, _ := strings.Cut(sample, "/")
	if _, err := circuit.ByName(family); err != nil {
		sample = circuit.Families()[0].Name
	}
	d.gpuTests.Go(func() { d.retestGPU(sample, retestDelay, log) })
}

// retestGPU tests the GPU, first after delay and then at growing intervals, until it passes or the device is closed.
func (d *Device) retestGPU(sample string, delay time.Duration, log *slog.Logger) {
	for {
		select {
		case <-d.o.SharedGPU.after(delay):
		case <-d.ctx.Done():
			return
		}
		err := d.testGPU(sample)
		if d.ctx.Err() != nil {
			return
		}
		if err == nil {
			log.Info("a GPU has passed its test and is in service again")
			d.o.SharedGPU.update(func(h *workerstate.GPUHealth) { h.TestPassed(d.o.Now()) })
			return
		}
		delay = d.o.SharedGPU.update(func(h *workerstate.GPUHealth) { h.TestFailed(err.Error()) })
		log.Warn("a GPU has failed its test and stays set aside", "error", err, "next_test_in", delay)
	}
}

// testGPU proves a sample on the GPU, in a separate process, so that no job waits for the test. The known-answer tests
// that a process runs at its start are not enough, because they also pass on a GPU whose memory is nearly full.
func (d *Device) testGPU(sample string) error {
	if stuck, _ := d.Stuck(); stuck { // A killed process has not exited. A new one would hang in the same driver.
		return errors.New(errStuck().Reason)
	}
	p, err := d.spawn(d.ctx, true)
	if err != nil {
		return err
	}
	ctx, cancel := p.withWatchdog(d.ctx, &d.watchdogs.gpuTest)
	defer cancel()
	defer context.AfterFunc(ctx, p.terminate)()
	m, err := p.calibrate(sample)
	if err != nil {
		timeoutErr := watchdogError(ctx)
		p.killAndReap()
		return cmp.Or(timeoutErr, errors.New(p.exitInfo().taskError().Reason))
	}
	p.shutDown()
	// The process declines a sample that is too large for this slot. That counts as a pass, because the GPU has passed
	// the known-answer tests.
	if f, ok := m.(*device.Failed); ok && (f.Outcome != device.Declined || f.Usage.GPU.Failure != "") {
		return errors.New(f.Reason)
	}
	return nil
}
