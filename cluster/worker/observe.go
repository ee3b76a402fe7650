package worker

import (
	"time"

	"rpp-node/cluster/worker/device"
)

// This file lets observers, such as metrics and status output, see what a worker's devices hold and do. A task is one
// piece of work that a device runs.

// KeyHolder is a Device that can report which proving keys it has in memory.
type KeyHolder interface {
	// Keys returns at once, also while a task runs.
	Keys() KeyStats
}

// KeyStats describes the keys of a device.
type KeyStats struct {
	Held []device.KeyID
	// Lost lists the keys of built-in circuits that the device has had, and has evicted for a task or lost in a restart.
	Lost []device.KeyID
	// Hits counts the tasks that found their key in memory, and Misses the tasks that waited for it.
	Hits, Misses uint64
	// ByFamily divides Hits and Misses by the tasks' family.
	ByFamily map[string]Lookups
	// Loads counts the keys that were loaded for tasks or preloaded by Device.Keep.
	Loads uint64
	// Evictions counts the keys that were evicted for tasks.
	Evictions uint64
}

// Lookups counts the tasks that found their key in memory, and the tasks that waited for it.
type Lookups struct{ Hits, Misses uint64 }

// CPUTimer is a Device that measures the CPU time of its processes while they run.
type CPUTimer interface {
	// CPUTime returns at once, and its result never falls.
	CPUTime() time.Duration
}

// KeysOf returns the keys of a device. ok is false if the device cannot tell.
func KeysOf(d Device) (stats KeyStats, ok bool) {
	if h, ok := d.(KeyHolder); ok {
		return h.Keys(), true
	}
	return stats, false
}

// Activity is what a device is doing.
type Activity struct {
	Job     []byte // nil while the device is idle
	Stage   string
	Waiting int // the length of its queue
}

// Activities returns the activity of each device, in the order of Config.Devices.
func (w *Worker) Activities() []Activity {
	w.mu.Lock()
	defer w.mu.Unlock()
	list := make([]Activity, len(w.state.Devices))
	for i, d := range w.state.Devices {
		list[i].Waiting = d.WaitingCount()
		if p := d.Running(); p != nil {
			list[i].Job = p.Job[:]
			if stage := d.Stage.Load(); stage != nil {
				list[i].Stage = *stage
			}
		}
	}
	return list
}
