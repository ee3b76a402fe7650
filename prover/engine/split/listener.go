//width:any

package split

import "io"

// The directive above says that this file also serves the 64-bit field, and is not copied to prover/goldilocks.

// Listener lets a running proof take on devices that become available after it has begun. The coordinator, which leads
// the proof, does not find such helpers itself: the application connects to them, and sends them on Joins. The
// coordinator then moves shards (ranges of rows) to them, as join.go describes. A group with a Listener is called open.
//
// The callbacks, each of which may be nil, report in the other direction. A worker uses OnResult and OnWait for its
// heartbeats, and OnJournal for the job's live timeline. A step is one operation of the prover, done for every shard.
type Listener struct {
	// Joins delivers the new helpers. The coordinator reads it while a step runs.
	Joins <-chan Joiner
	// OnResult is called for each successful answer to the running step, and so shows that the proof advances. OnClose
	// is called when no further helper will be admitted, so that a sender on Joins can stop waiting.
	OnResult, OnClose func()
	// OnWait is called with a helper's rank whenever, during a step, the coordinator has nothing to do but wait for
	// that helper's results. It is called with 0 when the coordinator is not waiting for a helper.
	OnWait func(rank int)
	// OnJournal is called during a step whenever one of its arguments may have changed. journal lists the coordinator's
	// results so far, and only grows. underWay has an entry without an end time for each shard that is being computed.
	// The callback may keep both slices.
	OnJournal func(journal, underWay []Entry)
}

// Joiner is a helper that joins a running proof. It has the witness.
type Joiner struct {
	Rank   int // its index in the group, which no other participant has ever had
	Stream io.ReadWriteCloser
	// Shares has the number of shards that each participant should own from now on, by rank. For example, if
	// rank 1 joins a coordinator (rank 0) that owns all eight shards, {4, 4} moves half of them to the joiner.
	Shares []int
}
