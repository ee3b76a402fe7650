package scheduler

import "slices"

// ThreadSavings says how much less than Job.MemoryBytes a whole proof needs on a CPU device with 1, 2, … threads. The
// last entry is also for more threads.
type ThreadSavings [threadsMax]uint64

// SavingsKnown supplies the savings of jobs that were accepted with SavingsPending.
type SavingsKnown struct{ Jobs []JobSavings }

// JobSavings is the savings of one job.
type JobSavings struct {
	Job             JobID
	Savings         ThreadSavings
	AllBlocksSaving uint64
	Frugal          FrugalMode
	GPU             GPUMemory
	KeyCells        uint64
}

func (SavingsKnown) event() {}

// bytesOn is the memory that the whole proof needs on the device. A GPU offers its memory as that of a job with any number
// of threads, and so saves nothing unless the job has a footprint on it.
func (j *Job) bytesOn(d *device) uint64 {
	if bytes, ok := j.footprintOn(d); ok {
		return bytes
	}
	if d.gpu {
		return j.MemoryBytes
	}
	return j.bytesOnCPU(d)
}

// bytesOnCPU is the main memory that the whole proof needs on the device's CPU.
func (j *Job) bytesOnCPU(d *device) uint64 {
	if d.threads < 1 {
		return j.MemoryBytes
	}
	return j.MemoryBytes - min(j.Savings[min(d.threads, threadsMax)-1], j.MemoryBytes) + j.keptOn(d)
}

// mayFit is fits, but believes a device for as long as the job's savings are pending. An earlier leader may have known them.
func (d *device) mayFit(j *job) bool { return d.fits(j) || j.SavingsPending && d.holds(0, j.Level) }

// leastBytes is the least that bytesOn returns for any CPU device.
func (j *Job) leastBytes() uint64 {
	return j.MemoryBytes - min(slices.Max(j.Savings[:]), j.MemoryBytes)
}

// savingsKnown lowers the memory of jobs. A queued job moves to the flow of jobs with its new memory.
func (s *Scheduler) savingsKnown(e SavingsKnown) {
	for _, known := range e.Jobs {
		j := s.jobs[known.Job]
		if j == nil || !j.SavingsPending {
			continue
		}
		queued := j.queued
		if queued {
			s.dequeue(j)
		}
		j.Savings = known.Savings
		j.AllBlocksSaving = known.AllBlocksSaving
		j.Frugal = known.Frugal
		j.GPU = known.GPU
		j.Key.Cells = known.KeyCells
		j.SavingsPending = false
		if queued {
			s.enqueue(j, j.decision)
		}
	}
}
