package scheduler

import (
	"math"
	"strings"
)

// A plan is one way to prove a job, with its own memory needs (plans.go). This file decides which plan fits a GPU
// device, and how much memory it counts for.
//
// A GPU device has two memories, the GPU's and the host's, but the scheduler and the worker compare single numbers.
// Device.MemoryBytes is set so low that any job with that peak on a CPU fits both memories. A plan's footprint is what
// it needs of the two memories. If the footprint is known, the plan counts as the same fraction of Device.MemoryBytes
// that it takes of the scarcer memory. For example:
//
//	          device   plan    fraction
//	GPU        8 GiB   4 GiB   1/2
//	host      32 GiB   8 GiB   1/4
//
// With a Device.MemoryBytes of 4 GiB, this plan counts as 2 GiB. Devices that share one GPU are called its slots.

// GPUMemory is the memory that a GPU device has, or that a plan needs on such a device. It is zero if that is unknown.
type GPUMemory struct {
	GPUBytes  uint64
	HostBytes uint64 // For a device, 0 means no limit.
}

// choosePlanByFootprint returns the first plan whose footprint fits some slot of the device's GPU. It returns false if
// no plan fits, or if the device has not reported the memory of a GPU.
func (j *Job) choosePlanByFootprint(d *device) (planChoice, bool) {
	if !d.isGPU || d.gpuMemory.GPUBytes == 0 {
		return planChoice{}, false
	}
	use := OnGPU
	// A job that needs a feature that the device lacks, and that is known to have no GPU plan, never touches the GPU.
	// Its CPU plans are therefore measured against the main memory alone.
	unsupported := j.Needs&^d.features != 0
	if unsupported && !j.PlansPending && j.effectivePlans.first(OnGPU) == nil {
		use = OnCPU
	}
	for i := range j.effectivePlans {
		p := &j.effectivePlans[i]
		if p.Use != use || !d.knowsPlan(p) {
			continue
		}
		if bytes, fits := j.slotBytes(p, d); fits {
			return planChoice{plan: p, bytes: bytes, hostBytes: max(d.gpuMemory.HostBytes, j.footprintOn(p, d).HostBytes)}, true
		}
	}
	return planChoice{}, false
}

// slotBytes returns a plan's footprint on the scale of device.memoryBytes, and reports whether the plan fits any slot
// of the device's GPU. If the plan is too large for some slot, bytes is raised above that slot's memory, because a job
// of that size makes the worker empty the slot.
func (j *Job) slotBytes(p *DevicePlan, d *device) (bytes uint64, fits bool) {
	bytes = j.scaledFootprint(p, d)
	for _, slot := range d.worker.devices {
		switch {
		case !d.sharesGPU(slot): // This device is not a slot of the same GPU.
		case j.scaledFootprint(p, slot) <= slot.memoryBytes:
			fits = true
		default:
			bytes = max(bytes, slot.memoryBytes+1)
		}
	}
	return bytes, fits
}

// scaledFootprint converts a plan's footprint to the scale of d.memoryBytes, without regard to other slots. The result
// is at least the size of an attached witness (a witness that the submitting program sends to the worker), because the
// worker requires the device's memory to hold that witness.
func (j *Job) scaledFootprint(p *DevicePlan, d *device) uint64 {
	need := j.footprintOn(p, d)
	fraction := float64(need.GPUBytes) / float64(max(d.gpuMemory.GPUBytes, 1))
	if d.gpuMemory.HostBytes > 0 {
		fraction = max(fraction, float64(need.HostBytes)/float64(d.gpuMemory.HostBytes))
	}
	return max(uint64(min(math.Ceil(fraction*float64(d.memoryBytes)), math.MaxInt64)), j.AttachedBytes)
}

// footprintOn returns what a plan needs of a GPU device's two memories. A job that may exceed the driver's largest
// buffer reserves all of the device's GPU memory, and the CPU proves it if a commitment does not fit.
func (j *Job) footprintOn(p *DevicePlan, d *device) GPUMemory {
	need := GPUMemory{GPUBytes: p.GPUBytes, HostBytes: j.hostBytesOn(p, d)}
	if j.exceedsBuffer(d) {
		need.GPUBytes = d.gpuMemory.GPUBytes
	}
	return need
}

// exceedsBuffer reports whether the job fits the GPU, but may need a larger buffer than an OpenCL driver allows. Such a
// device offers only the size of one buffer as its GPUBytes. The GPU's real memory is at least twice
// Device.MemoryBytes.
func (j *Job) exceedsBuffer(d *device) bool {
	offered := d.gpuMemory.GPUBytes
	if offered == 0 || !strings.HasPrefix(d.kind, "opencl") {
		return false
	}
	p := j.effectivePlans.first(OnGPU)
	return p != nil && p.GPUBytes > offered && p.GPUBytes <= 2*d.memoryBytes
}

// fallsBackToCPU reports whether the job fits a GPU device only with a memory-saving CPU plan, so that the device would
// prove it on its CPU.
func (j *Job) fallsBackToCPU(d *device) bool {
	if !d.isGPU {
		return false
	}
	choice := j.choosePlan(d)
	return choice.bytes <= d.memoryBytes && choice.plan.Use == OnCPU && choice.plan != j.effectivePlans.first(OnCPU)
}
