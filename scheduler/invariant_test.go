package scheduler

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"rpp-node/scheduler/costmodel"
)

// checkAll recounts everything that a scheduler keeps twice and panics with the first
// difference.
func checkAll(s *Scheduler) {
	must := func(ok bool, format string, args ...any) {
		if !ok {
			panic("invariant: " + fmt.Sprintf(format, args...))
		}
	}
	if len(s.decisions.ring) > 0 {
		d := s.decisions.latest()
		must(d.Kind != "steal" && d.Kind != "hedge" || d.From != "" && d.From != d.Device, "a %s to %q from %q", d.Kind, d.Device, d.From)
	}
	var work [classCount]map[int]uint64
	queuedCells := map[int]uint64{}
	for i := range work {
		work[i] = map[int]uint64{}
	}
	tenants := map[string]int{}
	cohortCells := map[*cohort]uint64{}
	leases, hedges, parked := 0, 0, 0
	for id, j := range s.jobs {
		must(j.ID == id, "job %s lies under %s", j.ID, id)
		tenants[j.Tenant]++
		must((j.cohort == nil) == s.cohorts.singles[j], "job %s is both single and in a cohort, or neither", id)
		must((j.cohort != nil) == (j.jobActivity == s.cohorts.blank), "job %s has the wrong activity", id)
		if c := j.cohort; c != nil {
			cohortCells[c] += j.Cells
			must(c == s.cohorts.byKey[cohortKeyOf(j)] && c.jobs.items[j.cohortIndex] == j, "job %s is in the wrong cohort", id)
			isUntouched := j.state == JobQueued && j.grantCount == 0 && len(j.groupState.helpers)+len(j.groupState.takeoverCandidates) == 0
			must(isUntouched && !j.strandedSince.Before(c.strandedSince), "job %s cannot be in a cohort", id)
		}
		leases += len(j.leases)
		for _, l := range j.groupState.helpers {
			must(l.job == j && l.isHelper() && s.leases[l.fence] == l, "job %s has a foreign helper", id)
			if !l.isCancelled() {
				leases++
				at := l.group.participants[l.rank]
				must((l.group == j.groupState.latest || l.dismissed) && at.Device == l.device.id && !at.Left, "job %s: helper %s has the participant entry %+v", id, l.device.id, at)
			}
		}
		must(len(j.groupState.helpers) < ParticipantsMax && len(j.groupState.takeoverCandidates) < ParticipantsMax, "job %s has %d helpers", id, len(j.groupState.helpers))
		for _, l := range slices.Concat(j.leases, j.groupState.helpers) {
			must(l.isCancelled() || l.dismissed || !j.Suspects.has(l.device.worker.id), "job %s has a part on the suspect %s", id, l.device.id)
		}
		tracked := slices.ContainsFunc(s.suspicion.jobs, func(c *suspectedJob) bool { return c.job == j })
		must(tracked == (j.Suspects != nil && j.state != JobEnded), "job %s is %s, and its suspects are tracked: %v", id, j.state, tracked)
		if j.parked {
			parked++
			must(j.state == JobQueued && !j.strandedSince.IsZero(), "job %s is parked and %s", id, j.state)
		} else if j.state.isUnproved() {
			work[j.Class][j.rateIndex] += j.Cells
		}
		must(j.queued == (j.queuePosition.flowIndex >= 0) && j.queued == (j.queuePosition.classIndex >= 0), "job %s: queued %v, places %d %d", id, j.queued, j.queuePosition.flowIndex, j.queuePosition.classIndex)
		if j.queued {
			queuedCells[j.rateIndex] += j.Cells
			must(j.queuePosition.flow.jobs.items[j.queuePosition.flowIndex] == j && s.classes[j.Class].jobs.items[j.queuePosition.classIndex] == j, "job %s is not where it says", id)
			must(j.queuePosition.flow.alone == j.blame.mustRunAlone, "job %s lies in the wrong flow", id)
		}
		returned := len(j.leases) == 2 && j.leases[1].adopted && j.leases[0].isFed() && j.leases[1].isFed()
		must(!j.isAttached() || (len(j.leases) <= 1 || returned) && s.checks.disputes[id] == nil, "attached job %s is repeated", id)
		must((j.caller.heapIndex >= 0) == (j.isAttached() && j.state != JobEnded), "job %s is %s: its caller is at %d", id, j.state, j.caller.heapIndex)
		must(j.queued == (j.leasesNeeded() > 0 && !j.caller.absent && !j.parked), "job %s is %s: queued %v, needs %d", id, j.state, j.queued, j.leasesNeeded())
		must((len(j.leases) > 0) == (j.state == JobLeased) || j.queued, "job %s is %s with %d leases", id, j.state, len(j.leases))
		must(j.checks.proofsWanted == 1 || j.checks.proofsWanted == 2, "job %s wants %d", id, j.checks.proofsWanted)
		must(len(j.leases) <= 2 && len(j.checks.rejectedDigests) <= 2 && len(j.checks.results) <= resultsMax && len(j.blame.avoided) <= avoidedMax, "job %s has grown", id)
		if len(j.leases) == 2 {
			must(j.leases[0].device != j.leases[1].device, "job %s has two leases on one device", id)
			must(j.checks.proofsWanted == 2 || j.leases[0].isHedge || j.leases[1].isHedge, "job %s has two leases, neither a hedge", id)
		}
		if j.reservedDevice != nil {
			must(j.reservedDevice.reservedFor == j && j.queued && j.blame.mustRunAlone, "job %s: reservation of %s", id, j.reservedDevice.id)
		}
		for _, l := range j.leases {
			must(l.job == j && !l.isCancelled(), "job %s holds a foreign lease", id)
			if l.isHedge {
				hedges++
			}
		}
	}
	must(reflect.DeepEqual(s.cohorts.blank, newJobActivity()), "a job in a cohort has changed the shared activity: %+v", s.cohorts.blank)
	represented := 0
	for j, totals := range s.cohorts.representatives() {
		represented += totals.count
		must(j.cohort == nil || totals.cells == cohortCells[j.cohort], "the cohort of job %s has %d cells", j.ID, totals.cells)
	}
	must(represented == len(s.jobs), "%d jobs, counted %d", len(s.jobs), represented)
	must(parked == s.parkedCount, "%d parked jobs, counted %d", parked, s.parkedCount)
	must(hedges == s.hedgeCount, "%d hedges, counted %d", hedges, s.hedgeCount)
	weights := 0
	for name, t := range s.fairness.tenants {
		weights += t.limits.Weight
		_, inDebt := s.fairness.debts[name]
		must(!inDebt, "tenant %s has jobs and a debt", name)
		must(t.jobCount == tenants[name], "tenant %s has %d jobs, counted %d", name, t.jobCount, tenants[name])
		held := map[*device]int{}
		var prepaid, consensusPrepaid time.Duration
		for _, l := range s.leases {
			if !l.isCancelled() && l.job.tenant == t {
				held[l.device]++
				if prepaid += l.prepaid; l.job.Class == Consensus {
					consensusPrepaid += l.prepaid
				}
			}
		}
		must(prepaid == t.prepaid && consensusPrepaid == t.consensusPrepaid, "tenant %s has prepaid %v, counted %v", name, t.prepaid, prepaid)
		must(maps.Equal(held, t.devices), "tenant %s is on %d devices, counted %d", name, len(t.devices), len(held))
		must(t.jobCount+t.reservationCount > 0, "tenant %s is empty", name)
	}
	must(weights == s.fairness.totalWeight, "the weights sum to %d, counted %d", weights, s.fairness.totalWeight)
	for _, r := range s.reservations.live {
		work[r.class][r.rate] += r.cells
	}
	for _, e := range s.announcedWork {
		work[e.Class][s.rates.index(e.RateKey)] += e.Cells
	}
	for c := range work {
		for rate, cells := range s.unprovedCells[c] {
			must(cells == work[c][rate], "class %d rate %d: %d cells of work, counted %d", c, rate, cells, work[c][rate])
		}
	}
	for rate, cells := range s.queuedCells {
		must(cells == queuedCells[rate], "rate %d: %d cells queued, counted %d", rate, cells, queuedCells[rate])
	}
	for c, q := range s.classes {
		n := 0
		for _, t := range s.fairness.tenants {
			if l := t.queues[c]; l != nil {
				n += l.count
				must((l.heapIndex >= 0) == (l.count > 0), "lane %s of class %d: %d jobs at %d", t.name, c, l.count, l.heapIndex)
				in := 0
				for _, f := range l.flows {
					must(f.jobs.len() > 0, "an empty flow")
					in += f.jobs.len()
				}
				must(in == l.count, "lane %s of class %d: %d jobs in flows of %d", t.name, c, in, l.count)
			}
		}
		must(n == q.jobs.len(), "class %d: %d jobs in lanes, %d in all", c, n, q.jobs.len())
	}
	checkDevices(s, must, leases)
	checkHolds(s, must)
}

// checkHolds checks what group_form.go promises.
func checkHolds(s *Scheduler, must func(bool, string, ...any)) {
	gathering := 0
	for _, j := range s.jobs {
		if j.groupState.devicesNeeded > 0 {
			gathering++
		}
	}
	must(gathering == len(s.groups.pendingJobs), "%d jobs gather a group, counted %d", len(s.groups.pendingJobs), gathering)
	for _, j := range s.groups.pendingJobs {
		must(s.jobs[j.ID] == j && j.queued && j.groupState.devicesNeeded >= 2 && j.groupState.devicesNeeded <= s.groups.sizeLimit(&j.Job), "job %s gathers %d devices, and is %s", j.ID, j.groupState.devicesNeeded, j.state)
	}
	var group []*device
	for _, d := range s.devices {
		switch j := d.hold.job; {
		case j == nil:
		case j == s.groups.formingJob:
			group = append(group, d)
		default:
			must(s.jobs[j.ID] == j && j.groupState.holdsDevices && j.state.isUnproved(), "device %s is held for job %s, which is %s", d.id, j.ID, j.state)
			must(!d.hold.expires.IsZero() && d.hold.expires.Sub(s.now) <= 2*s.config.Lease, "device %s is held until %v", d.id, d.hold.expires)
		}
	}
	j := s.groups.formingJob
	if j == nil {
		must(s.groups.formingDelayedSince.IsZero(), "no group forms, but one is delayed")
		return
	}
	maxBlocks := 0
	for _, d := range group {
		maxBlocks += s.groups.maxBlocksOf(d, &j.Job)
	}
	must(j.groupState.holdsDevices && j.groupState.devicesNeeded == len(group) && s.groups.isOversized(j), "job %s holds %d devices, and needs %d", j.ID, len(group), j.groupState.devicesNeeded)
	must(maxBlocks >= j.SplitProfile.Blocks, "the devices that are held for job %s have memory for %d of %d blocks", j.ID, maxBlocks, j.SplitProfile.Blocks)
	must(slices.ContainsFunc(group, func(d *device) bool { return d.leaseCount() > 0 }), "all devices that are held for job %s are idle", j.ID)
}

// checkGroups checks the groups that a step has granted.
func checkGroups(s *Scheduler, actions []Action) {
	for _, a := range actions {
		g, ok := a.(Grant)
		if !ok || g.Participants == nil {
			continue
		}
		j, shards := s.jobs[g.Job], 0
		members, load := 0, 1
		if g.Resumes {
			load = costmodel.OverloadFactor
		}
		for _, at := range g.Participants {
			d := s.deviceByID[at.Device]
			if at.Left || d == nil || !slices.ContainsFunc(d.queue, func(l *lease) bool { return l.job == j }) {
				continue
			}
			maxBlocks := s.groups.maxBlocksOf(d, &j.Job)
			if g.Frugal && at == g.Participants[0] && d.canCoordinateFrugally(j) {
				maxBlocks = j.SplitProfile.Blocks
			}
			if at.Fence == g.Fence && (maxBlocks == 0 || at.Shards*j.SplitProfile.Blocks > load*maxBlocks<<g.Division.LogShards) {
				panic(fmt.Sprintf("invariant: %s has memory for %d blocks, and the participant entry %+v", at.Device, maxBlocks, at))
			}
			members, shards = members+1, shards+at.Shards
		}
		if members > s.groups.sizeLimit(&j.Job) || j.tenant.remainingDevices() < 0 || !g.Resumes && shards != 1<<g.Division.LogShards {
			panic(fmt.Sprintf("invariant: the group %+v exceeds a limit, or lacks shards", g))
		}
	}
}

func checkDevices(s *Scheduler, must func(bool, string, ...any), leases int) {
	must(len(s.leases) == s.expiries.len(), "%d leases, %d expiries", len(s.leases), s.expiries.len())
	for i, l := range s.expiries.items {
		must(l.heapIndex == i && s.leases[l.fence] == l, "lease %s is not where it says", l.fence)
		must(l.expiresAt.After(s.now), "lease %s has expired", l.fence)
		must(slices.Contains(l.device.queue, l), "lease %s is not in its device", l.fence)
	}
	must(slices.IsSortedFunc(s.devices, func(a, b *device) int {
		if a.id < b.id {
			return -1
		}
		return 1
	}), "devices out of order")
	must(len(s.devices) == len(s.deviceByID), "%d devices, %d by name", len(s.devices), len(s.deviceByID))
	queued, live := 0, 0
	for _, d := range s.devices {
		must(s.deviceByID[d.id] == d && s.workers[d.worker.id] == d.worker && slices.Contains(d.worker.devices, d), "device %s is adrift", d.id)
		must(d.leaseCount() <= s.config.QueueDepth, "device %s holds %d", d.id, d.leaseCount())
		must(d.quarantined == s.quarantine.covers(d), "device %s: quarantined %v", d.id, d.quarantined)
		queued += len(d.queue)
		first := true
		for _, l := range d.queue {
			must(l.device == d && s.leases[l.fence] == l, "device %s holds a foreign lease", d.id)
			if l.isCancelled() {
				continue
			}
			live++
			must(s.jobs[l.job.ID] == l.job && (slices.Contains(l.job.leases, l) || slices.Contains(l.job.groupState.helpers, l)), "lease %s of no job", l.fence)
			must(!first || l.hasBegun() || l.isUnfed() || d.queue[0].isCancelled(), "device %s: the first part has not begun", d.id)
			must(!l.exclusive || d.leaseCount() == 1, "device %s: %s is not alone", d.id, l.fence)
			first = false
		}
		for _, l := range d.incoming {
			must(l.thief == d && l.isBeingRevoked() && !l.isCancelled() && l.device != d, "device %s: incoming %s", d.id, l.fence)
		}
		if d.reservedFor != nil {
			must(d.reservedFor.reservedDevice == d, "device %s is reserved for a job that does not know", d.id)
		}
	}
	must(queued == len(s.leases), "%d leases in devices of %d", queued, len(s.leases))
	must(live == leases, "%d live leases in devices, %d in jobs", live, leases)
}
