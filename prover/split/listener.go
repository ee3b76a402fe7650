//width:any

package split

import "io"

// Listener admits helpers to a proof that is running. A group with a listener is open.
type Listener struct {
	Joins <-chan Joiner
	// OnResult is called for each answer that the coordinator accepts, and Close when no further joiner will be admitted.
	// Both may be nil.
	OnResult, OnClose func()
	// OnWait, if set, gets the position of a helper whenever the coordinator has nothing to do but to wait for that helper's
	// results. It gets 0 when the wait has ended.
	OnWait func(rank int)
	// OnJournal, if set, gets the journal, and an entry without an end for each shard that is being computed. It is called
	// whenever either may have changed, and may keep both. The journal only grows.
	OnJournal func(journal, underWay []Entry)
}

// Joiner is a helper that joins a running proof. It has the witness.
type Joiner struct {
	Rank   int // in the group; no other participant has ever had it
	Stream io.ReadWriteCloser
	// Shares has the number of shards that each participant should own from now on, by position.
	Shares []int
}
