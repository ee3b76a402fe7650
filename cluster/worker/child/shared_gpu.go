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

// SharedGPU is a GPU, which one or more devices share as its slots.
type SharedGPU struct {
	uuid       string
	shareBytes int64
	after      func(time.Duration) <-chan time.Time // tests replace it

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

func (c *SharedGPU) addSlot(d *Device) {
	c.mu.Lock()
	defer c.mu.Unlock()
	d.info.UUID, d.info.ShareBytes, d.info.IsExtraSlot = c.uuid, c.shareBytes, len(c.slots) > 0
	d.info.GPUMemoryBytes, d.info.HostBytes = d.o.GPUMemoryBytes, d.o.MemoryBytes
	c.slots = append(c.slots, d)
}

// turnFile returns the file by which the processes of the slots take turns on the GPU.
func (c *SharedGPU) turnFile() (_ *os.File, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.turnLockFile == nil {
		c.turnLockFile, err = device.NewTurnFile()
	}
	return c.turnLockFile, err
}

// update changes the state of the GPU, and returns the pause before its next test.
func (c *SharedGPU) update(change func(*workerstate.GPUHealth)) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	wasInService := c.state.Failure() == ""
	change(&c.state)
	isInService := c.state.Failure() == ""
	if isInService != wasInService {
		close(c.changed)
		c.changed = make(chan struct{})
	}
	return c.state.Pause()
}

// SetAside implements worker.CPUFallback.
func (d *Device) SetAside() (reason string, changed <-chan struct{}) {
	c := d.o.SharedGPU
	if c == nil {
		return "", nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state.Failure(), c.changed
}

// shouldUseGPU reports whether the device is a slot of a GPU that is in service.
func (d *Device) shouldUseGPU() bool {
	reason, _ := d.SetAside()
	return d.o.SharedGPU != nil && reason == ""
}

// startProcess starts the process that the device needs now. If the process of a GPU does not become ready, the GPU
// is set aside.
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

// setGPUAside takes the device's GPU out of service, until it passes a test with a sample like the one that it has failed on.
func (d *Device) setGPUAside(reason, sample string) {
	if d.o.SharedGPU == nil {
		return
	}
	var wasInService bool
	retestDelay := d.o.SharedGPU.update(func(c *workerstate.GPUHealth) { wasInService = c.Failed(d.o.Now(), reason) })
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

// retestGPU tests the GPU after each pause, until it passes or the device is closed.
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
			d.o.SharedGPU.update(func(c *workerstate.GPUHealth) { c.TestPassed(d.o.Now()) })
			return
		}
		delay = d.o.SharedGPU.update(func(c *workerstate.GPUHealth) { c.TestFailed(err.Error()) })
		log.Warn("a GPU has failed its test and stays set aside", "error", err, "next_test_in", delay)
	}
}

// testGPU proves a sample on the GPU, in a process of its own, so that no job waits for it. The known answers alone would
// not do: they also fit a GPU whose memory is nearly full.
func (d *Device) testGPU(sample string) error {
	if stuck, _ := d.Stuck(); stuck { // Another process would hang in the same driver.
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
	// A sample that is too large for this slot says nothing against the GPU, which has given the known answers.
	if f, ok := m.(*device.Failed); ok && (f.Outcome != device.Declined || f.Usage.GPU.Failure != "") {
		return errors.New(f.Reason)
	}
	return nil
}
