//width:any

package split

import "io"

// The directive at the top says that this file does not depend on the width of a field element, so it is not copied
// for the 64-bit field (see prover/goldilocks).

// Listener admits helpers to a running proof, and reports the coordinator's progress through callbacks. A group with a
// listener is called open.
type Listener struct {
	// Joins delivers the new helpers. The coordinator reads it while a step runs.
	Joins <-chan Joiner
	// OnResult is called for each successful answer to the running step, and OnClose when no further joiner will be
	// admitted. Both may be nil.
	OnResult, OnClose func()
	// OnWait, if set, is called with a helper's rank whenever, during a step, the coordinator has nothing to do but
	// wait for that helper's results. It is called with 0 when the coordinator is not waiting for a helper.
	OnWait func(rank int)
	// OnJournal, if set, is called with the coordinator's journal of results, and with an entry without an end time for
	// each shard that is being computed. It is called during a step whenever either may have changed, and may keep both
	// slices. The journal only grows.
	OnJournal func(journal, underWay []Entry)
}

// Joiner is a helper that joins a running proof. It has the witness.
type Joiner struct {
	Rank   int // its index in the group, which no other participant has ever had
	Stream io.ReadWriteCloser
	// Shares has the number of shards that each participant should own from now on, by rank.
	Shares []int
}
