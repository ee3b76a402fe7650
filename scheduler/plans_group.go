package scheduler

// Each member of a group has its own plan. Members can have different keys, and a group's workers all run one build.

// sharingCellsPerThread is the serial work of the steps with which a group shares the making of a key.
const sharingCellsPerThread = 5e4

// memberSplitProfile is the job's shape with the memory that a member with that plan needs on the device.
func (j *Job) memberSplitProfile(p *DevicePlan, d *device) SplitProfile {
	h := p.MemberSplitProfile(j.SplitProfile, d.threads)
	if !d.worker.keepsWitness || j.witnessBytes() == 0 {
		return h
	}
	h.BaseBytes += j.keptWitnessBytes()
	if !d.worker.link.supportsJoins {
		// An older release also reserves more for the constants of transforms, for the quotient and for the Merkle trees.
		const mostConstantsBytes = 80 << 20
		h.BaseBytes += min(5*h.WireBytes*uint64(h.Blocks), mostConstantsBytes) + 4*h.WireBytes
		h.BlockBytes += h.BlockBytes / 4
	}
	return h
}

// MemberSplitProfile returns a job's shape with the memory of a plan for AsMember. Its BaseBytes include so many threads.
func (p *DevicePlan) MemberSplitProfile(h SplitProfile, threads int) SplitProfile {
	h.BaseBytes, h.BlockBytes, h.ThreadBytes = p.hostBytesWithThreads(max(threads, 1)), p.BlockBytes, 0
	return h
}

// allBlocksBytes is the memory of a member with all blocks. GPUs and older releases leave room for an overload even then.
func (j *Job) allBlocksBytes(p *DevicePlan, d *device) uint64 {
	h := j.memberSplitProfile(p, d)
	if !d.worker.link.supportsJoins || d.isGPU {
		return h.Bytes(h.Blocks, 1)
	}
	return h.BaseBytes + p.AllBlocksBytes
}

// maxBlocksWith is the number of the job's blocks that fit the device's memory under a plan.
func (j *Job) maxBlocksWith(p *DevicePlan, d *device) int {
	if j.allBlocksBytes(p, d) <= d.memoryBytes {
		return j.SplitProfile.Blocks
	}
	hostBytes := d.memoryBytes
	if d.isGPU {
		hostBytes = j.choosePlan(d).hostBytes
	}
	return j.memberSplitProfile(p, d).MaxBlocks(hostBytes, 1)
}

// canUseAsMember reports whether the device can follow a plan as a member. A GPU keeps the key with which it fits the job.
func (j *Job) canUseAsMember(p *DevicePlan, d *device) bool {
	if p.Use != AsMember || !d.knowsPlan(p) {
		return false
	}
	if !d.isGPU || p.Name.Key == 0 {
		return true
	}
	if whole := j.choosePlan(d).plan; whole.Use == OnGPU {
		return p.Name.Key == whole.Name.Key
	}
	return p.Name.Implied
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

// memberPlan is the plan that the grant of a member names. It always has the room of maxBlocksOn, on which the group relies.
// Among such plans, a key that the device has is best. Otherwise a member with partners shares the making of the key.
func (j *job) memberPlan(d *device, alone bool) *DevicePlan {
	preference := func(p *DevicePlan) int {
		sharingPays := p.SharesKey && float64(p.KeyCells) > sharingCellsPerThread*float64(min(d.threads, threadsMax))
		switch {
		case d.hasKey(j, p) && !(alone && p.SharesKey): // A device that works alone has only a part of a shared key.
			return 2
		case sharingPays && !alone:
			return 1
		}
		return 0
	}
	var best *DevicePlan
	maxBlocks := j.maxBlocksOn(d)
	for i := range j.effectivePlans {
		p := &j.effectivePlans[i]
		eligible := j.canUseAsMember(p, d) && j.maxBlocksWith(p, d) == maxBlocks
		if eligible && (best == nil || preference(p) > preference(best)) {
			best = p
		}
	}
	if best == nil {
		return j.effectivePlans.first(AsMember)
	}
	return best
}

// leastMemberBytes is the least memory in which the device holds so many blocks.
func (j *Job) leastMemberBytes(d *device, blocks int) uint64 {
	least := j.memberSplitProfile(j.effectivePlans.first(AsMember), d).Bytes(blocks, 1)
	for i := range j.effectivePlans {
		if p := &j.effectivePlans[i]; j.canUseAsMember(p, d) {
			least = min(least, j.memberSplitProfile(p, d).Bytes(blocks, 1))
		}
	}
	return least
}

// frugalPlan returns the first plan with which the device can coordinate the job in frugal mode, and its memory. If none
// fits, it returns the plan that needs least. The plan is nil if the job has none.
func (j *Job) frugalPlan(d *device) (plan *DevicePlan, bytes uint64) {
	for i := range j.effectivePlans {
		p := &j.effectivePlans[i]
		if p.Use != AsFrugalCoordinator || !d.knowsPlan(p) {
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

// leastBytesWithKey is the least memory of a whole proof with one kind of key, or 0 if the list has no such plan.
func (j *Job) leastBytesWithKey(key uint32, d *device) (least uint64) {
	for i := range j.effectivePlans {
		if p := &j.effectivePlans[i]; p.Use == OnCPU && p.Name.Key == key {
			least = j.hostBytesOn(p, d) // A later plan needs less.
		}
	}
	return least
}

// canCoordinateFrugally reports whether other devices can join a frugal proof of the job on this device.
func (d *device) canCoordinateFrugally(j *job) bool {
	plan, bytes := j.frugalPlan(d)
	fits := plan != nil && bytes <= d.memoryBytes
	return d.worker.link.supportsFrugalJoins && !d.isGPU && fits
}

// planOf returns the plan for a new lease in a role.
func (j *job) planOf(d *device, leaseRole role) *DevicePlan {
	if leaseRole.group == nil {
		return j.wholePlan(d)
	}
	if plan, _ := j.frugalPlan(d); plan != nil && leaseRole.isFrugal() {
		return plan
	}
	return j.memberPlan(d, leaseRole.roleKind == asWhole)
}

// isFrugal reports whether the lease is that of a frugal coordinator. Helpers and successors are never frugal.
func (r *role) isFrugal() bool { return r.group != nil && r.group.frugal && r.roleKind != asHelper }

// maxBlocks is the number of blocks that a member of a group can own without an overload.
func (l *lease) maxBlocks() int {
	if l.isFrugal() {
		return l.job.SplitProfile.Blocks
	}
	return l.device.maxBlocks(l.job)
}
