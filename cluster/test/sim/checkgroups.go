package sim

import (
	"slices"
	"strings"

	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// The oracle's rules for proving groups. See checkholds.go for the devices that wait for a group.

// slot finds a device that this term knows.
func (s *watch) slot(id scheduler.DeviceID) *slot {
	name, _, _ := strings.Cut(string(id), "/")
	slots := s.t.joined[scheduler.WorkerID(name)].slots
	return slots[slices.IndexFunc(slots, func(x *slot) bool { return x.name == string(id) })]
}

// available lists the devices that are connected, and neither drained nor quarantined.
func (s *watch) available(v scheduler.View) (list []*slot) {
	for _, d := range v.Devices {
		if d.Usable() || d.Standing == "silent" {
			list = append(list, s.slot(d.ID))
		}
	}
	return list
}

// oversized tells whether the job has a shape, and none of those devices holds it.
func (s *watch) oversized(v scheduler.View, sp *spec) bool {
	return sp.hasSplitProfile() && !slices.ContainsFunc(s.available(v), func(d *slot) bool { return uint64(d.memory) >= sp.demand.MemoryBytes })
}

// oneBuildHolds tells whether a group of at most so many of these devices holds the job, all of them with the same build.
func (s *watch) oneBuildHolds(sp *spec, devices []*slot, most int) bool {
	memories := map[string][]uint64{}
	for _, d := range devices {
		name, _, _ := strings.Cut(d.name, "/")
		b := s.builds[scheduler.WorkerID(name)]
		if !d.gpu {
			memories[b] = append(memories[b], uint64(d.memory))
		}
	}
	return sp.groupHolds(memories[build], most) || sp.groupHolds(memories[olderBuild], most)
}

func (s *watch) deviceLimit(tenant string) int { return int(s.t.v.state.LimitsOf(tenant).Devices) }

func devicesOf(v scheduler.View, tenant string) int {
	if at := slices.IndexFunc(v.Tenants, func(t scheduler.TenantView) bool { return t.Name == tenant }); at >= 0 {
		return v.Tenants[at].Devices
	}
	return 0
}

// present returns the participants that have not left.
func present(participants []scheduler.Participant) []scheduler.Participant {
	return slices.DeleteFunc(slices.Clone(participants), func(at scheduler.Participant) bool { return at.Left })
}

// checkGroupGrant says that a group is granted whole, to different devices, and within the limits. It takes a device from a
// waiting job only if its job fits none of its devices, and cannot do without any of them.
func (s *watch) checkGroupGrant(g scheduler.Grant, step []scheduler.Action) {
	w := s.t.w
	sp := s.t.w.spec(fsm.JobID(g.Job))
	v := s.View()
	w.hit(seenSplit)
	if g.Resumes {
		w.hit(seenTakeOver)
	}
	g.Participants = present(g.Participants)
	devices := map[scheduler.DeviceID]bool{}
	for _, a := range step {
		if h, ok := a.(scheduler.Grant); ok && slices.ContainsFunc(g.Participants, func(s scheduler.Participant) bool { return s.Device == h.Device && s.Fence == h.Fence }) {
			devices[h.Device] = true
		}
	}
	if len(devices) != len(g.Participants) {
		w.violate("%s: %d of %d ranks of job %x are granted", s.t.v.name, len(devices), len(g.Participants), g.Job[:4])
	}
	if !g.Resumes && !s.needsAll(sp, g.Participants) {
		s.checkRivals(v, g, g.Participants[1:])
	}
	s.checkLimits(v, g)
	if !sp.hasSplitProfile() {
		return
	}
	s.checkParticipantsFit(sp, g)
	oversized := s.oversized(v, sp)
	for h, met := range map[hit]bool{ // any order
		seenLargeGroup: len(g.Participants) > 8, seenOversizedGroup: oversized && v.Queued > v.CallerAbsent+v.Stranded, seenOversizedTakeOver: oversized && g.Resumes,
	} {
		if met {
			w.hit(h)
		}
	}
}

// joined says that a new participant of a running proof is within the limits, holds a block, and is not wanted by a waiting job.
func (s *watch) joined(g scheduler.Grant) {
	w := s.t.w
	sp := s.t.w.spec(fsm.JobID(g.Job))
	v := s.View()
	w.hit(seenJoin)
	s.checkLimits(v, g)
	if s.device(g.Device).Standing != scheduler.StandingHeld { // A helper that has lost its coordinator is kept for the job.
		s.checkRivals(v, g, []scheduler.Participant{{Device: g.Device}})
	}
	if sp.blocksOn(s.slot(g.Device)) == 0 {
		w.violate("%s: %s joins job %x, but has the memory for no block", s.t.v.name, g.Device, g.Job[:4])
	}
}

// checkLimits says that a group is within the limits of its job and of its tenant.
func (s *watch) checkLimits(v scheduler.View, g scheduler.Grant) {
	w, name := s.t.w, s.t.v.name
	job, _ := s.Job(g.Job)
	if participants, most := 1+len(job.Helpers), lowest(participantsMax, int(w.spec(fsm.JobID(g.Job)).workersMax)); participants > most {
		w.violate("%s: job %x has %d participants, but the job's limit is %d", name, g.Job[:4], participants, most)
	}
	if limit, used := s.deviceLimit(job.Tenant), devicesOf(v, job.Tenant); limit > 0 && used > limit {
		w.violate("%s: with the group of job %x, %s has %d devices, but the tenant's limit is %d", name, g.Job[:4], job.Tenant, used, limit)
	}
}

// checkRivals says that no job is left waiting that could have had the device of one of these helpers.
func (s *watch) checkRivals(v scheduler.View, g scheduler.Grant, helpers []scheduler.Participant) {
	if v.Queued == 0 {
		return
	}
	for _, j := range s.eagerJobs(v) {
		id := scheduler.JobID(j.ID)
		if !s.forms(id) && slices.ContainsFunc(v.Devices, func(d scheduler.DeviceView) bool { return d.HeldFor == id }) {
			continue // Its former helpers are about to take over.
		}
		for _, at := range helpers {
			if s.spareDevices(v, j.tenant) > 0 && j.MemoryBytes <= uint64(s.slot(at.Device).memory) && !s.savesForGroup(v, j.tenant, j.ID) && j.mayHave(s.device(at.Device)) {
				s.t.w.violate("%s: %s helps with job %x, although jobs wait for it, such as %x: %s", s.t.v.name, at.Device, g.Job[:4], j.ID[:4], j.decision)
				return
			}
		}
	}
}

// needsAll tells whether the job would lack memory without any one of the participants.
func (s *watch) needsAll(sp *spec, participants []scheduler.Participant) bool {
	total, least := 0, int(sp.demand.SplitProfile.Blocks)
	for _, at := range participants {
		if uint64(s.slot(at.Device).memory) >= sp.demand.MemoryBytes {
			return false
		}
		maxBlocks := min(sp.maxBlocks(uint64(s.slot(at.Device).memory)), int(sp.demand.SplitProfile.Blocks)-1)
		total, least = total+maxBlocks, min(least, maxBlocks)
	}
	return total-least < int(sp.demand.SplitProfile.Blocks)
}

// checkParticipantsFit says that every participant fits its device. A new group has all shards. A group that resumes holds half of the
// blocks, unless others can join it.
func (s *watch) checkParticipantsFit(sp *spec, g scheduler.Grant) {
	w := s.t.w
	blocks := int(sp.demand.SplitProfile.Blocks)
	shards := 1 << g.Division.LogShards
	first, total := 0, 0
	for _, at := range g.Participants {
		maxBlocks, needed := sp.maxBlocks(uint64(s.slot(at.Device).memory)), 1
		if !g.Resumes {
			needed = (first+at.Shards-1)*blocks/shards - first*blocks/shards + 1
		}
		first = first + at.Shards
		total = total + maxBlocks
		if needed > maxBlocks {
			w.violate("%s: a participant of job %x has %d blocks, but %s has the memory for %d", s.t.v.name, g.Job[:4], needed, at.Device, maxBlocks)
		}
	}
	if g.Resumes && !g.Open && 2*total < blocks || !g.Resumes && first != shards {
		w.violate("%s: the group of job %x has %d of %d shards, and the memory for %d of %d blocks", s.t.v.name, g.Job[:4], first, shards, total, blocks)
	}
}

// checkRefusal says that a job is not refused for its memory if a group holds it.
func (s *watch) checkRefusal(a scheduler.AdmissionRequest, verdict scheduler.Verdict) {
	w := s.t.w
	if sp := w.spec(a.Spec); sp != nil && sp.hasSplitProfile() {
		w.hit(seenTooLarge)
		if s.oneBuildHolds(sp, s.available(s.View()), s.deviceLimit(a.Tenant)) {
			w.violate("%s: job %x is refused, though a group holds it: %s", s.t.v.name, sp.id[:4], verdict.Reason)
		}
	}
}

// audited says that only who has lied is blamed.
func (o *oracle) audited(e scheduler.Audited) {
	for _, d := range e.Faulty {
		if !o.referring {
			o.w.hit(seenOutvoted)
		}
		o.w.hit(seenBlame)
		if !o.lied[string(d)] {
			o.w.violate("%s is blamed for a row that is not its own", d)
		}
	}
}

// checkGroupAction says that only liars are quarantined, and that no voter is to prove a job that no device holds.
func (s *watch) checkGroupAction(action scheduler.Action) {
	w := s.t.w
	switch a := action.(type) {
	case scheduler.Grant:
		s.checkGPU(a)
		if a.Open && len(a.Participants) == 1 && !a.Resumes && w.spec(fsm.JobID(a.Job)).closedOn(s.slot(a.Device)) {
			w.violate("%s: %s is to let others join job %x, but lacks the memory for that", s.t.v.name, a.Device, a.Job[:4])
		}
	case scheduler.DrainDevice:
		if !s.slot(a.Device).liar {
			w.violate("%s: %s is drained, but has never lied: %s", s.t.v.name, a.Device, a.Reason)
		}
	case scheduler.QuarantineDevice:
		if !s.slot(a.Device).liar {
			w.violate("%s: %s is blamed, but has never lied: %s", s.t.v.name, a.Device, a.Reason)
		}
	case scheduler.Fail:
		s.checkFailure(a)
	case scheduler.Lost:
		s.noteLoss(a.Fence)
	case scheduler.Revoke:
		if strings.Contains(a.Reason, "the traces") { // The feed has failed.
			s.noteLoss(a.Fence)
		}
	case scheduler.RunReference:
		if sp := w.spec(fsm.JobID(a.Job)); sp.demand.MemoryBytes > w.largestMemory() {
			w.violate("%s: a voter repeats job %x, which no device holds: %s", s.t.v.name, a.Job[:4], a.Reason)
		}
	}
}

// checkAudit says that no voter repeats the steps of an attached or heavy job.
func (o *oracle) checkAudit(id fsm.JobID) {
	if sp := o.w.spec(id); sp.statement.Attached || sp.demand.Cells > scheduler.AuditCellsMax {
		o.w.violate("a voter repeats the steps of job %x, which is attached or heavy", id[:4])
	}
}
