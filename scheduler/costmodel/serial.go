package costmodel

// Splitting a proof among a group of devices adds work that runs on only one thread, such as the coordinator's work
// between two steps, for which the other participants wait. A job's SplitProfile omits this serial work. This file
// estimates it, so that the scheduler can judge whether a split pays.
//
// Work is measured in trace cells. While one thread does serial work, the device's other threads wait, so a serial cell
// costs as much as one ordinary cell for each thread. For example, take a proof of 24 million cells, without the work on
// its key, whose quotient has 13 million bytes. On eight threads, these fractions are added to its time:
//
//	Fixed      (300,000 + 13,000,000/130) · 8 / 24,000,000 = 13.3 %
//	PerShard   35,000 · 8 / 24,000,000                     = 1.17 % for each shard that the participant owns
//	PerMember  40,000 / 24,000,000                         = 0.17 % for each participant of the group
//
// PerMember lacks the factor 8, because all threads share that work.
//
// The float64 conversions around products prevent fused multiply-adds, whose rounding would vary with the platform.

// The amounts of overhead, in trace cells. They were measured with the benchmark circuits, on a
// core that needs 130 ns for a cell.
const (
	serialCells            = 3e5       // once for each proof
	serialCellsPerShard    = 3.5e4     // for each shard (a range of the proof's rows) that the participant owns
	serialCellsPerWireByte = 1.0 / 130 // for each byte of the encoded quotient; this equals 1 ns
	// cellsPerMember is the coordinator's work for the messages to one participant.
	cellsPerMember = 4e4
)

// Serial is the time that a participant loses to serial work, as fractions of its own time for the whole proof: a fixed
// amount, an amount for each shard that it owns, and an amount for each participant of the group.
type Serial struct{ Fixed, PerShard, PerMember float64 }

// Total returns the overhead of a participant that owns that many shards, in a group with that many members.
func (s Serial) Total(shards, members int) float64 {
	return s.Fixed + float64(s.PerShard*float64(shards)) + float64(s.PerMember*float64(members))
}

// Serial returns the overhead of a proof of so many cells, without the work on its key. Serial work keeps blockedThreads
// of the participant's threads from working.
func (h SplitProfile) Serial(proofCells uint64, blockedThreads int) Serial {
	cells := float64(max(proofCells, 1))
	fixedCells := serialCells + float64(serialCellsPerWireByte*float64(h.WireBytes))
	fractionPerSerialCell := float64(blockedThreads) / cells
	return Serial{
		Fixed:     fixedCells * fractionPerSerialCell,
		PerShard:  serialCellsPerShard * fractionPerSerialCell,
		PerMember: cellsPerMember / cells,
	}
}
