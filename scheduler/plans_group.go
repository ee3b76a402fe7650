package scheduler

import "rpp-node/scheduler/costmodel"

// When a group of devices shares one proof, each participant (or member) may keep only some of the proof's extended rows
// in memory. The rows are divided into blocks for that purpose. This file answers two questions about a participant:
//
//   - While the scheduler forms a group: how many blocks fit this device (maxBlocksOn)?
//   - When it grants a lease: which plan should the device follow (planOf)?
//
// A plan is one way to prove the job, with its own kind of proving key and its own memory needs (costmodel). It needs a
// base amount of memory, and a further amount for each block. That amount includes headroom for blocks that the device
// may inherit from lost participants. A device with all blocks can inherit none, so it normally needs no headroom.
//
// For example, take 4 blocks, a base of 2 GB, and blocks of 1.5 GB each, or of 5 GB together without the headroom. A CPU
// device with 5 GB holds 2 blocks. A device with 7 GB holds all 4, for which it would need 8 GB with the headroom.
//
// A device that lacks the memory for all blocks may still begin the proof alone, as a frugal coordinator. It then
// recomputes rows instead of storing them, and helpers may join it later.

// A group can divide the making of a proving key among its participants, but that adds serial steps.
// sharingCellsPerThread estimates their cost for each thread of the device, in cells (table elements, the scheduler's
// measure of work). For example, sharing pays on 8 threads if the key costs more than 400,000 cells.
const sharingCellsPerThread = 5e4

// memberSplitProfile returns the job's SplitProfile with the base memory and the memory per block that the device needs
// under the plan. The base includes the witness if the device's worker cannot free it.
//
// The base already covers the device's threads, so the result's Bytes and MaxBlocks ignore their thread count.
func (j *Job) memberSplitProfile(p *costmodel.DevicePlan, d *device) costmodel.SplitProfile {
	profile := p.MemberSplitProfile(j.SplitProfile, d.threads)
	if !d.worker.keepsWitness || j.witnessBytes() == 0 {
		return profile
	}
	profile.BaseBytes += j.keptWitnessBytes()
	return profile
}

// allBlocksBytes returns the memory of a participant that holds all blocks. It omits the headroom for inherited blocks,
// unless the device is a GPU, which always reserves that.
func (j *Job) allBlocksBytes(p *costmodel.DevicePlan, d *device) uint64 {
	profile := j.memberSplitProfile(p, d)
	if d.isGPU {
		return profile.Bytes(profile.Blocks, 1 /* threads */)
	}
	return profile.BaseBytes + p.AllBlocksBytes
}

// maxBlocksWith is the number of the job's blocks that fit the device's memory under a plan.
func (j *Job) maxBlocksWith(p *costmodel.DevicePlan, d *device) int {
	if j.allBlocksBytes(p, d) <= d.memoryBytes {
		return j.SplitProfile.Blocks
	}
	hostBytes := d.memoryBytes
	if d.isGPU {
		hostBytes = j.choosePlan(d).hostBytes
	}
	return j.memberSplitProfile(p, d).MaxBlocks(hostBytes, 1 /* threads */)
}

// canUseAsMember reports whether the device can follow the plan in a group. A GPU must keep the kind of key with which
// the whole job fits it.
func (j *Job) canUseAsMember(p *costmodel.DevicePlan, d *device) bool {
	if p.Use != costmodel.AsMember || !d.knowsPlan(j, p) {
		return false
	}
	if !d.isGPU || p.Name.Key == 0 { // A Key of 0 leaves the choice to the device.
		return true
	}
	if whole := j.choosePlan(d).plan; whole.Use == costmodel.OnGPU {
		return p.Name.Key == whole.Name.Key
	}
	// The whole job has no GPU plan on this device, so allow only the default key.
	return p.Name.Key == j.effectivePlans.First(costmodel.AsMember).Name.Key
}

// maxBlocksOn is the most blocks of the job that fit the device's memory under any plan.
func (j *Job) maxBlocksOn(d *device) (most int) {
	for i := range j.effectivePlans {
		if p := &j.effectivePlans[i]; j.canUseAsMember(p, d) {
			most = max(most, j.maxBlocksWith(p, d))
		}
	}
	return most
}

// memberPlan returns the plan for a participant's grant. alone says that the device begins without helpers.
//
// The scheduler has formed the group on the assumption that the device holds maxBlocksOn blocks, so only plans that fit
// so many qualify. Among those, it prefers, in this order:
//
//  1. a plan whose key the device already has;
//  2. a plan in which the group shares the making of the key, if that pays and the device is not alone;
//  3. the earliest plan in the list.
func (j *job) memberPlan(d *device, alone bool) *costmodel.DevicePlan {
	preference := func(p *costmodel.DevicePlan) int { // A higher value is better.
		sharingPays := p.SharesKey && float64(p.KeyCells) > sharingCellsPerThread*float64(min(d.threads, costmodel.ThreadsMax))
		canReuseKey := d.hasKey(j, p)
		if alone && p.SharesKey { // The device has only a part of a shared key, which is not enough without helpers.
			canReuseKey = false
		}
		switch {
		case canReuseKey:
			return 2
		case sharingPays && !alone:
			return 1
		}
		return 0
	}
	var best *costmodel.DevicePlan
	maxBlocks := j.maxBlocksOn(d)
	for i := range j.effectivePlans {
		p := &j.effectivePlans[i]
		eligible := j.canUseAsMember(p, d) && j.maxBlocksWith(p, d) == maxBlocks
		if eligible && (best == nil || preference(p) > preference(best)) {
			best = p
		}
	}
	if best == nil {
		return j.effectivePlans.First(costmodel.AsMember)
	}
	return best
}

// leastMemberBytes returns the least memory in which the device could hold the given number of blocks.
func (j *Job) leastMemberBytes(d *device, blocks int) uint64 {
	least := j.memberSplitProfile(j.effectivePlans.First(costmodel.AsMember), d).Bytes(blocks, 1 /* threads */)
	for i := range j.effectivePlans {
		if p := &j.effectivePlans[i]; j.canUseAsMember(p, d) {
			least = min(least, j.memberSplitProfile(p, d).Bytes(blocks, 1 /* threads */))
		}
	}
	return least
}

// frugalPlan returns the first plan with which the device can coordinate the job in frugal mode, and the memory of that
// plan. If no such plan fits, it returns the plan that needs the least memory. It returns nil if the job has no frugal
// plan that the worker supports.
func (j *Job) frugalPlan(d *device) (plan *costmodel.DevicePlan, bytes uint64) {
	for i := range j.effectivePlans {
		p := &j.effectivePlans[i]
		if p.Use != costmodel.AsFrugalCoordinator || !d.knowsPlan(j, p) {
			continue
		}
		// The device begins in frugal mode only if it could also finish without a group.
		need := max(j.memberSplitProfile(p, d).BaseBytes, j.leastBytesWithKey(p.Name.Key, d))
		if plan == nil || need < bytes {
			plan, bytes = p, need
		}
		if need <= d.memoryBytes {
			break
		}
	}
	return plan, bytes
}

// leastBytesWithKey is the least memory of a whole proof on a CPU with one kind of key, or 0 if there is no such plan.
func (j *Job) leastBytesWithKey(key uint32, d *device) (least uint64) {
	for i := range j.effectivePlans {
		if p := &j.effectivePlans[i]; p.Use == costmodel.OnCPU && p.Name.Key == key {
			least = j.hostBytesOn(p, d) // A later plan needs less.
		}
	}
	return least
}

// canCoordinateFrugally reports whether other devices can join a frugal proof of the job on this device.
func (d *device) canCoordinateFrugally(j *job) bool {
	plan, bytes := j.frugalPlan(d)
	fits := plan != nil && bytes <= d.memoryBytes
	return !d.isGPU && fits
}

// planOf returns the plan that a new lease tells the device to follow. The role says whether the device proves the job
// without a group, as a frugal coordinator, or as an ordinary participant.
func (j *job) planOf(d *device, leaseRole role) *costmodel.DevicePlan {
	if leaseRole.group == nil {
		return j.wholePlan(d)
	}
	if plan, _ := j.frugalPlan(d); plan != nil && leaseRole.isFrugal() {
		return plan
	}
	alone := leaseRole.roleKind == asWhole // It is so far the only participant of a group that others may join.
	return j.memberPlan(d, alone)
}

// isFrugal reports whether the role is that of a frugal coordinator. Helpers, and coordinators that have taken over
// from another, are never frugal.
func (r *role) isFrugal() bool { return r.group != nil && r.group.frugal && r.roleKind != asHelper }

// maxBlocks returns the number of blocks that a participant can own without exceeding its memory. A frugal coordinator
// can own all blocks.
func (l *lease) maxBlocks() int {
	if l.isFrugal() {
		return l.job.SplitProfile.Blocks
	}
	return l.device.maxBlocks(l.job)
}
