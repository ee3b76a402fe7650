package sim

import (
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// What follows holds the scheduler's actions against what its doc promises.

// Step shows the oracle what goes in and what comes out.
func (s *watch) Step(now time.Time, e scheduler.Event) []scheduler.Action {
	o, lives := s.t.w.oracle, false
	switch e := e.(type) {
	case scheduler.Report:
		lives = o.heard(s.t, e)
		if e.Code == string(fault.CodeCorrupt) {
			o.w.hit(seenLie)
		}
	case scheduler.WorkerJoined:
		s.builds[e.Worker] = e.Build
	case scheduler.Audited:
		o.audited(e)
	case scheduler.JobAccepted:
		j, _ := s.t.v.state.Job(fsm.JobID(e.Job.ID))
		s.lives[e.Job.ID] = j.AcceptIndex
	}
	if accepted, ok := e.(scheduler.JobAccepted); ok { // A simulated circuit has no definition that the leader could model.
		accepted.Job.Plans = o.w.spec(fsm.JobID(accepted.Job.ID)).plans()
		accepted.Job.Hides = o.w.hides(o.w.spec(fsm.JobID(accepted.Job.ID)))
		e = accepted
	}
	s.learnSuspects(e, lives)
	actions := s.checkAttached(now, e, lives, func() []scheduler.Action { return s.Scheduler.Step(now, e) })
	o.stepped(s.t, e, lives, actions)
	s.checkSuspects(e, lives, actions)
	if o.w.checksGroups() {
		s.checkGroupStep(e, actions)
	}
	return actions
}

// heard says, before a report is stepped, whether its lease lives.
func (o *oracle) heard(t *term, r scheduler.Report) bool {
	v, ok := o.terms[t].Job(r.Job)
	return ok && slices.Contains(slices.Concat(v.Devices, v.Helpers), r.Device) && o.terms[t].latest[place{r.Job, r.Device}] == r.Fence
}

// stepped looks at one step of a term's scheduler; lives says of a report whether its lease
// lived before.
func (o *oracle) stepped(t *term, e scheduler.Event, lives bool, actions []scheduler.Action) {
	w, watch := o.w, o.terms[t]
	if r, ok := e.(scheduler.ProofRejected); ok {
		watch.repeat[r.Job] = rejected{w.now, watch.proved[r.Job]}
		w.spec(fsm.JobID(r.Job)).distrusted = true
		w.hit(seenRepeat)
	}
	discarded := false
	if w.trace != nil {
		o.show(t, e, actions)
	}
	for _, a := range actions {
		switch a := a.(type) {
		case scheduler.Grant:
			watch.leased(a)
			if a.Participants != nil && a.Participants[0].Fence != a.Fence {
				o.fence(t, a.Fence)
				watch.latest[place{a.Job, a.Device}] = a.Fence
				if a.Joins {
					watch.joined(a)
				}
				continue
			}
			o.granted(t, place{a.Job, a.Device}, a.Fence)
			if len(a.Participants) > 1 || a.Resumes {
				watch.checkGroupGrant(a, actions)
			}
		case scheduler.Directive:
			if a.Order == scheduler.CancelStale {
				t.joined[a.Worker].revoked[workerstate.Fence(a.Fence)] = a.Reason
				if r := residentOf(e, a.Fence); r.IsHelper {
					o.surplus[a.Fence] = watch.wasFull(r.Job, actions)
				}
			}
			if a.Order == scheduler.KeepComputing {
				w.hit(seenAdopted)
				o.fence(t, a.Renewed)
				r := residentOf(e, a.Fence)
				watch.latest[place{r.Job, r.Device}] = a.Renewed
				watch.renewed(a, r)
			}
		case scheduler.Revoke:
			o.noteRecall(a.Fence, a.Reason)
		case scheduler.Lost:
			o.noteRecall(a.Fence, a.Reason)
		case scheduler.Assembled:
			watch.proved[a.Job] = a.Device
		case scheduler.Discard:
			discarded = true
		}
	}
	w.mix(uint64(len(actions)))
	r, ok := e.(scheduler.Report)
	switch {
	case !ok:
	case !lives && !discarded:
		w.violate("%s: a report under fence %v, which is no living lease of job %x on %s, is heard", t.v.name, r.Fence, r.Job[:4], r.Device)
	case !lives:
		w.hit(seenStaleReport)
	default:
		watch.checkAccusation(r, actions)
	}
}

// show writes a step to the trace.
func (o *oracle) show(t *term, e scheduler.Event, actions []scheduler.Action) {
	switch e := e.(type) {
	case scheduler.Tick, scheduler.Heartbeat:
	default:
		o.w.tracef("%s %T %+v", t.v.name, e, e)
	}
	for _, a := range actions {
		switch a := a.(type) {
		case scheduler.WakeAt, scheduler.Renew:
		default:
			o.w.tracef("%s    %T %+v", t.v.name, a, a)
		}
	}
}

// residentOf finds what a worker announced under a fence.
func residentOf(e scheduler.Event, f scheduler.Fence) scheduler.Resident {
	j, _ := e.(scheduler.WorkerJoined)
	for _, r := range j.Resident {
		if r.Fence == f {
			return r
		}
	}
	return scheduler.Resident{}
}

// fence says that fences grow, and are of the leader's term.
func (o *oracle) fence(t *term, f scheduler.Fence) {
	watch := o.terms[t]
	if f.Term != t.number || !watch.last.Less(f) {
		o.w.violate("%s: fence %v after %v in term %d", t.v.name, f, watch.last, t.number)
	}
	watch.last = f
	o.w.mix(f.Sequence)
}

// granted says that a job has one lease, or two of which the scheduler says why.
func (o *oracle) granted(t *term, p place, f scheduler.Fence) {
	w, watch := o.w, o.terms[t]
	o.fence(t, f)
	watch.latest[p] = f
	v, _ := o.terms[t].Job(p.job)
	b := watch.grants[p.job]
	if b == nil || w.now-b.since > time.Second {
		b = &burst{since: w.now}
		watch.grants[p.job] = b
	}
	b.count++
	if b.count == grantsMost {
		w.violate("%s: job %x is granted %d times within a second: %s", t.v.name, p.job[:4], grantsMost, v.Decision)
	}
	if strings.HasPrefix(v.Decision, "stolen") {
		w.hit(seenSteal)
	}
	if len(v.Devices) < 2 {
		return
	}
	devices := slices.Compact(slices.Sorted(slices.Values(v.Devices)))
	if len(devices) != len(v.Devices) || len(devices) > 2 {
		w.violate("%s: job %x is leased to %v", t.v.name, p.job[:4], v.Devices)
	}
	if _, ok := watch.repeat[p.job]; ok {
		return
	}
	if !slices.ContainsFunc(o.terms[t].View().Decisions, func(d scheduler.Decision) bool {
		return d.Kind == "hedge" && d.Job == p.job
	}) {
		w.violate("%s: job %x is leased to %v, and is neither hedged nor repeated", t.v.name, p.job[:4], v.Devices)
	}
	w.hit(seenHedge)
}

// welcomed says that every part that a worker has kept gets an answer, once.
func (o *oracle) welcomed(l *link, m *internalv1.Welcome) {
	for _, r := range l.Hello.GetHello().Resident {
		n := 0
		for _, d := range m.Directives {
			if workerstate.FenceOf(d.Fence) == workerstate.FenceOf(r.Fence) {
				n++
			}
		}
		if n != 1 {
			o.w.violate("%s: part %v of %s gets %d answers", m.Leader, workerstate.FenceOf(r.Fence), l.w.name, n)
		}
	}
}

// grantsMost is how often a job may be granted within a second before it is handed to and
// fro for nothing.
const grantsMost = 10

// partsMost is more leases than a term may remember: those of a job are forgotten with it.
const partsMost = 400

// reportedAgain looks at an old report that answers a new lease.
func (o *oracle) reportedAgain(w *worker, p *workerstate.Part, term uint64) {
	w.w.hit(seenRepeatedReport)
	for t, watch := range o.terms { // any order: a term has one leader
		r, ok := watch.repeat[scheduler.JobID(p.Job)]
		if ok && t.number == term && w.ended[p] < r.at && p.Device.Name == string(r.device) {
			w.w.violate("%s reports its old proof of job %x, which it is to repeat", w.name, p.Job[:4])
		}
	}
}

// audit looks at what is bounded.
func (o *oracle) audit() {
	w := o.w
	for _, v := range w.voters {
		t := v.term
		if t == nil {
			continue
		}
		if err := t.CheckInvariants(); err != nil {
			w.violate("%s: %v", v.name, err)
		}
		o.terms[t].checkAccess()
		o.terms[t].checkProgress()
		if n, _ := t.RetainedCounts(); n > max(partsMost, 4*len(w.workers)) {
			w.violate("%s still tracks %d parts", v.name, n)
		}
	}
	for _, x := range w.workers {
		for _, d := range x.state.Devices {
			if d.WaitingCount() > workerstate.MaxWaiting {
				w.violate("%s has %d parts waiting", d.Name, d.WaitingCount())
			}
		}
	}
	if len(w.queue) > 100_000 {
		w.violate("%d events are planned", len(w.queue))
	}
}
