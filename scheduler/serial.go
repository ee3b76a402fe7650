package scheduler

// A member of a group does some work on one thread, which a whole proof does not have, or waits while the coordinator does it
// between the steps. A job's Shape omits that work. It keeps all threads of a device waiting, so it weighs more on a larger device.

// The serial work in cells, from measurements of the benchmark shapes on a core that needs 130 ns for a cell.
const (
	serialCells            = 3e5
	serialCellsPerShard    = 3.5e4
	serialCellsPerWireByte = 1.0 / 130
	// cellsPerMember is for the coordinator's messages to one member. Its threads share that work.
	cellsPerMember = 4e4
)

// defaultSplitCells is the default of Config.SplitCells. Serial work cancels the gain of splitting a smaller job.
const defaultSplitCells = 1 << 23

// Serial is the time that a member loses to serial work, as a fraction of its own time for the whole proof.
type Serial struct{ Fixed, PerShard, PerMember float64 }

func (s Serial) total(shards, members int) float64 {
	return s.Fixed + float64(s.PerShard*float64(shards)) + float64(s.PerMember*float64(members))
}

// SerialOn returns the serial work of a member with so many threads.
func (j *Job) SerialOn(threads int) Serial {
	cells := serialCells + float64(serialCellsPerWireByte*float64(j.SplitProfile.WireBytes))
	whole := float64(max(j.Cells-min(j.keyCells(), j.Cells), 1))
	waiting := min(max(threads, 1), threadsMax)
	messages := cellsPerMember
	if j.Cells < defaultSplitCells { // The operator has lowered the limit, and so accepts the costs that the limit stands for.
		waiting--
		messages = 0
	}
	perCell := float64(waiting) / whole
	return Serial{Fixed: cells * perCell, PerShard: serialCellsPerShard * perCell, PerMember: messages / whole}
}

// witnessBytes is the size of the witness that a device receives, if that is large enough to matter.
func (j *Job) witnessBytes() uint64 { return j.AttachedBytes + j.InputBytes }
