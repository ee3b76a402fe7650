package scheduler

// This file models the serial overhead of splitting a proof among a group of devices. A participant does some work on
// one thread that a whole proof does not have, or waits while the coordinator does such work between the steps. A job's
// SplitProfile omits that work.
//
// Serial work keeps all threads of a device waiting, so it weighs more on a larger device. For example, serialCells
// alone adds 1.25 % to a proof of 24 million cells on one thread, but 10 % on eight threads.
//
// The float64 conversions around products prevent fused multiply-adds, whose rounding would vary with the platform.

// The amounts of serial work in trace cells, the unit of Job.Cells. They were measured with the benchmark circuits, on a
// core that needs 130 ns for a cell. A shard is a range of the proof's rows, and a wire byte is a byte of the quotient,
// which thus costs 1 ns.
const (
	serialCells            = 3e5
	serialCellsPerShard    = 3.5e4
	serialCellsPerWireByte = 1.0 / 130
	// cellsPerMember is the coordinator's work for the messages to one participant. Its threads share that work.
	cellsPerMember = 4e4
)

// defaultSplitCells is the default of Config.SplitCells. Serial work cancels the gain of splitting a smaller job.
const defaultSplitCells = 1 << 23

// Serial is the time that a participant loses to serial work, as fractions of its own time for the whole proof: a fixed
// amount, an amount for each shard that it owns, and an amount for each participant of the group.
type Serial struct{ Fixed, PerShard, PerMember float64 }

func (s Serial) total(shards, members int) float64 {
	return s.Fixed + float64(s.PerShard*float64(shards)) + float64(s.PerMember*float64(members))
}

// SerialOn returns the job's serial overhead on a participant with the given number of threads.
func (j *Job) SerialOn(threads int) Serial {
	cells := serialCells + float64(serialCellsPerWireByte*float64(j.SplitProfile.WireBytes))
	// The work on the proving key is left out of the whole, as it is in the SplitProfile's fractions.
	whole := float64(max(j.Cells-min(j.keyCells(), j.Cells), 1))
	waiting := min(max(threads, 1), threadsMax) // the threads that the serial work holds up
	messages := cellsPerMember
	// So small a job is normally split only if the operator has lowered Config.SplitCells, and thereby accepts some
	// overhead. The job is therefore not charged for messages, or for the serial work of its first thread.
	if j.Cells < defaultSplitCells {
		waiting--
		messages = 0
	}
	perCell := float64(waiting) / whole
	return Serial{Fixed: cells * perCell, PerShard: serialCellsPerShard * perCell, PerMember: messages / whole}
}

// witnessBytes is the size of the witness that a device receives, if that is large enough to matter.
func (j *Job) witnessBytes() uint64 { return j.AttachedBytes + j.InputBytes }
