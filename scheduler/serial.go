package scheduler

import "rpp-node/scheduler/costmodel"

// defaultSplitCells is the default of Config.SplitCells. Serial work cancels the gain of splitting a smaller job.
const defaultSplitCells = 1 << 23

// SerialOn returns the job's serial overhead on a participant with the given number of threads.
func (j *Job) SerialOn(threads int) costmodel.Serial {
	// As in the SplitProfile, the fractions refer to the proof without the work on its proving key.
	proofCells := j.Cells - min(j.keyCells(), j.Cells)
	blockedThreads := min(max(threads, 1), costmodel.ThreadsMax)
	if j.Cells >= defaultSplitCells {
		return j.SplitProfile.Serial(proofCells, blockedThreads)
	}
	// So small a job is split only if an operator has lowered Config.SplitCells, and has thus accepted some overhead.
	// Leave out the messages and one thread, so that a device with a single thread has no overhead at all.
	serial := j.SplitProfile.Serial(proofCells, blockedThreads-1)
	serial.PerMember = 0
	return serial
}

// witnessBytes is the size of the witness that a device receives, if that is large enough to matter.
func (j *Job) witnessBytes() uint64 { return j.AttachedBytes + j.InputBytes }
