package steps

import "rpp-node/prover/system"

// The processes that share a GPU take turns at beginning a proof. The first steps are the longest, so the proofs would
// otherwise catch up with each other there, and then leave the GPU idle together. A job takes the turn before its first
// step, and gives it back when it has queued the second step.

// turnLevels is how many levels a job's tallest tree must have below the crown if the job is to take turns. The first
// steps of a smaller job are mostly the host's work.
const turnLevels = 4

// beginTurn takes the turn for a job whose first step has so many shards. A job goes without the turn if it would keep the
// GPU idle meanwhile: if it is small, waits for other devices, or has the host derive masks.
func (r *run[T]) beginTurn(shards int) {
	j := r.job
	worthwhile := j.LogMax() >= j.CrownLog()+turnLevels && shards == j.Shards() && !j.Sys.Hides()
	if worthwhile && r.commitments[system.Main] == nil && r.giveTurn == nil {
		r.giveTurn = r.TakeTurn()
	}
}

// endTurn lets the next process on the GPU begin its proof.
func (r *run[T]) endTurn() {
	if r.giveTurn != nil {
		r.giveTurn()
		r.giveTurn = nil
	}
}
