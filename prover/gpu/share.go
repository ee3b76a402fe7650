package gpu

import "rpp-node/prover/system"

// TurnTimeoutMillis is the longest that a Device should wait for its turn. Turns only improve the throughput, so a process
// that hangs or has a very large proof must not hold up the others.
const TurnTimeoutMillis = 100

// turnLevels is how many levels a job's tallest tree must have below the crown if the job is to take turns. The first
// steps of a smaller job are mostly the host's work.
const turnLevels = 4

// Share says that so many open Devices, in any processes, use the GPU. Between jobs, this one then keeps at
// most its SlotShare. A single job may take more than that, if the memory is free.
//
// The Devices take turns at beginning a proof. The first steps are the longest, so the proofs would otherwise catch up
// with each other there, and then leave the GPU idle together. A Device calls takeTurn before the first step. It
// calls the function that takeTurn returns when it has queued the second step.
func (d *Device) Share(slots int, takeTurn func() (give func())) {
	d.slots, d.takeTurn = max(slots, 1), takeTurn
}

// beginTurn takes the turn for a job whose first step has so many shards. A job goes without the turn if it would keep the
// GPU idle meanwhile: if it is small, waits for other devices, or has the host derive masks.
func (r *run) beginTurn(shards int) {
	j := r.job
	worthwhile := j.LogMax() >= j.CrownLog()+turnLevels && shards == j.Shards() && !j.Sys.Hides()
	if worthwhile && r.takeTurn != nil && r.commitments[system.Main] == nil && r.giveTurn == nil {
		r.giveTurn = r.takeTurn()
	}
}

// endTurn lets the next Device of the GPU begin its proof.
func (r *run) endTurn() {
	if r.giveTurn != nil {
		r.giveTurn()
		r.giveTurn = nil
	}
}
