package usage

import (
	"reflect"
	"time"

	"rpp-node/cluster/load"
	"rpp-node/scheduler"
)

type device struct {
	load.Device
	worker scheduler.WorkerID
	came   time.Time
	queue  []*lease
	freed  time.Time // when its last attempt ended
}

// running is how long it has been at its first lease.
func (d *device) running(now time.Time) time.Duration {
	if len(d.queue) == 0 {
		return 0
	}
	return min(now.Sub(d.queue[0].granted), now.Sub(d.freed))
}

func (r *Recorder) joined(now time.Time, e scheduler.WorkerJoined) {
	for _, o := range e.Devices {
		if r.devices[o.ID] == nil {
			r.devices[o.ID] = &device{worker: e.Worker, came: now}
		}
		r.devices[o.ID].Device = load.Device{
			Name: string(o.ID), Kernels: o.Kind, Threads: o.Threads, MemoryBytes: o.MemoryBytes, Splits: e.Shares, Rates: o.Rates,
		}
	}
}

// working are the devices that take work, in the order of their names.
func (r *Recorder) working() (list []*device) {
	for _, id := range r.Working() {
		list = append(list, r.devices[id])
	}
	return list
}

// muster writes the fleet if that is due, and forgets devices that have been gone for a window.
func (r *Recorder) muster(now time.Time, on Machines) {
	f, working := &load.Fleet{AtMS: now.UnixMilli(), Limits: r.limits, Devices: []load.Device{}}, r.working()
	cores := on.divide(working)
	for _, d := range working[:min(len(working), load.MaxDevices)] {
		_, d.SharesCores = cores[d]
		f.Devices = append(f.Devices, d.Device)
	}
	if r.fleet == nil || f.AtMS-r.fleet.AtMS >= load.FleetEvery.Milliseconds() || !reflect.DeepEqual(f.Devices, r.fleet.Devices) {
		r.fleet = f
		r.write(load.Line{Fleet: f})
	}
	for id, d := range r.devices {
		if !r.Knows(id) && now.Sub(d.freed) > windowSpan {
			delete(r.devices, id)
		}
	}
}
