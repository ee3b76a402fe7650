package sim

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// The oracle's rules of progress:
//
//  1. Within its tenant's limits, no job is refused or left waiting while a suitable device or group is idle. A device that
//     is held for a group has its own rules in checkholds.go, and checkstealing.go has the rule for running proofs.
//  2. No tenant's use of the queue or of devices causes a refusal for a tenant that is within its share.
//  3. A healthy worker's progress is discarded only by a job's end, pre-emption or another attempt's success. A helper may
//     also make way for other work.
//  4. A quarantine, drain or removal stays in force until an operator ends it. See also checkHolder.
//
// An idle device and discarded progress are findings. A refusal, starvation and a breach of rule 4 are violations.

// Admit holds a refusal against rules 1 and 2.
func (s *watch) Admit(now time.Time, a scheduler.AdmissionRequest) scheduler.Verdict {
	verdict, w := s.Scheduler.Admit(now, a), s.t.w
	if verdict.Code == scheduler.CodeNoDevice {
		s.checkRefusal(a, verdict)
	}
	if verdict.Code != scheduler.CodeOverload && verdict.Code != scheduler.CodeQueueFull {
		return verdict
	}
	v := s.View()
	// The nodes that an aggregation has yet to submit are its tenant's backlog too.
	modest := !w.seams.Aggregates && !slices.ContainsFunc(v.Tenants, func(t scheduler.TenantView) bool { return t.Name == a.Tenant })
	if verdict.Code == scheduler.CodeQueueFull {
		if modest && len(v.Tenants) == 1 && w.config.JobsMax > smallQueue {
			w.violate("%s: %s is within its share, but is refused because %s has filled the queue: %s", s.t.v.name, a.Tenant, v.Tenants[0].Name, verdict.Reason)
		}
		return verdict
	}
	w.hit(seenOverload)
	if modest {
		w.violate("%s: %s is within its share, but is refused: %s", s.t.v.name, a.Tenant, verdict.Reason)
	}
	for _, d := range v.Devices {
		if v.Reserved == 0 && !v.HeldOff && a.Level == 0 && s.idleFor(v, d, a.Tenant, a.MemoryBytes) {
			w.violate("%s: a job of %s is refused while %s is idle: %s", s.t.v.name, a.Tenant, d.ID, verdict.Reason)
		}
	}
	return verdict
}

// smallQueue is the largest queue that keeps no place for other tenants.
const smallQueue = 11

// idleFor tells whether a device is idle, has the memory, and is within the tenant's limit.
func (s *watch) idleFor(v scheduler.View, d scheduler.DeviceView, tenant string, memory uint64) bool {
	if d.Standing != "" || d.Running != (scheduler.JobID{}) || len(d.Waiting) > 0 {
		return false
	}
	limit := int(s.t.v.state.LimitsOf(tenant).Devices)
	if limit > 0 && devicesOf(v, tenant) >= limit {
		return false
	}
	o := s.t.joined[d.Worker]
	return slices.ContainsFunc(o.slots, func(x *slot) bool {
		return x.name == string(d.ID) && uint64(x.memory) >= memory && !o.blocked(x, memory)
	})
}

// checkProgress applies the rules that need a view of the whole cluster.
func (s *watch) checkProgress() {
	w := s.t.w
	if !s.t.v.alive() || s.t.v.state.Counters().Live == 0 {
		s.waiting = nil
		s.heldIdle = nil
		s.held = nil
		s.understaffed = nil
		s.hung = nil
		return
	}
	defer s.memorise()()
	v := s.View()
	idle := slices.DeleteFunc(slices.Clone(v.Devices), func(d scheduler.DeviceView) bool { return !s.idleFor(v, d, "", 0) })
	s.checkWaiting(v, idle)
	s.checkIdle(v, idle)
	if w.checksGroups() {
		s.checkHolds(v)
		s.checkHung(v)
	}
}

// checkWaiting is the rest of rule 1. A job may wait beside an idle device for a worker that may be reconnecting, and
// for the end of a lease that was taken back.
func (s *watch) checkWaiting(v scheduler.View, idle []scheduler.DeviceView) {
	w, before := s.t.w, s.waiting
	s.waiting = map[place]time.Duration{}
	if v.Queued == 0 || len(idle) == 0 {
		return
	}
	for _, j := range s.eagerJobs(v) {
		id := scheduler.JobID(j.ID)
		var suitable []scheduler.DeviceID
		for _, d := range idle {
			if s.idleFor(v, d, j.tenant, j.MemoryBytes) && j.mayHave(d) {
				suitable = append(suitable, d.ID)
			}
		}
		if s.idleGroupFor(v, idle, j) {
			suitable = append(suitable, "a group")
		}
		if len(suitable) == 0 || s.savesForGroup(v, j.tenant, j.ID) {
			continue
		}
		for _, d := range suitable {
			at := place{id, d}
			since, known := before[at]
			if !known {
				since = w.now
			}
			s.waiting[at] = since
			if w.now-since > w.config.JoinGrace+w.config.Lease {
				w.find("%s: job %x is left waiting while %s is idle: %s", s.t.v.name, id[:4], d, j.decision)
			}
		}
	}
}

// eagerJob is a queued job that should take an idle device at once.
type eagerJob struct {
	*fsm.Job
	watch            *watch
	tenant, decision string
}

// eagerJobs lists the queued jobs, without those that have a reason of their own to wait.
func (s *watch) eagerJobs(v scheduler.View) (list []eagerJob) {
	mayWait := map[string]bool{} // tenants whose next job finishes earlier on a faster device, or on a worker that may reconnect
	live := s.liveJobs()
	for _, j := range live {
		job, _ := s.Job(scheduler.JobID(j.ID))
		switch job.Wait {
		case scheduler.WaitFasterDevice, scheduler.WaitAllottedDevice, scheduler.WaitEarlierWorker, scheduler.WaitCoordinator, scheduler.WaitGroupRetry, scheduler.WaitRecruits:
			mayWait[job.Tenant] = true
		}
		// A job that has failed may avoid a device, also after a later attempt was pre-empted. Only the mixed runs know
		// why each attempt has ended.
		sp := s.t.w.spec(j.ID)
		unexplained := s.t.w.mixed == nil && !strings.Contains(job.Decision, "pre-empted")
		failed := job.Attempts > 0 && (sp.mishaps > 0 || sp.distrusted || unexplained)
		if job.State != scheduler.JobQueued || failed || j.IsAggregate() {
			continue
		}
		if !j.Attached || s.mayFeed(v, scheduler.JobID(j.ID), job.Tenant, live) {
			list = append(list, eagerJob{j, s, job.Tenant, job.Decision})
		}
	}
	return slices.DeleteFunc(list, func(j eagerJob) bool { return mayWait[j.tenant] })
}

// mayHave reports whether all measured rates of the device keep the job within the time limit.
func (j eagerJob) mayHave(d scheduler.DeviceView) bool {
	c := j.watch.t.w.config
	for _, rate := range d.Rates { // any order
		if float64(j.Cells)/rate > max(c.TimeLimitMax, c.CircuitTimeLimit).Seconds() {
			return false
		}
	}
	return true
}

// feedsMost is how many of a tenant's attached jobs may get their witness at once.
const feedsMost = 2

// mayFeed reports whether an attached job has its caller, and its tenant has capacity for another feed. A job that waits for a
// group may have a feed kept for it.
func (s *watch) mayFeed(v scheduler.View, id scheduler.JobID, tenant string, live []*fsm.Job) bool {
	feeds := 0
	for _, j := range live {
		job, _ := s.Job(scheduler.JobID(j.ID))
		gathers := job.State == scheduler.JobQueued && scheduler.JobID(j.ID) != id && s.oversized(v, s.t.w.spec(j.ID))
		if j.Attached && job.Tenant == tenant && (job.UnfedOn != "" || gathers) {
			feeds++
		}
	}
	caller := s.callers[id]
	return feeds < feedsMost && caller != nil && caller.seen && v.Now.Sub(caller.since) < s.t.w.config.CallerWait/4
}

// checkDiscard is rule 3, for a part that its worker stops. Work of less than a lease period is not worth protecting.
func (o *oracle) checkDiscard(x *worker, p *workerstate.Part) {
	w := o.w
	s := x.slots[p.Device.Index]
	sp := o.w.spec(p.Job)
	switch reason := x.revoked[p.Fence()]; {
	case p.IsHelper() && strings.Contains(reason, "pre-empted"):
	case strings.Contains(reason, "pre-empted"):
		w.hit(seenPreemption)
		sp.kills = sp.kills + 1
		sp.killed = sp.killed + max(x.ran[p], time.Second)
		sp.longest = max(sp.longest, x.ran[p])
		if most := killsMost * len(w.leaders); sp.kills > most && sp.killed > time.Duration(most)*sp.longest {
			w.violate("job %x starves: it was pre-empted %d times, and has lost %v", p.Job[:4], sp.kills, sp.killed)
		}
	case x.progressOf(p) <= w.config.Lease || sp.kind != good:
	case p.IsHelper() && o.mayRecall(x.members[p], cmp.Or(o.recalls[scheduler.Fence(p.Fence())], reason)):
	case sp.circuit == nil && strings.Contains(reason, "has not made any proof yet"): // The device is far slower than it said.
	case sp.ended || sp.proofs > 0:
	case len(sp.exposed) > 0 && strings.Contains(reason, "has failed a check"): // A suspect must give the job up.
	case w.mixed != nil && w.attempts(sp) >= 2 && !p.IsHelper(): // The scheduler adopts no third attempt.
	case !p.IsHelper() && (w.attempts(sp) == 1 || w.now < sp.seemsAliveUntil) && !x.continuesAlone(p):
	case x.reclaimed || x.gone || x.distrusted || x.nosy || s.troubled || s.faults != (deviceFaults{}):
	default:
		w.find("%s discards %v of progress on job %x: %q", x.name, x.ran[p], p.Job[:4], reason)
	}
}

// progressOf is the time that repeating the part would cost. A member of a group also waits for the others, so its
// progress is at most the time that its device needs for the whole proof.
func (w *worker) progressOf(p *workerstate.Part) time.Duration {
	if p.Group == nil {
		return w.ran[p]
	}
	return min(w.ran[p], w.w.spec(p.Job).timeOn(w.slots[p.Device.Index]))
}

// mayRecall reports whether a helper may lose its results: to other work that needs its device or its place within the
// tenant's limit or a full group, or because its coordinator cannot use them.
func (o *oracle) mayRecall(m *member, reason string) bool {
	lead := m.group.lead
	if lead == nil || m.group.ended || !m.called || m.lost || lead.slot.troubled || lead.worker.reclaimed || lead.worker.distrusted {
		return true
	}
	abandoned := strings.Contains(reason, "coordinator") || strings.Contains(reason, "rank is no longer kept")
	if o.w.attempts(m.group.job) > 1 || abandoned && !lead.worker.hasSession() {
		return true
	}
	if strings.Contains(reason, "does not need this helper") {
		return o.surplus[scheduler.Fence(m.part.Fence())]
	}
	return makesWay(reason)
}

// wasFull reports whether the job's tenant or group was at its limit before the recalls of this step. The scheduler answers
// a returning worker first, and recalls helpers afterwards.
func (s *watch) wasFull(id scheduler.JobID, step []scheduler.Action) bool {
	job, _ := s.Job(id)
	spare := s.spareDevices(s.View(), job.Tenant)
	participantCount := 1 + len(job.Helpers)
	for at, fence := range s.latest { // any order
		recalls := func(a scheduler.Action) bool {
			r, ok := a.(scheduler.Revoke)
			return ok && r.Fence == fence && makesWay(r.Reason)
		}
		if !slices.ContainsFunc(step, recalls) {
			continue
		}
		if other, _ := s.Job(at.job); other.Tenant == job.Tenant {
			spare--
		}
		if at.job == id {
			participantCount++
		}
	}
	return spare <= 0 || participantCount >= participantsMax
}

// makesWay reports whether a helper is recalled for other work.
func makesWay(reason string) bool {
	return slices.ContainsFunc([]string{"another job", "another proof", "needs a group", "a late job"}, func(s string) bool { return strings.Contains(reason, s) })
}

// noteRecall remembers why a helper was recalled. A worker that is cut off learns only later that its part is stale.
func (o *oracle) noteRecall(f scheduler.Fence, reason string) {
	if makesWay(reason) {
		o.recalls[f] = reason
	}
}

// attempts counts the workers that prove the job or coordinate it.
func (w *world) attempts(sp *spec) (n int) {
	for _, o := range w.workers {
		if o.up && slices.ContainsFunc(o.state.Parts(), func(q *workerstate.Part) bool { return q.Job == sp.id && !q.IsHelper() }) {
			n++
		}
	}
	return n
}

// continuesAlone reports whether a part can run beside another attempt, which has the job's helpers.
func (w *worker) continuesAlone(p *workerstate.Part) bool {
	return p.Group == nil || p.Group.Open && w.w.spec(p.Job).demand.MemoryBytes <= uint64(p.Device.MemoryBytes)
}

// hasSession reports whether the present leader hears the worker.
func (w *worker) hasSession() bool {
	v, l := w.w.leading(), w.link
	return v != nil && w.alive() && l != nil && l.welcome && !l.stream.broken && l.stream.voter == v && w.w.now-l.heardAt < w.w.config.SilentAfter
}

// killsMost is how many whole attempts one leader's kills for consensus jobs may cost a job.
const killsMost = 2

// checkDrained is rule 4 for a grant.
func (s *watch) checkDrained(g scheduler.Grant) {
	if m, ok := s.t.v.state.Member(s.t.joined[g.Worker].nodeID); ok && m.Draining && s.t.unheard == 0 {
		s.t.w.violate("%s: %s gets job %x, though it is drained", s.t.v.name, g.Device, g.Job[:4])
	}
}

// checkMeasures is rule 4 for the replicated state. It also notes the jobs and workers that rule 3 no longer protects.
func (o *oracle) checkMeasures(s *fsm.State, c fsm.Command, r fsm.Result) {
	if _, freezes := c.(*fsm.FreezeFamily); freezes {
		for _, sp := range o.w.specs {
			sp.ended = sp.ended || sp.statement.Family == family
		}
	}
	changed := false
	for _, e := range r.Events {
		changed = changed || e.Kind == fsm.QuarantineChanged || e.Kind == fsm.MembersChanged
		if e.Kind == fsm.JobChanged && e.State != fsm.Accepted {
			o.w.spec(e.Job).ended = true
		}
	}
	if !changed {
		return
	}
	for _, q := range s.Quarantine() {
		for _, x := range o.w.workers {
			x.distrusted = x.distrusted || x.nodeID == q.Node
		}
		for _, sp := range o.w.specs {
			sp.ended = sp.ended || q.Subject == sp.witnessDigest.String() || q.Subject == sp.id.String()
		}
	}
	now := measuresOf(s)
	for _, measure := range o.measures {
		if !slices.Contains(now, measure) && !endsMeasures(c) {
			o.w.violate("%T ends %s", c, measure)
		}
	}
	o.measures = now
}

// endsMeasures tells whether a command may end a quarantine or a drain.
func endsMeasures(c fsm.Command) bool {
	switch c.(type) {
	case *fsm.LiftQuarantine, *fsm.Drain, *fsm.RemoveMember:
		return true
	}
	return false
}

// measuresOf lists the quarantines and drains of workers.
func measuresOf(s *fsm.State) (list []string) {
	for _, q := range s.Quarantine() {
		if q.Kind == fsm.QuarantinedDevice || q.Kind == fsm.QuarantinedNode {
			list = append(list, "the quarantine of "+q.Subject)
		}
	}
	for _, m := range s.Members() {
		if m.Draining {
			list = append(list, "the drain of "+m.Name)
		}
	}
	return list
}
