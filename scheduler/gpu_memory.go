package scheduler

import "math"

// A GPU device has two memories, but the scheduler and the worker compare single numbers. Device.MemoryBytes is so low
// that any job with that peak on a CPU fits both. If the job's own footprint is known, it counts as the same
// fraction of Device.MemoryBytes that it takes of the scarcer memory.

// GPUMemory is what a job needs on a GPU device, or what such a device has. It is zero if that is unknown.
type GPUMemory struct {
	CardBytes uint64
	HostBytes uint64 // of a device, 0 means no limit
}

// footprintOn returns the job's footprint in the measure of the device's memory. It reports false if the footprint is
// unknown, or fits no slot of the GPU. The device's CPU may still be able to prove such a job.
func (j *Job) footprintOn(d *device) (bytes uint64, ok bool) {
	if !d.gpu || j.GPU.CardBytes == 0 || d.gpuMemory.CardBytes == 0 {
		return 0, false
	}
	bytes = j.scaledFootprint(d)
	for _, slot := range d.worker.devices {
		switch {
		case !d.sharesGPU(slot):
		case j.scaledFootprint(slot) <= slot.memory:
			ok = true
		default: // The worker empties the other slots for a job that exceeds their memory.
			bytes = max(bytes, slot.memory+1)
		}
	}
	return bytes, ok
}

// scaledFootprint is footprintOn without regard to other slots. A worker also requires its memory to hold an attached witness.
func (j *Job) scaledFootprint(d *device) uint64 {
	fraction := float64(j.GPU.CardBytes) / float64(max(d.gpuMemory.CardBytes, 1))
	if d.gpuMemory.HostBytes > 0 {
		fraction = max(fraction, float64(j.GPU.HostBytes)/float64(d.gpuMemory.HostBytes))
	}
	return max(uint64(min(math.Ceil(fraction*float64(d.memory)), math.MaxInt64)), j.AttachedBytes)
}

// hostMemory is the main memory that the device has for the job.
func (j *Job) hostMemory(d *device) uint64 {
	if _, ok := j.footprintOn(d); ok {
		return max(d.gpuMemory.HostBytes, j.GPU.HostBytes)
	}
	return d.memory
}
