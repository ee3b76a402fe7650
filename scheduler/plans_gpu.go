package scheduler

import (
	"math"
	"strings"
)

// A GPU device has two memories, but the scheduler and the worker compare single numbers. Device.MemoryBytes is so low
// that any job with that peak on a CPU fits both. If a plan's own footprint is known, it counts as the same
// fraction of Device.MemoryBytes that it takes of the scarcer memory.

// GPUMemory is what a GPU device has, or what a plan needs of it. It is zero if that is unknown.
type GPUMemory struct {
	GPUBytes  uint64
	HostBytes uint64 // of a device, 0 means no limit
}

// choosePlanByFootprint returns the first plan whose footprint is known and fits some slot of the device's GPU. A job with a
// feature that no GPU has never touches the GPU, so its plans for a CPU count with the main memory alone.
func (j *Job) choosePlanByFootprint(d *device) (planChoice, bool) {
	if !d.isGPU || d.gpuMemory.GPUBytes == 0 {
		return planChoice{}, false
	}
	use := OnGPU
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

// slotBytes returns a plan's footprint in the measure of the device's memory, and whether it fits any slot of the GPU.
func (j *Job) slotBytes(p *DevicePlan, d *device) (bytes uint64, fits bool) {
	bytes = j.scaledFootprint(p, d)
	for _, slot := range d.worker.devices {
		switch {
		case !d.sharesGPU(slot):
		case j.scaledFootprint(p, slot) <= slot.memoryBytes:
			fits = true
		default: // The worker empties the other slots for a job that exceeds their memory.
			bytes = max(bytes, slot.memoryBytes+1)
		}
	}
	return bytes, fits
}

// scaledFootprint is slotBytes without regard to other slots. A worker also requires its memory to hold an attached witness.
func (j *Job) scaledFootprint(p *DevicePlan, d *device) uint64 {
	need := j.footprintOn(p, d)
	fraction := float64(need.GPUBytes) / float64(max(d.gpuMemory.GPUBytes, 1))
	if d.gpuMemory.HostBytes > 0 {
		fraction = max(fraction, float64(need.HostBytes)/float64(d.gpuMemory.HostBytes))
	}
	return max(uint64(min(math.Ceil(fraction*float64(d.memoryBytes)), math.MaxInt64)), j.AttachedBytes)
}

// footprintOn returns what a plan needs of a GPU device's two memories. A job that may exceed a buffer reserves the whole
// device, and the CPU proves it if a commitment does not fit.
func (j *Job) footprintOn(p *DevicePlan, d *device) GPUMemory {
	need := GPUMemory{GPUBytes: p.GPUBytes, HostBytes: j.hostBytesOn(p, d)}
	if j.exceedsBuffer(d) {
		need.GPUBytes = d.gpuMemory.GPUBytes
	}
	return need
}

// exceedsBuffer reports whether the job fits the GPU, but may need a larger buffer than an OpenCL driver allows. Such a
// device offers only one buffer as its GPUBytes, and any GPU has room for twice Device.MemoryBytes.
func (j *Job) exceedsBuffer(d *device) bool {
	offered := d.gpuMemory.GPUBytes
	if offered == 0 || !strings.HasPrefix(d.kind, "opencl") {
		return false
	}
	p := j.effectivePlans.first(OnGPU)
	return p != nil && p.GPUBytes > offered && p.GPUBytes <= 2*d.memoryBytes
}

// fallsBackToCPU reports whether a GPU device holds the job only with a plan that saves memory, which its CPU then follows.
func (j *Job) fallsBackToCPU(d *device) bool {
	if !d.isGPU {
		return false
	}
	choice := j.choosePlan(d)
	return choice.bytes <= d.memoryBytes && choice.plan.Use == OnCPU && choice.plan != j.effectivePlans.first(OnCPU)
}
