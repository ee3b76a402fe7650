package scheduler

import (
	"cmp"
	"slices"
)

// A job that the cluster can never prove should not simply wait: its user needs to know what to change. This file
// decides whether the present workers could prove a job if they were idle, and if not, why. Admission asks before it
// accepts a job, and stranded.go asks about queued jobs. need_reason.go words the answer.
//
// A job that fits no single device needs a group of devices, which share its low-degree extension. The extension is
// divided into blocks of rows (SplitProfile.Blocks). A device's capacity is the number of blocks that fit its memory,
// and the capacities of a group must add up to all blocks.
//
// If there is no such group, needOfGroup finds the rules to blame. It waives all rules for groups, and then reinstates
// each rule that still permits a group. For example, take a job of 8 blocks that allows itself at most 3 devices, and 3
// workers that each have one device of capacity 2. The job needs 4 such devices:
//
//	rule reinstated  is there still a group?         result
//	TooFewWorkers    no, 3 workers hold 6 blocks     an obstacle, which stays waived
//	MaxWorkers       no, 3 devices hold 6 blocks     an obstacle, which stays waived
//	each other rule  yes, with an imaginary worker   not an obstacle
//
// A worker's release is its software version, and its build identifies the exact program. The devices of a group must
// have the same build.

// Need states what a job needs in devices and memory, and what keeps the present workers from proving it. Refusals, the
// reasons of waiting jobs, health, the autoscaling metric and the capacity planner all take their facts from it.
type Need struct {
	// MemoryBytes is the memory of the whole proof. It depends on the device, and is given for the first device that
	// can prove the job alone, or else for the largest device.
	MemoryBytes uint64
	// Slowed says that the first device that can prove the job alone must save memory in a way that costs time.
	Slowed bool
	// Devices is the size of the smallest group that can prove the job, or 1 if a single device can. Workers counts the
	// workers of those devices. MoreWorkers is how many of those workers would have to be added, if they were as large
	// as the present workers. All three are zero if no number of such workers could prove the job.
	Devices, Workers, MoreWorkers int
	// Obstacles is zero if the present workers can prove the job. Otherwise Reason describes them, with a remedy.
	Obstacles Obstacle
	Reason    string
	// upgrading says that the only obstacle is the mix of releases among the workers, which ends with the upgrade.
	upgrading bool
}

// Obstacle is a set of the conditions that keep a job from running.
type Obstacle uint16

// The obstacles. Those from TooFewWorkers to OtherBuild are the rules for groups. If either of two rules could be
// waived to form a group, a Need names the later rule, which says more about the cause.
const (
	TooFewWorkers   Obstacle = 1 << iota
	MaxWorkers               // the job's own limit on devices, Job.DevicesMax
	TenantDevices            // the tenant's limit on devices
	SplitMax                 // Config.SplitMax, the limit on the size of any group
	NoSplits                 // a worker takes no part in groups
	MissingFeature           // a device's hardware lacks a feature that the circuit needs
	OldVersion               // a worker's release lacks the job's circuit
	OutboundOnly             // other nodes cannot connect to a worker
	OtherBuild               // a worker's build differs from the leader's, or from the rest of the group
	TooLittleMemory          // no group of such devices would have enough memory
	NoDevice                 // no device accepts work
	// NoConnection does not keep a job from being accepted and tried, because only a new attempt can show
	// that the workers can connect again.
	NoConnection
	// OtherRule is any other rule of feasible.go that applies to the capacity of a device.
	OtherRule

	// groupRules is the set of all obstacles from TooFewWorkers to OtherBuild.
	groupRules = TooLittleMemory - 1 // all lower bits
	// workerFaults are the obstacles for which an operator must repair the workers.
	workerFaults = NoSplits | MissingFeature | OldVersion | OutboundOnly | OtherBuild | NoDevice
)

// isStranded reports whether the job cannot run until a worker or a limit changes.
func (n Need) isStranded() bool { return n.Obstacles&^NoConnection != 0 }

// need compares a job with the devices that accept work, whether they are busy or idle. The devices of a worker whose
// session has ended still count while their leases run.
func (p *groups) need(j *Job) Need {
	candidate := p.s.candidateJob(j)
	if i := p.firstCapableDevice(candidate); i >= 0 {
		d := p.s.devices[i]
		return Need{MemoryBytes: j.bytesOn(d), Slowed: d.slowdown(candidate) > 1, Devices: 1, Workers: 1}
	}
	present := slices.DeleteFunc(slices.Clone(p.s.devices), (*device).isWithdrawn)
	if len(present) == 0 {
		return Need{MemoryBytes: j.MemoryBytes, Devices: 1, Workers: 1, MoreWorkers: 1, Obstacles: NoDevice, Reason: p.s.whyNoDevice()}
	}
	// Drop the devices that the rules of feasible.go exclude for good. That leaves out ruleInService, because a missing
	// session is temporary. It also leaves out ruleWholeProof, because needOfGroup checks memory and versions itself.
	lasting := p.s.filter(candidate, forCapacity).withoutRule(ruleInService).withoutRule(ruleWholeProof)
	allowed := lasting.allowedDevices(present)
	n := Need{MemoryBytes: j.MemoryBytes, Obstacles: OtherRule}
	if len(allowed) > 0 {
		n = p.needOfGroup(j, allowed)
	}
	if n.isStranded() && len(allowed) < len(present) {
		n.Obstacles |= OtherRule
		n.Reason = n.describeRejected(lasting, present)
		if p.s.suspicion.isBlockedBySuspects(j) {
			n.Reason = j.Suspects.describe()
		}
	}
	return n
}

// needOfGroup returns the Need of a job that none of the present devices can prove alone. It sorts present in place.
func (p *groups) needOfGroup(j *Job, present []*device) Need {
	largest := slices.MaxFunc(present, func(a, b *device) int { return cmp.Compare(a.memoryBytes, b.memoryBytes) })
	n := Need{MemoryBytes: j.bytesOn(largest)}
	sortByCapacity(j, present)
	if group := p.firstGroupThatFits(j, present, p.sizeLimit(j)); group != nil {
		n.Devices, n.Workers = len(group), len(workersOf(group))
		if pairs := p.blockingPairs(j, present); pairs != nil {
			n.Obstacles, n.Reason = NoConnection, n.describeLinks(pairs)
		}
		return n
	}
	// If a device has the memory for the whole proof, its software version is the one rule left to have excluded it.
	if slices.ContainsFunc(present, func(d *device) bool { return j.bytesOn(d) <= d.memoryBytes }) {
		n.Obstacles, n.Reason = OldVersion, "every worker with enough memory runs a software version that lacks the job's circuit: upgrade a worker"
		return n
	}
	// Waiving TooFewWorkers means adding imaginary workers to the candidates.
	added := p.hypotheticalDevices(j, present)
	groupWithout := func(waived Obstacle) []*device {
		candidates := present
		if waived&TooFewWorkers != 0 {
			candidates = slices.Concat(present, added)
		}
		return p.selectGroupIgnoring(waived, j, candidates, p.sizeLimitIgnoring(waived, j))
	}
	if groupWithout(groupRules) == nil {
		n.Obstacles, n.Reason = TooLittleMemory, p.describeMemory(j, n)+describeUpgrade(j, present)
		return n
	}
	// A group exists if all rules are waived. Reinstate the rules one by one, and keep each rule that still permits a
	// group. The rules that remain waived are the obstacles.
	n.Obstacles = groupRules
	for rule := TooFewWorkers; rule&groupRules != 0; rule <<= 1 {
		if groupWithout(n.Obstacles&^rule) != nil {
			n.Obstacles &^= rule
		}
	}
	// Report the size of the group that adding workers would permit, with all other rules in force.
	if group := groupWithout(TooFewWorkers); group != nil {
		n.Devices, n.Workers, n.MoreWorkers = len(group), len(workersOf(group)), len(p.hypotheticalWorkers(group))
	}
	n.Reason = p.describeRules(j, n, groupWithout(n.Obstacles))
	n.upgrading = n.Obstacles == OtherBuild && p.fitsAfterUpgrade(j, present)
	return n
}

// sortByCapacity puts the devices that hold the most blocks first.
func sortByCapacity(j *Job, devices []*device) {
	type deviceBlocks struct {
		*device
		blocks int
	}
	list := make([]deviceBlocks, len(devices))
	for i, d := range devices {
		list[i] = deviceBlocks{d, d.capacity(j)}
	}
	slices.SortStableFunc(list, func(a, b deviceBlocks) int { return b.blocks - a.blocks })
	for i := range list {
		devices[i] = list[i].device
	}
}

// fitsAfterUpgrade reports whether the devices could form a group for the job if all ran the same release. It leaves
// out the devices that a rule excludes, such as those with a different build of the leader's release.
func (p *groups) fitsAfterUpgrade(j *Job, devices []*device) bool {
	able := slices.DeleteFunc(slices.Clone(devices), func(d *device) bool { return p.excludingRules(d, j) != 0 })
	return p.selectGroupIgnoring(OtherBuild, j, able, p.sizeLimit(j)) != nil
}

// hypotheticalDevices returns the devices of ParticipantsMax imaginary workers, which suffice for the largest group.
// The workers are copies of the worker whose device can hold the most blocks in a group, or of the first device's worker
// if no device can join a group. present must be sorted by sortByCapacity.
func (p *groups) hypotheticalDevices(j *Job, present []*device) (added []*device) {
	model := present[max(0, slices.IndexFunc(present, func(d *device) bool { return p.maxBlocksOf(d, j) > 0 }))].worker
	for range ParticipantsMax {
		w := *model
		for _, d := range model.devices {
			if !d.isWithdrawn() {
				copied := *d
				copied.worker = &w
				added = append(added, &copied)
			}
		}
	}
	return added
}

// hypotheticalWorkers returns the workers of a group that hypotheticalDevices has invented.
func (p *groups) hypotheticalWorkers(group []*device) []*worker {
	return slices.DeleteFunc(workersOf(group), func(w *worker) bool { return p.s.workers[w.id] == w })
}

func workersOf(devices []*device) (workers []*worker) {
	for _, d := range devices {
		if !slices.Contains(workers, d.worker) {
			workers = append(workers, d.worker)
		}
	}
	return workers
}

// blockingPairs returns the pairs of workers that have failed to connect, if these failures prevent every group for the
// job. It returns nil if some device, as the coordinator, can still reach enough helpers.
func (p *groups) blockingPairs(j *Job, devices []*device) []Unreachable {
	if !slices.ContainsFunc(devices, func(d *device) bool { return len(d.worker.link.backoffs) > 0 }) {
		return nil
	}
	able := map[WorkerID]bool{} // whether a worker has a device that could be in the job's group
	for _, d := range devices {
		able[d.worker.id] = able[d.worker.id] || p.maxBlocksOf(d, j) > 0
	}
	pairs := slices.DeleteFunc(p.unreachablePairs(), func(u Unreachable) bool { return !able[u.From] || !able[u.To] })
	if len(pairs) == 0 {
		return nil
	}
	failed := map[Unreachable]bool{}
	for _, u := range pairs {
		failed[u], failed[Unreachable{u.To, u.From}] = true, true
	}
	for _, coordinator := range devices {
		reached := slices.DeleteFunc(slices.Clone(devices), func(d *device) bool {
			return d.build != coordinator.build || failed[Unreachable{coordinator.worker.id, d.worker.id}]
		})
		if p.maxBlocksOf(coordinator, j) > 0 && p.firstGroupThatFits(j, reached, p.sizeLimit(j)) != nil {
			return nil
		}
	}
	return pairs
}

// firstCapableDevice returns the index in Scheduler.devices of the first device that accepts work and can prove the
// whole job, or -1. The device's worker need not have a session.
func (p *groups) firstCapableDevice(j *job) int {
	capable := p.s.filter(j, forCapacity).withoutRule(ruleInService)
	return slices.IndexFunc(p.s.devices, func(d *device) bool { return !d.isWithdrawn() && capable.allows(d) })
}

// isOversized reports whether the job can run only in a group.
func (p *groups) isOversized(j *job) bool {
	return j.SplitProfile.Blocks > 1 && p.firstCapableDevice(j) < 0
}

// configuredSizeLimit returns the size of the largest group that the configuration and a job's DevicesMax allow.
func (p *groups) configuredSizeLimit(devicesMax int) int {
	return min(p.s.config.SplitMax, cmp.Or(devicesMax, ParticipantsMax))
}

// sizeLimit returns the most devices that may ever share the job. Unlike configuredSizeLimit, it also applies the
// tenant's limit.
func (p *groups) sizeLimit(j *Job) int { return p.sizeLimitIgnoring(0, j) }

// sizeLimitIgnoring is sizeLimit without the waived limits.
func (p *groups) sizeLimitIgnoring(waived Obstacle, j *Job) int {
	size := ParticipantsMax
	for _, rule := range [...]Obstacle{MaxWorkers, TenantDevices, SplitMax} {
		if waived&rule == 0 {
			size = min(size, p.sizeLimitByRule(rule, j))
		}
	}
	return size
}

// sizeLimitByRule is the most devices that one of the three limits allows the job.
func (p *groups) sizeLimitByRule(rule Obstacle, j *Job) int {
	switch rule {
	case MaxWorkers:
		return cmp.Or(j.DevicesMax, ParticipantsMax)
	case TenantDevices:
		return cmp.Or(p.s.fairness.limitsOf(j.Tenant).Devices, ParticipantsMax)
	}
	return p.s.config.SplitMax
}

// excludingRules returns the rules that keep a device out of every group for the job.
func (p *groups) excludingRules(d *device, j *Job) (rules Obstacle) {
	add := func(rule Obstacle, broken bool) {
		if broken {
			rules |= rule
		}
	}
	add(NoSplits, !d.worker.supportsSplits)
	add(MissingFeature, j.Needs&^d.features != 0)
	add(OldVersion, !levelSupports(d.worker.level, j.Level))
	add(OutboundOnly, d.worker.outboundOnly)
	// A worker of another release may form groups with workers of its own build, as during an upgrade. A worker of the
	// leader's release must have the leader's build.
	add(OtherBuild, d.build != p.s.config.Build && !d.worker.otherRelease)
	return rules
}

// maxBlocksOf is the number of the job's blocks that the device can hold in a group, whatever it does at the moment.
func (p *groups) maxBlocksOf(d *device, j *Job) int {
	if p.excludingRules(d, j) != 0 {
		return 0
	}
	return d.capacity(j)
}

// capacity returns the number of the job's blocks that fit the device's memory. Unlike maxBlocksOf, it ignores the
// rules of excludingRules.
func (d *device) capacity(j *Job) int {
	// A GPU extends whole matrices, so it can take part only if the whole proof fits.
	if d.usesGPU() && (j.bytesOn(d) > d.memoryBytes || j.fallsBackToCPU(d)) {
		return 0
	}
	return j.maxBlocksOn(d)
}

// firstGroupThatFits takes candidates in order until those of one build can hold all blocks of the job together. It
// returns those devices, without any that the others make unnecessary. It returns nil if no group of at most limit
// devices can hold the blocks.
func (p *groups) firstGroupThatFits(j *Job, candidates []*device, limit int) []*device {
	return p.selectGroupIgnoring(0, j, candidates, limit)
}

// selectGroupIgnoring is firstGroupThatFits as if the waived rules did not exist.
func (p *groups) selectGroupIgnoring(waived Obstacle, j *Job, candidates []*device, limit int) []*device {
	var selections []selection // one for each build, or one for all builds if OtherBuild is waived
	for _, d := range candidates {
		// No device counts for all blocks, so a group has at least two devices.
		maxBlocks := min(d.capacity(j), j.SplitProfile.Blocks-1)
		if maxBlocks <= 0 || p.excludingRules(d, j)&^waived != 0 {
			continue
		}
		at := slices.IndexFunc(selections, func(s selection) bool { return s.build == d.build || waived&OtherBuild != 0 })
		if at < 0 {
			at = len(selections)
			selections = append(selections, selection{
				build: d.build, devices: make([]*device, 0, ParticipantsMax), maxBlocks: make([]int, 0, ParticipantsMax),
			})
		}
		s := &selections[at]
		s.add(d, maxBlocks, j.SplitProfile.Blocks, limit)
		if s.total >= j.SplitProfile.Blocks {
			return s.devices
		}
	}
	return nil
}

// selection holds the devices of one build that have been chosen for a group so far. maxBlocks[i] is the capacity of
// devices[i], and total is the sum of these capacities.
type selection struct {
	build     string
	devices   []*device
	maxBlocks []int
	total     int
}

// add adds a device, unless the selection already has a device on the same GPU. It then drops the smallest device, the
// latest among equals, for as long as there are more than limit devices or the others can hold all blocks.
//
// For example, with 8 blocks and a limit of 4, adding a capacity of 3 to the capacities 2, 1, 4 gives 2, 4, 3.
func (s *selection) add(d *device, maxBlocks, blocks, limit int) {
	if slices.ContainsFunc(s.devices, d.sharesGPU) {
		return
	}
	s.devices = append(s.devices, d)
	s.maxBlocks = append(s.maxBlocks, maxBlocks)
	s.total += maxBlocks
	for len(s.devices) > 0 {
		least, at := slices.Min(s.maxBlocks), len(s.maxBlocks)-1
		if len(s.devices) <= limit && s.total-least < blocks {
			return
		}
		for s.maxBlocks[at] != least {
			at--
		}
		s.devices = slices.Delete(s.devices, at, at+1)
		s.maxBlocks = slices.Delete(s.maxBlocks, at, at+1)
		s.total -= least
	}
}
