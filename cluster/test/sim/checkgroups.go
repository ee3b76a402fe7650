package sim

import (
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/scheduler"
)

// The oracle's rules for proving groups. See checkholds.go for the devices that wait for a group.

// slot finds a device that this term knows.
func (s *watch) slot(id scheduler.DeviceID) *slot {
	name, _, _ := strings.Cut(string(id), "/")
	slots := s.t.joined[scheduler.WorkerID(name)].slots
	return slots[slices.IndexFunc(slots, func(x *slot) bool { return x.name == string(id) })]
}

// memories lists the memory of the devices that are connected, and neither drained nor quarantined.
func (s *watch) memories(v scheduler.View) (list []uint64) {
	for _, d := range v.Devices {
		if d.Usable() || d.Standing == "silent" {
			list = append(list, uint64(s.slot(d.ID).memory))
		}
	}
	return list
}

// oversized tells whether the job has a shape, and none of those devices holds it.
func (s *watch) oversized(v scheduler.View, sp *spec) bool {
	return sp.shaped() && slices.Max(append(s.memories(v), 0)) < sp.demand.MemoryBytes
}

func (s *watch) deviceLimit(tenant string) int { return int(s.t.v.state.LimitsOf(tenant).Devices) }

func devicesOf(v scheduler.View, tenant string) int {
	if at := slices.IndexFunc(v.Tenants, func(t scheduler.TenantView) bool { return t.Name == tenant }); at >= 0 {
		return v.Tenants[at].Devices
	}
	return 0
}

// seated says that a group is granted whole, to different devices, and within the limits. While other jobs are left
// waiting, a new group is only for an oversized job, and has no device that it could do without.
func (s *watch) seated(g scheduler.Grant, step []scheduler.Action) {
	w, name, sp := s.t.w, s.t.v.name, s.t.w.spec(fsm.JobID(g.Job))
	if w.hit(seenSplit); g.Resumes {
		w.hit(seenTakeOver)
	}
	devices := map[scheduler.DeviceID]bool{}
	for _, a := range step {
		if h, ok := a.(scheduler.Grant); ok && slices.ContainsFunc(g.Crew, func(s scheduler.Seat) bool { return s.Device == h.Device && s.Fence == h.Fence }) {
			devices[h.Device] = true
		}
	}
	v := s.View()
	waiting, oversized := v.Queued-v.CallerAbsent-v.Stranded, s.oversized(v, sp)
	if len(devices) != len(g.Crew) || waiting > 0 && !g.Resumes && !(oversized && s.needsAll(sp, g.Crew)) {
		w.violate("%s: %d of %d seats of job %x are granted, and %d jobs wait", name, len(devices), len(g.Crew), g.Job[:4], waiting)
	}
	job, _ := s.Job(g.Job)
	if most := lowest(seatsMost, int(sp.workersMax)); len(g.Crew) > most {
		w.violate("%s: job %x has %d seats, but the job's limit is %d", name, g.Job[:4], len(g.Crew), most)
	}
	if limit, used := s.deviceLimit(job.Tenant), devicesOf(v, job.Tenant); limit > 0 && used > limit {
		w.violate("%s: with the group of job %x, %s has %d devices, but the tenant's limit is %d", name, g.Job[:4], job.Tenant, used, limit)
	}
	if !sp.shaped() {
		return
	}
	s.checkSeats(sp, g)
	for h, met := range map[hit]bool{ // any order
		seenLargeGroup: len(g.Crew) > 8, seenOversizedGroup: oversized && waiting > 0, seenOversizedTakeOver: oversized && g.Resumes,
	} {
		if met {
			w.hit(h)
		}
	}
}

// needsAll tells whether the job would lack memory without any one of the seats.
func (s *watch) needsAll(sp *spec, seats []scheduler.Seat) bool {
	total, least := 0, int(sp.demand.Shape.Blocks)
	for _, at := range seats {
		room := min(sp.room(uint64(s.slot(at.Device).memory)), int(sp.demand.Shape.Blocks)-1)
		total, least = total+room, min(least, room)
	}
	return total-least < int(sp.demand.Shape.Blocks)
}

// checkSeats says that every seat fits its device. A new group has all shards, and a group that resumes holds half of the blocks.
func (s *watch) checkSeats(sp *spec, g scheduler.Grant) {
	w, blocks, shards := s.t.w, int(sp.demand.Shape.Blocks), 1<<g.Division.LogShards
	first, total := 0, 0
	for _, at := range g.Crew {
		room, needed := sp.room(uint64(s.slot(at.Device).memory)), 1
		if at.Shards > 0 {
			needed = (first+at.Shards-1)*blocks/shards - first*blocks/shards + 1
		}
		if first, total = first+at.Shards, total+room; needed > room {
			w.violate("%s: a seat of job %x has %d blocks, but %s has the memory for %d", s.t.v.name, g.Job[:4], needed, at.Device, room)
		}
	}
	if g.Resumes && 2*total < blocks || !g.Resumes && first != shards {
		w.violate("%s: the group of job %x has %d of %d shards, and the memory for %d of %d blocks", s.t.v.name, g.Job[:4], first, shards, total, blocks)
	}
}

// checkRefusal says that a job is not refused for its memory if a group holds it.
func (s *watch) checkRefusal(a scheduler.Ask, verdict scheduler.Verdict) {
	w := s.t.w
	if sp := w.spec(a.Spec); sp != nil && sp.shaped() {
		if w.hit(seenTooLarge); sp.groupHolds(s.memories(s.View()), s.deviceLimit(a.Tenant)) {
			w.violate("%s: job %x is refused, though a group holds it: %s", s.t.v.name, sp.id[:4], verdict.Reason)
		}
	}
}

// audited says that only who has lied is blamed.
func (o *oracle) audited(e scheduler.Audited) {
	for _, d := range e.False {
		if !o.referring {
			o.w.hit(seenOutvoted)
		}
		if o.w.hit(seenBlame); !o.lied[string(d)] {
			o.w.violate("%s is blamed for a row that is not its own", d)
		}
	}
}

// checkGroupAction says that only liars are quarantined, and that no voter is to prove a job that no device holds.
func (s *watch) checkGroupAction(action scheduler.Action) {
	w := s.t.w
	switch a := action.(type) {
	case scheduler.QuarantineDevice:
		if !s.slot(a.Device).liar {
			w.violate("%s: %s is blamed, but has never lied: %s", s.t.v.name, a.Device, a.Reason)
		}
	case scheduler.RunReference:
		if sp := w.spec(fsm.JobID(a.Job)); sp.demand.MemoryBytes > slices.Max(w.memories()) {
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

// apartFor is how long the scheduler prefers other devices to those of a group that had trouble.
const apartFor = 10 * time.Minute

// noteTrouble remembers the devices of a group in which something has gone wrong.
func (s *watch) noteTrouble(r scheduler.Report) {
	if r.Outcome == scheduler.Helped || r.Outcome == scheduler.Proved && len(r.Unreached) == 0 {
		return
	}
	s.troubled[r.Device] = s.t.w.now + apartFor
	for _, l := range s.seats[r.Job] {
		s.troubled[l] = s.t.w.now + apartFor
	}
}
