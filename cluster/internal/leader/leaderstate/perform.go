package leaderstate

import (
	"fmt"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/scheduler"
)

// The scheduler is a state machine that takes events and returns actions. This file has the loop that drives it (step),
// and turns each action into messages to workers, proposals to the Raft log, or other effects.

// suspensionGapMin is the gap between two steps which shows that the process or its machine was suspended.
const suspensionGapMin = tickIntervalMax + 3*time.Second

// detectSuspension sends the event Resumed to the scheduler if more than suspensionGapMin has passed since the previous
// call. The event can close sessions, so a caller must run detectSuspension before it looks up a session.
func (t *Term) detectSuspension() {
	last := t.lastStepAt
	t.lastStepAt = t.cfg.Now()
	if !last.IsZero() && t.lastStepAt.Sub(last) > suspensionGapMin {
		t.step(scheduler.Resumed{})
	}
}

// step passes an event to the scheduler, and performs the resulting actions. An action may call step again. Such a
// nested call only queues its event, so that all actions of one event are performed before the scheduler gets the next
// event.
func (t *Term) step(e scheduler.Event) {
	t.detectSuspension()
	t.events = append(t.events, e)
	if len(t.events) > 1 {
		return // a nested call: the outer call's loop processes the event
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
	for _, d := range decisions {
		t.cfg.Decided(fsm.JobID(d.Job))
	}
	if len(decisions) > 0 || counters != t.observedCounters {
		t.cfg.Observer.Decided(decisions, t.observedCounters, counters)
		t.observedCounters = counters
	}
}

// perform carries out one action of the scheduler.
func (t *Term) perform(a scheduler.Action) {
	switch a := a.(type) {
	case scheduler.WakeAt:
		t.schedulerTickAt = a.At
	case scheduler.Grant:
		t.sendGrant(a)
		t.cfg.Decided(fsm.JobID(a.Job)) // One step can make more grants than TakeDecisions returns.
	case scheduler.Regroup:
		t.sendRegroup(a)
	case scheduler.Revoke:
		// A conditional revocation leaves the lease in place until the worker answers with Dropped.
		if !a.IfUnstarted {
			t.endLease(a.Fence, "revoked: "+a.Reason)
		}
		// Recoverable means that the lease of a long-running part (a device's work on a job) has expired. Closing the
		// session, instead of sending the revocation, makes the worker reconnect and announce the part again, so that
		// its work can be kept.
		if s := t.sessions[a.Worker]; s != nil && a.Recoverable {
			t.emit(CloseSession{s, errHeartbeatTimeout})
			t.Leave(s, errHeartbeatTimeout)
		}
		t.send(a.Worker, revokeMessage(a)) // This does nothing if the session has just been closed.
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

// performProposal carries out the actions that change the replicated state, by proposing a command to the Raft log.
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

// quarantineDevice proposes to exclude a faulty device from work. If possible, the log entry names the device's GPU by
// its UUID instead of the device. The scheduler has already quarantined the device under the device's own name, but the
// command that later lifts the quarantine will use the name in the log entry. If the names differ, quarantineDevice
// therefore moves the scheduler's quarantine to the GPU's name.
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

// failJob proposes the failure of a job. The inputs of an aggregation's node are proofs that the cluster has already
// verified, so a recursive job that finds its input invalid fails with CodeVerifiersDisagree.
func (t *Term) failJob(a scheduler.Fail) {
	c := &fsm.FailJob{Job: fsm.JobID(a.Job), AcceptIndex: t.acceptIndexes[fsm.JobID(a.Job)], Code: failureCode(a.Code), Reason: a.Reason}
	if a.Code == scheduler.CodeInvalidWitness {
		what := "witness"
		if j := t.replicatedJob(c.Job); j != nil && jobspec.KindOfJob(&j.Statement).Recursive {
			what, c.Code = "child", fault.CodeVerifiersDisagree
			c.Reason = fsm.TruncateReason(fmt.Sprintf("program %s refuses a proof that the cluster has verified: %s", j.Variant, a.Reason))
		}
		t.observeRefusedInput(what, c.Job)
	}
	t.propose(t.withViolation(c))
}
