package scheduler

import (
	"math"
	"slices"
)

// planChoice is the plan with which a device would make a whole proof.
type planChoice struct {
	plan *DevicePlan
	// bytes is the plan's memory in the measure of device.memoryBytes. It exceeds that memory if no plan fits.
	bytes uint64
	// hostBytes is the main memory that the device has for the job.
	hostBytes uint64
}

// choosePlan returns the first plan that the device's worker knows and that fits the device. If none fits, it returns the plan
// that needs least.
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
		if d.isGPU { // A GPU offers its memory as that of a recorded job, which does for any number of threads.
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

// keptWitnessBytes counts the job's witness, and the witness of the previous stored job, which may not have been freed yet.
func (j *Job) keptWitnessBytes() uint64 {
	const storedWitnessBytesMax = 64 << 20
	return j.witnessBytes() + min(j.witnessBytes(), storedWitnessBytesMax)
}

// mayFit is fits, but believes a device for as long as the job's plans are pending. An earlier leader may have known them.
func (d *device) mayFit(j *job) bool {
	return d.fits(j) || j.PlansPending && d.hasMemoryAndLevel(0, j.Level)
}

// leastBytes is the least that bytesOn returns for any CPU device.
func (j *Job) leastBytes() uint64 {
	least := uint64(math.MaxUint64)
	for i := range j.effectivePlans {
		if p := &j.effectivePlans[i]; p.Use == OnCPU {
			least = min(least, slices.Min(p.HostBytes))
		}
	}
	return least
}

// slowdown is the device's time for the whole job, divided by its time in normal mode.
func (d *device) slowdown(j *job) float64 {
	if choice := j.choosePlan(d); choice.bytes <= d.memoryBytes {
		return max(choice.plan.Slowdown, 1)
	}
	return 1
}

// wholePlan is the plan that a grant of the whole proof names. That is the plan of choosePlan, unless a later plan is as fast
// with a key that the device has. The later plan needs less memory, so the bytes of choosePlan also do for it.
func (j *job) wholePlan(d *device) *DevicePlan {
	choice := j.choosePlan(d)
	if d.isGPU || j.Key.Bytes == 0 || d.hasKey(j, choice.plan) {
		return choice.plan
	}
	for i := range j.effectivePlans {
		p := &j.effectivePlans[i]
		// The members of a group have made a shared key, so a single device has only a part of it.
		hasWholeKey := d.hasKey(j, p) && !p.SharesKey
		asFast := p.Use == OnCPU && p.Slowdown <= choice.plan.Slowdown
		if hasWholeKey && asFast && j.hostBytesOn(p, d) <= choice.bytes {
			return p
		}
	}
	return choice.plan
}

// bytesAfterUpgrade is the memory of a plan that would fit the device if its worker knew all plans, or 0.
func (j *Job) bytesAfterUpgrade(d *device) uint64 {
	w, upgraded := *d.worker, *d
	w.plans = AllPlans
	upgraded.worker = &w
	if bytes := j.bytesOn(&upgraded); bytes <= d.memoryBytes {
		return bytes
	}
	return 0
}
