package scheduler

import (
	"math"
	"strings"

	"rpp-node/scheduler/costmodel"
)

// A job can have several plans, which are ways to prove it with different memory needs (costmodel). When Job.choosePlan
// picks one for a GPU device, it first asks this file which plan fits, and how much memory that plan counts for.
//
// The difficulty is that the scheduler and the worker compare one number for the job with one number for the device,
// Device.MemoryBytes, whereas a plan on a GPU device needs two memories: the GPU's and the host's. That pair of sizes
// is the plan's footprint. To get one number, we take the fraction that the plan needs of each memory, and multiply
// Device.MemoryBytes by the larger fraction. The result exceeds Device.MemoryBytes if either memory is too small. For
// example:
//
//	          device   plan    fraction
//	GPU        8 GiB   4 GiB   1/2
//	host      32 GiB   8 GiB   1/4
//
// With a Device.MemoryBytes of 4 GiB, this plan counts as 2 GiB.
//
// Several devices may share one GPU. They are called its slots, and each has its own share of the memory. A job that
// needs more than a slot's share takes the memory of the other slots, which are idle meanwhile.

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
	// Normally the GPU plans are tried. But a job that needs a feature that this device lacks never touches the GPU,
	// even if the GPU of a later release could prove it. Its CPU plans are tried instead, against the host's memory alone.
	lacksFeature := j.Needs&^d.features != 0
	staysOnCPU := lacksFeature && !j.PlansPending
	use := costmodel.OnGPU
	if staysOnCPU {
		use = costmodel.OnCPU
	}
	for i := range j.effectivePlans {
		p := &j.effectivePlans[i]
		if p.Use != use || !d.knowsPlan(j, p) {
			continue
		}
		if bytes, fits := j.slotBytes(p, d); fits {
			hostBytes := max(d.gpuMemory.HostBytes, j.footprintOn(p, d).HostBytes)
			return planChoice{plan: p, bytes: bytes, hostBytes: hostBytes}, true
		}
	}
	return planChoice{}, false
}

// slotBytes returns the memory for which a plan counts on the device, and reports whether the plan fits at least one
// slot of the device's GPU.
//
// The worker sees only the resulting number, and keeps idle each slot whose memory is less than that. The number must
// therefore exceed the memory of every slot for which the plan is too large. For example, a plan that counts as 3 GiB
// on d, but does not fit another slot of 4 GiB, is raised to 4 GiB and one byte.
func (j *Job) slotBytes(p *costmodel.DevicePlan, d *device) (bytes uint64, fits bool) {
	bytes = j.scaledFootprint(p, d)
	for _, slot := range d.worker.devices {
		if !d.sharesGPU(slot) {
			continue
		}
		if j.scaledFootprint(p, slot) <= slot.memoryBytes {
			fits = true
		} else {
			bytes = max(bytes, slot.memoryBytes+1)
		}
	}
	return bytes, fits
}

// scaledFootprint converts a plan's footprint to one number, as in the example above. It ignores the GPU's other slots.
func (j *Job) scaledFootprint(p *costmodel.DevicePlan, d *device) uint64 {
	need := j.footprintOn(p, d)
	fraction := float64(need.GPUBytes) / float64(max(d.gpuMemory.GPUBytes, 1))
	if d.gpuMemory.HostBytes > 0 {
		fraction = max(fraction, float64(need.HostBytes)/float64(d.gpuMemory.HostBytes))
	}
	scaled := uint64(min(math.Ceil(fraction*float64(d.memoryBytes)), math.MaxInt64))
	// The worker also requires the device's memory to hold a witness that the submitting program sends to it directly.
	return max(scaled, j.AttachedBytes)
}

// footprintOn returns what a plan needs of a GPU device's two memories. A job for which exceedsBuffer holds is still
// given a try: it reserves all of the device's GPU memory, and the CPU proves it if a commitment does not fit.
func (j *Job) footprintOn(p *costmodel.DevicePlan, d *device) GPUMemory {
	need := GPUMemory{GPUBytes: p.GPUBytes, HostBytes: j.hostBytesOn(p, d)}
	if j.exceedsBuffer(d) {
		need.GPUBytes = d.gpuMemory.GPUBytes
	}
	return need
}

// exceedsBuffer reports whether the job's first GPU plan looks too large for an OpenCL device, although it fits the
// GPU's real memory.
//
// An OpenCL device reports as its GPUBytes only the size of the largest buffer that its driver allows. Its real memory
// is at least twice Device.MemoryBytes. With buffers of up to 4 GiB and a Device.MemoryBytes of 3 GiB, the result is
// true for a plan of more than 4 GiB and at most 6 GiB.
func (j *Job) exceedsBuffer(d *device) bool {
	bufferBytes := d.gpuMemory.GPUBytes
	if bufferBytes == 0 || !strings.HasPrefix(d.kind, "opencl") {
		return false
	}
	leastRealBytes := 2 * d.memoryBytes
	p := j.effectivePlans.First(costmodel.OnGPU)
	return p != nil && p.GPUBytes > bufferBytes && p.GPUBytes <= leastRealBytes
}

// fallsBackToCPU reports whether the job fits a GPU device only with a memory-saving CPU plan, so that the device would
// prove it on its CPU.
func (j *Job) fallsBackToCPU(d *device) bool {
	if !d.isGPU {
		return false
	}
	choice := j.choosePlan(d)
	fitsOnCPU := choice.bytes <= d.memoryBytes && choice.plan.Use == costmodel.OnCPU
	return fitsOnCPU && choice.plan != j.effectivePlans.First(costmodel.OnCPU) // The later CPU plans are those that save memory.
}
