package scheduler

// A member of a group does some work on one thread, which a whole proof does not have. A job's Shape is for a device with
// one thread. On a larger device, that work also keeps all further threads waiting.

// The serial work in cells, from measurements of the benchmark shapes on a core that needs 130 ns for a cell.
const (
	serialCells              = 3e5
	serialCellsPerShard      = 4e4
	serialCellsPerWireByte   = 1.0 / 130
	serialCellsPerMaskedByte = 0.5 / 130
)

// Serial is the time that a member loses to serial work, as a fraction of its own time for the whole proof.
type Serial struct{ Fixed, PerShard float64 }

func (s Serial) with(shards int) float64 { return s.Fixed + float64(s.PerShard*float64(shards)) }

// SerialOn returns the serial work of a member with so many threads.
func (j *Job) SerialOn(threads int) Serial {
	cells := serialCells + float64(serialCellsPerWireByte*float64(j.Shape.WireBytes))
	if j.Hides {
		cells += float64(serialCellsPerMaskedByte * float64(j.witnessBytes()))
	}
	perCell := float64(min(max(threads, 1), threadsMax)-1) / float64(max(j.Cells, 1))
	return Serial{Fixed: cells * perCell, PerShard: serialCellsPerShard * perCell}
}

// witnessBytes is the size of the witness that a device receives, if that is large enough to matter.
func (j *Job) witnessBytes() uint64 { return j.AttachedBytes + j.InputBytes }
