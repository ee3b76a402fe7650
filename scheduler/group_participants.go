package scheduler

import (
	"maps"
	"slices"
	"time"

	"rpp-node/scheduler/costmodel"
)

// group is the leader's record of one attempt to prove a job on several devices: who takes part, how long they are
// predicted to need, and what has gone wrong so far. All leases of the attempt share it, and the groups policy
// (group.go) owns its fields.
//
// A participant's rank is its index in participants. The members are the participants that have a live lease. For
// example, if A coordinates B and C, and B leaves and later joins again, the list is A, B (left), C, B.
//
//   - Rank 0 is the coordinator, whose fence (lease ID) identifies the attempt. The other participants are helpers.
//   - A rank is never reused, so a participant that has left stays in the list. There are at most RanksMax ranks.
//   - Each live lease of the group has a participant with its device, and that participant has not left.
type group struct {
	division     Division // how the proof is cut into shards
	open         bool     // devices may join while the proof runs
	resumed      bool     // its first members continue the work of an earlier group
	frugal       bool     // the coordinator began alone in frugal mode, which recomputes rows to save memory
	participants []participantRecord
	// predecessors are the workers of the groups whose work it continues.
	predecessors []WorkerID
	// confirmed says that the list of participants is reliable. A new leader rebuilds the list from what reconnecting
	// workers announce, and it stays unconfirmed until the coordinator has announced its own list.
	confirmed bool

	// timeFraction is the predicted time of the present members, relative to the coordinator proving alone: 0.25 means
	// four times as fast. It is 0 if that is not known, and stuckTimeFraction if the members cannot finish.
	timeFraction float64
	// keyFraction is what the first members add to timeFraction, because some of them lacked the job's proving key.
	keyFraction float64
	// predictedFraction is normally 0. When a reconnected member is adopted, timeFraction is cleared, but the
	// coordinator's predicted end still rests on the old fraction. This field keeps that fraction until
	// updatePredictedEnd has rescaled the prediction. If the coordinator itself is adopted, it is set to 1.
	predictedFraction float64

	// No device joins before mayGrowAt. backOffGrowth sets it when a helper ends without being asked to, and
	// helperDropouts counts these back-offs.
	helperDropouts int
	mayGrowAt      time.Time
	// A helper must catch up before it is useful, so one that is soon recalled (taken away for another job) costs more
	// time than it saves. wastedTime is the net loss from such helpers. To avoid further losses, a device must have been
	// free for joinerIdleMin before it joins, unless the group lacks memory. joinerIdleMin is the lower of wastedTime
	// before and after the latest recalled helper, because one recall says little about the next (recordWastedTime).
	wastedTime, joinerIdleMin time.Duration

	// If the attempt fails, these fields help to decide whether the job is to blame, and when it is tried again.
	helperWasLost      bool // a helper was lost
	connectionFailed   bool // a connection between the coordinator and a helper has failed
	helperDeviceFailed bool // a helper's device has failed, perhaps because of the job
	// vanishedHelper is the latest helper whose worker has disappeared without notice.
	vanishedHelper workerProcess
}

// participantRecord is a Participant and what the leader knows about it. It is in one of three states:
//
//	state    fields               meaning
//	present  neither is set       it has a lease
//	missing  missingSince is set  it has no lease, but its worker may still be proving, so its rank is reserved
//	left     Left is set          its rank is no longer in use
//
// A missing participant becomes present again if its worker reconnects with the work, and the leader adopts that work.
type participantRecord struct {
	Participant
	// missingSince is the time since which the participant has had no lease although its worker may still be proving.
	// It is zero otherwise.
	missingSince     time.Time
	leaseExpiredHere bool // its lease expired under this leader
	hasResults       bool // it is a lost helper that probably has results; see group.hasResults
	unreached        bool // the coordinator has reported that it cannot connect to the worker
}

// add appends a participant for a new lease, and sets the lease's rank.
func (g *group) add(l *lease, shards int) {
	l.rank = len(g.participants)
	g.participants = append(g.participants, participantRecord{Participant: Participant{Worker: l.device.worker.id, Device: l.device.id, Fence: l.fence, Shards: shards}})
}

// addFormerParticipants records the workers of others as participants that have left, so that the group remembers which
// workers have seen the witness. It skips workers that are already listed, and stops at RanksMax.
func (g *group) addFormerParticipants(others []participantRecord) {
	for _, other := range others {
		if !g.hasWorker(other.Worker) && len(g.participants) < RanksMax {
			g.participants = append(g.participants, participantRecord{Participant: Participant{Worker: other.Worker, Device: other.Device, Left: true}})
		}
	}
}

// copyParticipants returns a copy of the participants for a message.
func (g *group) copyParticipants() []Participant {
	participants := make([]Participant, len(g.participants))
	for i := range g.participants {
		participants[i] = g.participants[i].Participant
	}
	return participants
}

// helpers lists the devices that have ever been helpers of the group, each once.
func (g *group) helpers() (devices []DeviceID) {
	for _, at := range g.participants[1:] {
		if !slices.Contains(devices, at.Device) {
			devices = append(devices, at.Device)
		}
	}
	return devices
}

// hasWorker reports whether the worker has ever taken part, and so may have seen the witness.
func (g *group) hasWorker(w WorkerID) bool {
	return slices.ContainsFunc(g.participants, func(at participantRecord) bool { return at.Worker == w })
}

// hasResults estimates whether the device could take over as the coordinator without starting the proof again. It can if
// it was a helper in its latest rank, and had finished a step and had time to catch up before its lease was lost.
func (g *group) hasResults(d *device) bool {
	for _, at := range slices.Backward(g.participants) {
		if at.Device == d.id {
			return at.hasResults
		}
	}
	return false
}

// workers returns the set of workers that have ever taken part.
func (g *group) workers() map[WorkerID]bool {
	seen := map[WorkerID]bool{}
	for _, at := range g.participants {
		seen[at.Worker] = true
	}
	return seen
}

// contributors lists the workers whose results the group may have used, including those of the groups that it continues.
func (g *group) contributors() []WorkerID {
	seen := g.workers()
	for _, w := range g.predecessors {
		seen[w] = true
	}
	return slices.Sorted(maps.Keys(seen))
}

// coordinator returns the live lease of the coordinator of g, or nil. j.leases does not include the leases of helpers.
func (j *job) coordinator(g *group) *lease {
	if at := slices.IndexFunc(j.leases, func(l *lease) bool { return l.group == g }); at >= 0 && g != nil {
		return j.leases[at]
	}
	return nil
}

// groupLeases returns the coordinator's lease l, followed by the live leases of its helpers.
func (l *lease) groupLeases() []*lease {
	members := []*lease{l}
	for _, h := range l.job.groupState.helpers {
		if !h.isCancelled() && h.group == l.group {
			members = append(members, h)
		}
	}
	return members
}

// isOverCapacity reports whether the members of the coordinator's group together lack the memory for all blocks of the
// job. A block is a part of the extended rows that a participant computes and stores as a whole.
func (l *lease) isOverCapacity() bool { return l.spareBlocks() < 0 }

// spareBlocks returns how many more blocks the members of the coordinator's group could hold than the job has. The
// result is negative if they lack memory.
func (l *lease) spareBlocks() int {
	spare := -l.job.SplitProfile.Blocks
	for _, m := range l.groupLeases() {
		spare += m.maxBlocks()
	}
	return spare
}

func devicesOf(leases []*lease) []*device {
	devices := make([]*device, len(leases))
	for i, l := range leases {
		devices[i] = l.device
	}
	return devices
}

// participantBytes predicts the peak memory of a device that owns the given number of the job's shards. If shards is 0,
// it assumes as many blocks as the device can hold.
func participantBytes(j *job, d *device, leaseRole role, shards int) uint64 {
	plan := j.planOf(d, leaseRole)
	if plan.Use == costmodel.AsFrugalCoordinator { // It holds the rows of one block.
		return min(j.memberSplitProfile(plan, d).BaseBytes, d.memoryBytes)
	}
	// For a GPU that has reported its memory, the plan (the way to prove the job) that fits it gives the answer.
	if onGPU, ok := j.choosePlanByFootprint(d); ok {
		return onGPU.bytes
	}
	// Convert the shards to blocks, rounding up. With 16 shards in 4 blocks, 5 shards count as 2 blocks.
	blocks := j.SplitProfile.Blocks
	if all := 1 << leaseRole.group.division.LogShards; shards > 0 {
		blocks = (shards*blocks + all - 1) / all
	}
	blocks = max(min(blocks, d.maxBlocks(j)), 1)
	bytes := min(j.memberSplitProfile(plan, d).Bytes(blocks, 1 /* threads */), j.allBlocksBytes(plan, d))
	// A GPU extends whole matrices.
	if d.usesGPU() {
		return max(bytes, j.bytesOn(d))
	}
	return bytes
}

// markDeviceLeft marks all ranks of the device as having left. It ends the wait for a device that has reconnected
// without its work, and is about to get a new rank.
func (g *group) markDeviceLeft(id DeviceID) {
	for i := range g.participants {
		if at := &g.participants[i]; at.Device == id {
			at.Left = true
			at.missingSince = time.Time{}
		}
	}
}
