package scheduler

import (
	"maps"
	"slices"
	"time"
)

// group lists the seats of one attempt of a group. All leases of that attempt share it.
//
//   - The first seat is the coordinator's, and its fence names the attempt.
//   - A seat keeps its position for ever. There are at most RanksMax seats.
//   - A lease with this roster has a seat with its device, and that seat has not left.
type group struct {
	division     Division
	open         bool // seats may be added
	resumed      bool // its first members continue the work of an earlier group
	frugal       bool // see Grant.Frugal
	participants []participantRecord
	// predecessors are the workers of the groups whose work it continues.
	predecessors []WorkerID
	// confirmed is false while the seats are known only from a helper's word.
	confirmed bool
	// timeFraction is the fraction of the coordinator's time for the whole proof that the present members are predicted to
	// need. It is 0 if that is not known.
	timeFraction float64
	// keyFraction is what its first members add to that share, because some of them lacked the job's key.
	keyFraction float64
	// predictedFraction is the share on which the coordinator's predicted end rests, if members have been adopted since that prediction.
	predictedFraction float64

	// helperDropouts counts the helpers that have ended although nobody asked them to. No seat is added before mayGrowAt.
	helperDropouts int
	mayGrowAt      time.Time
	// wastedTime is the time that recalled helpers have wasted beyond their useful time. A device may join only if it has been
	// free for joinerIdleMin. See recordWastedTime.
	wastedTime, joinerIdleMin time.Duration
	// rebalancingUntil is how long the group waits for the helpers that were recalled for it.
	rebalancingUntil   time.Time
	helperWasLost      bool // a helper was lost
	connectionFailed   bool // a connection between the coordinator and a helper has failed
	helperDeviceFailed bool // a helper's device has failed, perhaps because of the job
	// vanishedHelper is the latest helper whose worker has disappeared without notice.
	vanishedHelper workerProcess
}

// participantRecord is a Seat and what the leader knows about it.
type participantRecord struct {
	Participant
	// missingSince is since when the seat has had no lease although its worker may still be proving. It is zero otherwise.
	missingSince     time.Time
	leaseExpiredHere bool // a lease of this leader has expired in the seat
	hasResults       bool // the helper had warmed up and made a step when its lease ended
	unreached        bool // the coordinator has said that it cannot connect to the worker
}

// add gives a new lease the next position.
func (r *group) add(l *lease, shards int) {
	l.rank = len(r.participants)
	r.participants = append(r.participants, participantRecord{Participant: Participant{Worker: l.device.worker.id, Device: l.device.id, Fence: l.fence, Shards: shards}})
}

// addFormerParticipants adds seats that have left for the workers of other seats, unless those workers are already listed.
func (r *group) addFormerParticipants(others []participantRecord) {
	for _, other := range others {
		if !r.hasWorker(other.Worker) && len(r.participants) < RanksMax {
			r.participants = append(r.participants, participantRecord{Participant: Participant{Worker: other.Worker, Device: other.Device, Left: true}})
		}
	}
}

// copyParticipants returns a copy of the seats for a message.
func (r *group) copyParticipants() []Participant {
	participants := make([]Participant, len(r.participants))
	for i := range r.participants {
		participants[i] = r.participants[i].Participant
	}
	return participants
}

// helpers lists the devices that have ever had a helper's seat.
func (r *group) helpers() (devices []DeviceID) {
	for _, at := range r.participants[1:] {
		if !slices.Contains(devices, at.Device) {
			devices = append(devices, at.Device)
		}
	}
	return devices
}

// hasWorker reports whether the worker has had a seat, and so the witness.
func (r *group) hasWorker(w WorkerID) bool {
	return slices.ContainsFunc(r.participants, func(at participantRecord) bool { return at.Worker == w })
}

// hasResults reports whether the device has worked for the proof in its latest seat.
func (r *group) hasResults(d *device) bool {
	for _, at := range slices.Backward(r.participants) {
		if at.Device == d.id {
			return at.hasResults
		}
	}
	return false
}

// workers returns the workers that have had a seat.
func (r *group) workers() map[WorkerID]bool {
	seen := map[WorkerID]bool{}
	for _, at := range r.participants {
		seen[at.Worker] = true
	}
	return seen
}

// contributors lists the workers whose results the group may have used, including those of the groups that it continues.
func (r *group) contributors() []WorkerID {
	seen := r.workers()
	for _, w := range r.predecessors {
		seen[w] = true
	}
	return slices.Sorted(maps.Keys(seen))
}

// coordinator returns the job's live lease with the roster's first seat, or nil.
func (j *job) coordinator(r *group) *lease {
	if at := slices.IndexFunc(j.leases, func(l *lease) bool { return l.group == r }); at >= 0 && r != nil {
		return j.leases[at]
	}
	return nil
}

// groupLeases returns the live leases of a coordinator's group, beginning with its own.
func (l *lease) groupLeases() []*lease {
	members := []*lease{l}
	for _, h := range l.job.groupState.helpers {
		if !h.isCancelled() && h.group == l.group {
			members = append(members, h)
		}
	}
	return members
}

// isOverCapacity reports whether a coordinator's group has more blocks than fit its members.
func (l *lease) isOverCapacity() bool { return l.spareBlocks() < 0 }

// spareBlocks is the number of blocks for which a coordinator's group has room beyond its own.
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

// participantBytes predicts the memory of a device that owns so many shards of the job.
func participantBytes(j *job, d *device, leaseRole role, shards int) uint64 {
	plan := j.planOf(d, leaseRole)
	if plan.Use == AsFrugalCoordinator { // It holds the rows of one block.
		return min(j.memberSplitProfile(plan, d).BaseBytes, d.memoryBytes)
	}
	if onGPU, ok := j.choosePlanByFootprint(d); ok {
		return onGPU.bytes
	}
	blocks := j.SplitProfile.Blocks
	if all := 1 << leaseRole.group.division.LogShards; shards > 0 {
		blocks = (shards*blocks + all - 1) / all
	}
	blocks = max(min(blocks, d.maxBlocks(j)), 1)
	bytes := min(j.memberSplitProfile(plan, d).Bytes(blocks, 1), j.allBlocksBytes(plan, d))
	if d.usesGPU() { // A GPU extends whole matrices.
		return max(bytes, j.bytesOn(d))
	}
	return bytes
}

// markDeviceLeft ends the wait for a device that has come back without its part, and is about to get a new seat.
func (r *group) markDeviceLeft(id DeviceID) {
	for i := range r.participants {
		if at := &r.participants[i]; at.Device == id {
			at.Left = true
			at.missingSince = time.Time{}
		}
	}
}
