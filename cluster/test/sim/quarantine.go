package sim

import (
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// The oracle's rules of what quarantine forbids. They are judged by the replicated state, not by what
// the scheduler was told, so they also hold a new leader to the entries of earlier terms.

// checkHolder says that no lease is held by a quarantined device or node, or by a removed worker, and
// that no job is leased whose witness is quarantined, or whose spec is for all tenants that want it.
// The rule applies once the term has heard of every change.
func (s *watch) checkHolder(l tenure) {
	t, state := s.t, s.t.v.state
	if t.unheard > 0 {
		return
	}
	if _, member := state.Member(l.holder.nodeID); !member {
		t.w.violate("%s: %s holds job %x, and was removed", t.v.name, l.device, l.job[:4])
	}
	job := t.w.spec(fsm.JobID(l.job))
	for _, q := range state.Quarantine() {
		switch {
		case q.Kind == fsm.QuarantinedDevice && q.Subject == string(l.device),
			q.Kind == fsm.QuarantinedNode && q.Node == l.holder.nodeID,
			q.Kind == fsm.QuarantinedWitness && q.Subject == job.witnessDigest.String(),
			q.Kind == fsm.QuarantinedSpec && q.Subject == job.id.String() && !wantedBeyond(state, job.id, q.Tenant):
			t.w.violate("%s: %s holds job %x, though the %s is quarantined", t.v.name, l.device, l.job[:4], q.Kind)
		}
	}
}

// wantedBeyond says whether a job is wanted by another tenant.
func wantedBeyond(s *fsm.State, id fsm.JobID, tenant string) bool {
	j, ok := s.Job(id)
	return ok && slices.ContainsFunc(j.Subscriptions, func(x fsm.Subscription) bool { return x.Status == fsm.Active && x.Tenant != tenant })
}

// checkAccusation says that a device is proposed for quarantine when its worker finds its result wrong.
func (s *watch) checkAccusation(r scheduler.Report, actions []scheduler.Action) {
	if r.Code != string(fault.CodeWrongResult) {
		return
	}
	s.t.w.hit(seenAccusation)
	if !slices.ContainsFunc(actions, func(a scheduler.Action) bool {
		q, ok := a.(scheduler.QuarantineDevice)
		return ok && q.Device == r.Device
	}) {
		s.t.w.violate("%s: %s has made a wrong result, and is not accused", s.t.v.name, r.Device)
	}
}

// checkCommand says that nothing quarantined is accepted or released.
func (o *oracle) checkCommand(v *voter, c fsm.Command, r fsm.Result) {
	if len(r.Events) == 0 {
		return
	}
	var job *spec
	switch c := c.(type) {
	case *fsm.SubmitJob:
		job = o.w.spec(r.Job.ID)
		if v.state.SpecQuarantined(c.Tenant, job.id) {
			o.w.violate("job %x is accepted for %s, though the spec is quarantined", job.id[:4], c.Tenant)
		}
	case *fsm.ReleaseJob:
		job = o.w.spec(c.Job)
	default:
		return
	}
	for _, q := range v.state.Quarantine() {
		if q.Kind == fsm.QuarantinedWitness && q.Subject == job.witnessDigest.String() {
			o.w.violate("%T of job %x succeeds, though the witness is quarantined", c, job.id[:4])
		}
	}
}

// quarantineSomething is an operator who distrusts a device, a node, a spec or a witness.
func (w *world) quarantineSomething() {
	if len(w.requests) == 0 {
		return
	}
	w.hit(faultQuarantine)
	o, q := pick(w, w.workers), pick(w, w.requests)
	switch w.rng.IntN(4) {
	case 0:
		w.operate(&fsm.QuarantineDevice{Device: pick(w, o.slots).name, Node: o.nodeID, Reason: "in doubt"})
	case 1:
		w.operate(&fsm.QuarantineNode{Node: o.nodeID, Reason: "in doubt"})
	case 2:
		w.operate(&fsm.QuarantineSpec{Tenant: q.tenant, Spec: fsm.Digest(q.spec.id), Reason: "in doubt"})
	case 3:
		w.operate(&fsm.QuarantineWitness{Witness: q.spec.witnessDigest, Reason: "in doubt"})
		w.later(20*time.Second, func() { w.operate(&fsm.QuarantineWitness{Witness: q.spec.witnessDigest, Lift: true}) })
	}
}
