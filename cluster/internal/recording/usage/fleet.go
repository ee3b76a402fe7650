package usage

import (
	"reflect"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/scheduler"
)

type device struct {
	load.Device
	worker scheduler.WorkerID
	came   time.Time
	queue  []*lease
	freed  time.Time     // when its last attempt ended
	took   time.Duration // how long that attempt ran
	slots  []*device     // of its GPU, including itself; none for a CPU device

	relayTime float64 // of its worker, at the start of its session
}

// abreast estimates how many slots of its GPU were busy, on average, during a proof that has just ended.
func (d *device) abreast(now time.Time, wall time.Duration) float64 {
	count := 1.0
	for _, e := range d.slots {
		if e != d && wall > 0 {
			began := now.Add(-wall)
			before := min(e.took, e.freed.Sub(began)) // its previous attempt
			count += min(1, (max(before, 0)+e.running(now)).Seconds()/wall.Seconds())
		}
	}
	return count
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
			Name: string(o.ID), Kernels: o.Kind, Threads: o.Threads, MemoryBytes: o.MemoryBytes, Splits: !e.NoSplits, Rates: o.Reported,
		}
		r.devices[o.ID].relayTime = e.RelayTime
	}
	for _, o := range e.Devices {
		d := r.devices[o.ID]
		d.slots = nil
		for _, other := range e.Devices {
			if other.Kind == o.Kind && scheduler.IsGPU(o.Kind) {
				d.slots = append(d.slots, r.devices[other.ID])
			}
		}
	}
}

// working are the devices that take work, in the order of their names.
func (r *Recorder) working() (list []*device) {
	for _, id := range r.DevicesInService() {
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
		f.Devices = append(f.Devices, d.WithRelayTime(d.relayTime))
	}
	if r.fleet == nil || f.AtMS-r.fleet.AtMS >= load.FleetEvery.Milliseconds() || !reflect.DeepEqual(f.Devices, r.fleet.Devices) {
		r.fleet = f
		r.write(load.Line{Fleet: f})
	}
	for id, d := range r.devices {
		if !r.HasDevice(id) && now.Sub(d.freed) > windowSpan {
			delete(r.devices, id)
		}
	}
}
