package scheduler

import (
	"math"
	"slices"
)

// A plan is one way to prove a job, with its own kind of proving key, memory and speed (plans.go). This file chooses
// the plan with which one device makes a whole (not split) proof, and derives the job's memory and slowdown on that
// device. The first of the job's plans that fits wins. Later plans need less memory, but may be slower.

// planChoice is the plan with which a device would make a whole proof.
type planChoice struct {
	plan *DevicePlan
	// bytes is the plan's memory on the scale of device.memoryBytes (see plans_gpu.go for a GPU). It exceeds
	// device.memoryBytes if no plan fits.
	bytes uint64
	// hostBytes is the main memory that the device has for the job.
	hostBytes uint64
}

// choosePlan returns the first plan that the device's worker supports and that fits the device. If no plan fits, it
// returns the supported CPU plan that needs the least memory.
func (j *Job) choosePlan(d *device) planChoice {
	if onGPU, ok := j.choosePlanByFootprint(d); ok {
		return onGPU
	}
	least := planChoice{bytes: math.MaxUint64, hostBytes: d.memoryBytes}
	for i := range j.effectivePlans {
		p := &j.effectivePlans[i]
		if p.Use != OnCPU || !d.knowsPlan(p) {
			continue
		}
		bytes := j.hostBytesOn(p, d)
		// A GPU's memoryBytes is meant for comparison with the recorded Job.MemoryBytes, which suffices for any number
		// of threads. So take the plan's need for any number of threads (the argument 0), capped at Job.MemoryBytes,
		// but no less than its need with this device's threads.
		if d.isGPU {
			bytes = max(p.hostBytesWithThreads(d.threads), min(p.hostBytesWithThreads(0), j.MemoryBytes))
		}
		if least.plan == nil || bytes < least.bytes {
			least.plan, least.bytes = p, bytes
		}
		if bytes <= d.memoryBytes {
			break
		}
	}
	return least
}

func (d *device) knowsPlan(p *DevicePlan) bool { return d.worker.plans.includes(p.Name) }

// bytesOn is the memory that the whole proof needs on the device.
func (j *Job) bytesOn(d *device) uint64 { return j.choosePlan(d).bytes }

// hostBytesOn is the plan's HostBytes on a device. A device that cannot free a witness while it copies it needs memory
// for the copy, and would decline the work without that memory.
func (j *Job) hostBytesOn(p *DevicePlan, d *device) uint64 {
	bytes := p.hostBytesWithThreads(d.threads)
	if p.TakesWitness && d.worker.keepsWitness {
		bytes += j.keptWitnessBytes()
	}
	return bytes
}

// keptWitnessBytes returns the extra memory of a device that cannot free a witness while it copies it. It counts the
// job's witness, and an estimate for the witness of the device's previous job, which came from the cluster's store and
// may not have been freed yet.
func (j *Job) keptWitnessBytes() uint64 {
	const storedWitnessBytesMax = 64 << 20
	return j.witnessBytes() + min(j.witnessBytes(), storedWitnessBytesMax)
}

// mayFit is like fits, but ignores memory while this leader still waits for the list of the job's plans. An earlier
// leader may have known a plan that fits, and have granted the job to this device.
func (d *device) mayFit(j *job) bool {
	return d.fits(j) || j.PlansPending && d.hasMemoryAndLevel(0, j.Level)
}

// leastBytes is a lower bound on what bytesOn returns for any CPU device.
func (j *Job) leastBytes() uint64 {
	least := uint64(math.MaxUint64)
	for i := range j.effectivePlans {
		if p := &j.effectivePlans[i]; p.Use == OnCPU {
			least = min(least, slices.Min(p.HostBytes))
		}
	}
	return least
}

// slowdown is the device's time for the whole job, divided by its time with a plan that does not trade speed for
// memory. It is 1 if no plan fits.
func (d *device) slowdown(j *job) float64 {
	if choice := j.choosePlan(d); choice.bytes <= d.memoryBytes {
		return max(choice.plan.Slowdown, 1)
	}
	return 1
}

// wholePlan returns the plan for a grant of the whole proof. That is the result of choosePlan, unless a CPU device
// already has the key of another plan that is as fast and needs no more memory. The result of bytesOn therefore
// suffices in either case.
func (j *job) wholePlan(d *device) *DevicePlan {
	choice := j.choosePlan(d)
	if d.isGPU || j.Key.Bytes == 0 || d.hasKey(j, choice.plan) {
		return choice.plan
	}
	for i := range j.effectivePlans {
		p := &j.effectivePlans[i]
		// A shared key was made by a group, so a single device has only a part of it.
		hasWholeKey := d.hasKey(j, p) && !p.SharesKey
		asFast := p.Use == OnCPU && p.Slowdown <= choice.plan.Slowdown
		if hasWholeKey && asFast && j.hostBytesOn(p, d) <= choice.bytes {
			return p
		}
	}
	return choice.plan
}

// bytesAfterUpgrade returns the memory of the plan that would fit the device if its worker supported all plans. It
// returns 0 if no plan would fit.
func (j *Job) bytesAfterUpgrade(d *device) uint64 {
	w, upgraded := *d.worker, *d
	w.plans = AllPlans
	upgraded.worker = &w
	if bytes := j.bytesOn(&upgraded); bytes <= d.memoryBytes {
		return bytes
	}
	return 0
}
