package scheduler

import (
	"math"
	"slices"

	"rpp-node/scheduler/costmodel"
)

// The memory and the time that a job needs depend on the device, because a job can be proved in several ways, called
// plans (costmodel). This file chooses the plan for a whole proof, which one device makes alone. The plans are in order of
// preference, and a device gets the first that fits. For example, with two CPU plans:
//
//	plan    HostBytes  Slowdown  chosen for a device with
//	first   8 GiB      1         8 GiB or more
//	second  3 GiB      1.5       less than 8 GiB; below 3 GiB the job does not fit
//
// The choice tells the scheduler whether the job fits (bytesOn), how much longer it takes (slowdown), and which plan the
// grant names (wholePlan). Host memory is the machine's main memory, as opposed to a GPU's.

// planChoice is the plan with which a device would make a whole proof.
type planChoice struct {
	plan *costmodel.DevicePlan
	// bytes is the plan's memory on the scale of device.memoryBytes (see plans_gpu.go for a GPU). It exceeds
	// device.memoryBytes if no plan fits.
	bytes uint64
	// hostBytes is the main memory that the device has for the job.
	hostBytes uint64
}

// choosePlan returns the first plan that the device's worker supports and that fits the device. If no plan fits, it
// returns the supported CPU plan that needs the least memory.
func (j *Job) choosePlan(d *device) planChoice {
	// A GPU device is first compared with what each plan needs of GPU memory and of host memory (plans_gpu.go).
	if choice, fits := j.choosePlanByFootprint(d); fits {
		return choice
	}
	// Otherwise every device, even a GPU, is compared with the memory of the CPU plans.
	smallest := planChoice{bytes: math.MaxUint64, hostBytes: d.memoryBytes}
	for i := range j.effectivePlans {
		p := &j.effectivePlans[i]
		if p.Use != costmodel.OnCPU || !d.knowsPlan(j, p) {
			continue
		}
		bytes := j.hostBytesOn(p, d)
		if d.isGPU {
			bytes = j.cpuPlanBytesOnGPU(p, d)
		}
		if smallest.plan == nil || bytes < smallest.bytes {
			smallest.plan, smallest.bytes = p, bytes
		}
		if bytes <= d.memoryBytes {
			break // No earlier plan fitted, so this plan is the smallest so far.
		}
	}
	return smallest
}

// cpuPlanBytesOnGPU returns the memory that a CPU plan counts for on a GPU device. A plan needs more memory with more
// threads. A GPU device's memoryBytes is meant for comparison with Job.MemoryBytes, which suffices for any number of
// threads, so the plan counts with its largest need too. Job.MemoryBytes caps that, but never below what the plan needs
// with the device's own threads.
func (j *Job) cpuPlanBytesOnGPU(p *costmodel.DevicePlan, d *device) uint64 {
	const anyThreadCount = 0
	withDeviceThreads := p.HostBytesWithThreads(d.threads)
	withAnyThreads := min(p.HostBytesWithThreads(anyThreadCount), j.MemoryBytes)
	return max(withDeviceThreads, withAnyThreads)
}

// knowsPlan reports whether the software of the device's worker supports one of the job's plans.
func (d *device) knowsPlan(j *Job, p *costmodel.DevicePlan) bool {
	return d.worker.plans.Includes(p.Name) || p == j.effectivePlans.First(p.Use)
}

// bytesOn is the memory that the whole proof needs on the device.
func (j *Job) bytesOn(d *device) uint64 { return j.choosePlan(d).bytes }

// hostBytesOn is the main memory that a plan needs on a device. A plan with TakesWitness assumes that the device frees
// the witness while it copies it. A device that cannot do so needs more memory, and would decline the work without it.
func (j *Job) hostBytesOn(p *costmodel.DevicePlan, d *device) uint64 {
	bytes := p.HostBytesWithThreads(d.threads)
	if p.TakesWitness && d.worker.keepsWitness {
		bytes += j.keptWitnessBytes()
	}
	return bytes
}

// keptWitnessBytes returns that extra memory. It counts the job's witness, and an estimate for the witness of the
// device's previous job, which came from the cluster's store and may not have been freed yet.
func (j *Job) keptWitnessBytes() uint64 {
	const storedWitnessBytesMax = 64 << 20
	return j.witnessBytes() + min(j.witnessBytes(), storedWitnessBytesMax)
}

// mayFit is a lenient form of fits, for work that a worker already has when it connects. A new leader may not know the
// job's plans yet (PlansPending), whereas the leader that granted the job may have known a plan that fits. mayFit
// therefore ignores the job's memory until the plans are known.
func (d *device) mayFit(j *job) bool {
	const noMemory = 0
	return d.fits(j) || (j.PlansPending && d.hasMemoryAndLevel(noMemory, j.Level))
}

// leastBytes is a lower bound on what bytesOn returns for any CPU device.
func (j *Job) leastBytes() uint64 {
	least := uint64(math.MaxUint64)
	for i := range j.effectivePlans {
		if p := &j.effectivePlans[i]; p.Use == costmodel.OnCPU {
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

// wholePlan returns the plan for a grant of the whole proof. It starts from choosePlan, but saves a CPU device from
// making a new key if the device has the key of an equally good plan. The result never needs more than bytesOn.
func (j *job) wholePlan(d *device) *costmodel.DevicePlan {
	choice := j.choosePlan(d)
	needsNoKey := j.Key.Bytes == 0
	if d.isGPU || needsNoKey || d.hasKey(j, choice.plan) {
		return choice.plan
	}
	for i := range j.effectivePlans {
		p := &j.effectivePlans[i]
		// A shared key was made by a group, so a single device has only a part of it.
		hasWholeKey := d.hasKey(j, p) && !p.SharesKey
		asFast := p.Use == costmodel.OnCPU && p.Slowdown <= choice.plan.Slowdown
		if hasWholeKey && asFast && j.hostBytesOn(p, d) <= choice.bytes {
			return p
		}
	}
	return choice.plan
}

// bytesAfterUpgrade returns the memory of the plan that would fit the device if its worker supported all plans, or 0 if
// no plan would fit. need_reason.go uses it to explain that an upgrade of the worker would help.
func (j *Job) bytesAfterUpgrade(d *device) uint64 {
	upgradedWorker, upgraded := *d.worker, *d // Copies, so that the real device does not change.
	upgradedWorker.plans = costmodel.AllPlans
	upgraded.worker = &upgradedWorker
	if bytes := j.bytesOn(&upgraded); bytes <= d.memoryBytes {
		return bytes
	}
	return 0
}
