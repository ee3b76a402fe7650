package leaderstate

import (
	"slices"

	"rpp-node/cluster/state/jobplan"
	"rpp-node/prover/engine/split"
	"rpp-node/scheduler"
)

// The coordinator of a split proof moves shards between its devices by itself. The leader learns of that from the
// coordinator's heartbeats and report, and lists it among the scheduler's decisions, where operators look for steals.

// shardMove says that a device has taken shards from other devices of its group, and how.
type shardMove struct {
	how    split.Move
	device scheduler.DeviceID
}

// noteMove records the first steal and the first hedge of each participant in the proof that p coordinates.
func (t *Term) noteMove(p *part, fence scheduler.Fence, step, moved string, rank uint32) {
	how, participants := split.Move(moved), p.group.GetSeats()
	if how != split.Stolen && how != split.Hedged || !jobplan.NumbersShards(step) {
		return
	}
	if p.group.GetSeat() != 0 || int(rank) >= len(participants) {
		return
	}
	move := shardMove{how, scheduler.DeviceID(participants[rank].Device)}
	if slices.Contains(p.moves, move) {
		return
	}
	p.moves = append(p.moves, move)
	d := scheduler.Decision{Job: scheduler.JobID(p.job), Device: move.device, Fence: fence}
	if how == split.Stolen {
		d.Kind, d.Reason = "steal-shards", "the device has stolen shards from a busier device of its group"
	} else {
		d.Kind, d.Reason = "hedge-shards", "the device has taken over shards from a late device of its group"
	}
	t.scheduler.AddDecision(d)
}
