package leaderstate

import (
	"fmt"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/jobspec"
	"rpp-node/scheduler"
)

// suspensionGapMin is the gap between two steps which shows that the process or its machine was suspended.
const suspensionGapMin = tickIntervalMax + 3*time.Second

// detectSuspension tells the scheduler of such a gap. That can end sessions, so it must precede the use of a session.
func (t *Term) detectSuspension() {
	last := t.lastStepAt
	t.lastStepAt = t.cfg.Now()
	if !last.IsZero() && t.lastStepAt.Sub(last) > suspensionGapMin {
		t.step(scheduler.Resumed{})
	}
}

// step lets the scheduler decide about an event, and does what it says. An event that comes
// of an action waits until the actions before it are done.
func (t *Term) step(e scheduler.Event) {
	t.detectSuspension()
	t.events = append(t.events, e)
	if len(t.events) > 1 {
		return // within the loop below
	}
	for ; len(t.events) > 0; t.events = t.events[1:] {
		for _, a := range t.scheduler.Step(t.cfg.Now(), t.events[0]) {
			t.perform(a)
		}
		t.observeDecisions()
	}
}

// observeDecisions passes the scheduler's new decisions and counts to the observer.
func (t *Term) observeDecisions() {
	decisions, counters := t.scheduler.TakeDecisions()
	if len(decisions) > 0 || counters != t.observedCounters {
		t.cfg.Observer.Decided(decisions, t.observedCounters, counters)
		t.observedCounters = counters
	}
}

// perform does one thing that the scheduler decided.
func (t *Term) perform(a scheduler.Action) {
	switch a := a.(type) {
	case scheduler.WakeAt:
		t.schedulerTickAt = a.At
	case scheduler.Grant:
		t.sendGrant(a)
	case scheduler.Regroup:
		t.sendRegroup(a)
	case scheduler.Revoke:
		if !a.IfUnstarted {
			t.endLease(a.Fence, "revoked: "+a.Reason)
		}
		if s := t.sessions[a.Worker]; s != nil && a.Recoverable {
			t.emit(CloseSession{s, errHeartbeatTimeout})
			t.Leave(s, errHeartbeatTimeout)
		}
		t.send(a.Worker, revokeMessage(a))
	case scheduler.Lost:
		t.endLease(a.Fence, "lost: "+a.Reason)
	case scheduler.Renew:
		t.sendRenewal(a)
	case scheduler.Directive:
		t.addDirective(a)
	case scheduler.Assembled:
		t.beginRelease(a)
	case scheduler.Discard:
		t.cfg.Log.Debug("report discarded", "fence", a.Fence, "reason", a.Reason)
		t.ackReport(a.Fence)
	case scheduler.RunReference:
		t.startReference(a)
	case scheduler.DrainDevice:
		t.cfg.Log.Warn("device drained", "device", a.Device, "reason", a.Reason)
	default:
		t.performProposal(a)
	}
}

// performProposal proposes what only the whole cluster can decide.
func (t *Term) performProposal(a scheduler.Action) {
	switch a := a.(type) {
	case scheduler.Fail:
		t.failJob(a)
	case scheduler.QuarantineSpec:
		t.propose(&fsm.QuarantineSpec{Tenant: a.Tenant, Spec: a.Spec, Reason: a.Reason})
	case scheduler.RecordSuspects:
		t.recordSuspects(a)
	case scheduler.CloseIntake:
		t.propose(&fsm.CloseIntake{Tenant: a.Tenant, UntilMS: a.Until.UnixMilli(), Reason: a.Reason})
	case scheduler.QuarantineDevice:
		t.quarantineDevice(a)
	case scheduler.QuarantineNode:
		t.propose(&fsm.QuarantineNode{Node: t.nodeOf(a.Worker), Reason: a.Reason})
	}
}

// quarantineDevice proposes the quarantine of a device, or of its card if that is possible. The scheduler has
// noted the device's name. It must hold the name in the entry instead, because a lift will give that name.
func (t *Term) quarantineDevice(a scheduler.QuarantineDevice) {
	c := &fsm.QuarantineDevice{Node: t.nodeOf(a.Worker), Reason: a.Reason}
	t.cfg.State.View(func(s *fsm.State) { c.Device = s.DeviceSubject(string(a.Device), string(a.GPUID)) })
	if c.Device != string(a.Device) {
		c.Reason = fsm.TruncateReason(fmt.Sprintf("as device %s: %s", a.Device, a.Reason))
		t.step(scheduler.DeviceQuarantined{Device: a.GPUID})
		t.step(scheduler.DeviceLifted{Device: a.Device})
	}
	t.propose(c)
}

// failJob proposes the scheduler's verdict on a job. The input of a node or an import has been verified, so
// if the job finds that input invalid, neither its tenant nor a device is at fault.
func (t *Term) failJob(a scheduler.Fail) {
	c := &fsm.FailJob{Job: fsm.JobID(a.Job), AcceptIndex: t.acceptIndexes[fsm.JobID(a.Job)], Code: failureCode(a.Code), Reason: a.Reason}
	if a.Code == scheduler.CodeInvalidWitness {
		what := "witness"
		if j := t.job(c.Job); j != nil && jobspec.KindOfJob(&j.Statement).Recursive {
			what, c.Code = "child", fault.CodeVerifiersDisagree
			c.Reason = fsm.TruncateReason(fmt.Sprintf("program %s refuses a proof that the cluster has verified: %s", j.Variant, a.Reason))
		}
		t.observeRefusedInput(what, c.Job)
	}
	t.propose(t.withViolation(c))
}
