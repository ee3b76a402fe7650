package devices

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler"
)

// gpuWindow is the time constant of the moving average of GPU utilisation.
const gpuWindow = time.Minute

// gpuMeters holds the usage counters of a node's GPUs, by device kind.
type gpuMeters struct {
	mu     sync.Mutex
	meters map[string]gpuMeter // guarded by mu
}

type gpuMeter struct {
	tasks, fallbacks uint64
	utilisation      float64
	at               time.Time
}

// then returns the utilisation at now, if the GPU was busy for the given time since the last update.
func (m gpuMeter) then(now time.Time, busy time.Duration) float64 {
	left := func(d time.Duration) float64 { return math.Exp(-float64(d) / float64(gpuWindow)) }
	return min(m.utilisation*left(now.Sub(m.at))+1-left(busy), 1)
}

// countGPU records the GPU usage that a device reports for a task.
func (dh *Host) countGPU(i worker.Info, w device.GPUWork) {
	if !scheduler.IsGPU(i.Kind) {
		return
	}
	dh.gpus.mu.Lock()
	defer dh.gpus.mu.Unlock()
	if dh.gpus.meters == nil {
		dh.gpus.meters = map[string]gpuMeter{}
	}
	m, now := dh.gpus.meters[i.Kind], dh.Self.Now()
	m.tasks, m.utilisation, m.at = m.tasks+uint64(w.Tasks), m.then(now, w.Busy), now
	if w.Failure != "" {
		m.fallbacks++
		dh.Self.Log.Warn("a GPU has failed; the device has fallen back to the CPU", "target", "plonky3", "device", i.Name, "error", w.Failure)
	}
	dh.gpus.meters[i.Kind] = m
}

// GPUHealth returns whether GPUs are in use, and their usage counters.
func (dh *Host) GPUHealth() health.GPU {
	h := dh.GPUs
	if !h.Enabled && h.Reason == "" {
		return health.NewGPU(dh.Self.Config.Devices.UseGPU, os.Getenv(health.GPUSwitch), nil)
	}
	dh.gpus.mu.Lock()
	defer dh.gpus.mu.Unlock()
	h.Devices = slices.Clone(h.Devices)
	for i := range h.Devices {
		d := &h.Devices[i]
		m := dh.gpus.meters[d.Kind]
		d.Tasks, d.Fallbacks, d.Utilisation = m.tasks, m.fallbacks, m.then(dh.Self.Now(), 0)
		for _, slot := range dh.started().devices {
			if info := slot.Info(); info.Kind == d.Kind {
				d.Slots = append(d.Slots, info.Name)
				d.SetAside, _ = worker.SetAsideReason(slot)
			}
		}
	}
	return h
}

// failingGPUs reports each GPU that is set aside.
func (dh *Host) failingGPUs() (list []health.Finding) {
	for _, d := range dh.GPUHealth().Devices {
		if d.SetAside == "" {
			continue
		}
		names := slices.DeleteFunc([]string{"device " + d.Name, d.Model, d.UUID, d.PCI}, func(s string) bool { return s == "" })
		list = append(list, health.Finding{
			Level: health.Degraded, Cause: health.GPUFailing,
			Reason: fmt.Sprintf("the GPU %s (%s) has failed, so the CPU proves its jobs: %s", d.Kind, strings.Join(names, ", "), d.SetAside),
		})
	}
	return list
}
