package node

import "time"

const (
	// upkeepPause is the time between two rounds of the loop.
	upkeepPause = 500 * time.Millisecond
	// expirePause is the time between two rounds that delete expired entries from the replicated
	// state.
	expirePause = 5 * time.Second
	// dataGoneGrace is how long a voter without its data directory waits to learn whether the other voters have lost theirs too.
	dataGoneGrace = 10 * time.Second
	// anchorPause is the time between two anchors of the audit logs.
	anchorPause = time.Minute
)

// circuitSlots returns how many users' circuits a voter decodes at a time, and how many of their proofs it verifies. A
// container may see all cores of a large machine, so its memory limits that number too. memoryBytes is 0 if it is unknown.
func circuitSlots(cores int, memoryBytes int64) int {
	const otherBytes, bytesPerSlot = 1 << 30, 640 << 20
	slots := cores / 2
	if memoryBytes > 0 {
		slots = min(slots, int((memoryBytes-otherBytes)/bytesPerSlot))
	}
	return max(1, slots)
}
