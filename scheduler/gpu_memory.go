package scheduler

import (
	"math"
	"strings"
)

// A GPU device has two memories, but the scheduler and the worker compare single numbers. Device.MemoryBytes is so low
// that any job with that peak on a CPU fits both. If the job's own footprint is known, it counts as the same
// fraction of Device.MemoryBytes that it takes of the scarcer memory.

// GPUMemory is what a job needs on a GPU device, or what such a device has. It is zero if that is unknown.
type GPUMemory struct {
	CardBytes uint64
	HostBytes uint64 // of a device, 0 means no limit
}

// demandOn returns what the job needs of a GPU device's two memories, and whether that is known. A job with a feature
// that no GPU has never touches the card. A job that may exceed a buffer reserves the whole device, and the CPU proves
// it if a commitment does not fit.
func (j *Job) demandOn(d *device) (_ GPUMemory, known bool) {
	switch {
	case !d.gpu || d.gpuMemory.CardBytes == 0:
		return GPUMemory{}, false
	case j.GPU.CardBytes == 0 && !j.SavingsPending && j.Needs&^d.features != 0:
		return GPUMemory{HostBytes: j.bytesOnCPU(d)}, true
	case j.exceedsBuffer(d):
		return GPUMemory{CardBytes: d.gpuMemory.CardBytes, HostBytes: j.GPU.HostBytes}, true
	}
	return j.GPU, j.GPU.CardBytes > 0
}

// exceedsBuffer reports whether the job fits the card, but may need a larger buffer than an OpenCL driver allows. Such a
// device offers only one buffer as its CardBytes, and any card has room for twice Device.MemoryBytes.
func (j *Job) exceedsBuffer(d *device) bool {
	offered := d.gpuMemory.CardBytes
	return offered > 0 && j.GPU.CardBytes > offered && j.GPU.CardBytes <= 2*d.memory && strings.HasPrefix(d.kind, "opencl")
}

// footprintOn returns the job's footprint in the measure of the device's memory. It reports false if the footprint is
// unknown, or fits no slot of the GPU. The device's CPU may still be able to prove such a job.
func (j *Job) footprintOn(d *device) (bytes uint64, ok bool) {
	demand, known := j.demandOn(d)
	if !known {
		return 0, false
	}
	bytes = j.scaledFootprint(demand, d)
	for _, slot := range d.worker.devices {
		onSlot, _ := j.demandOn(slot)
		switch {
		case !d.sharesGPU(slot):
		case j.scaledFootprint(onSlot, slot) <= slot.memory:
			ok = true
		default: // The worker empties the other slots for a job that exceeds their memory.
			bytes = max(bytes, slot.memory+1)
		}
	}
	return bytes, ok
}

// scaledFootprint is footprintOn without regard to other slots. A worker also requires its memory to hold an attached witness.
func (j *Job) scaledFootprint(demand GPUMemory, d *device) uint64 {
	fraction := float64(demand.CardBytes) / float64(max(d.gpuMemory.CardBytes, 1))
	if d.gpuMemory.HostBytes > 0 {
		fraction = max(fraction, float64(demand.HostBytes)/float64(d.gpuMemory.HostBytes))
	}
	return max(uint64(min(math.Ceil(fraction*float64(d.memory)), math.MaxInt64)), j.AttachedBytes)
}

// hostMemory is the main memory that the device has for the job.
func (j *Job) hostMemory(d *device) uint64 {
	if _, ok := j.footprintOn(d); ok {
		demand, _ := j.demandOn(d)
		return max(d.gpuMemory.HostBytes, demand.HostBytes)
	}
	return d.memory
}
