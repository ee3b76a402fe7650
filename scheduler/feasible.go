package scheduler

import (
	"fmt"
	"slices"
	"time"
)

// Many decisions put a job on a device: a grant, a steal, a hedge, and so on. So that they agree on what is allowed,
// this file has one table of rules, each of which can keep a job off a device. A decision names its purpose, drops the
// devices that a rule for that purpose rejects (filter.go), and ranks the rest. For example, the rule "responsive"
// keeps a grant away from a silent device. It exempts forCapacity, so the device still counts when a job is admitted.
//
// A part is one device's work for a job: the whole proof, or a share of a proof that a group (a coordinator and its
// helpers) makes together. A lease is the scheduler's record of a part. A job is suspected if it may have caused a
// failure. occupancyRules explains reserved and held devices.

// purpose says why a job is compared with a device. Purposes can be combined into a set.
type purpose uint16

const (
	forCapacity     purpose = 1 << iota // The device could hold the whole job, even if another device is better.
	forLater                            // The device could prove the job, now or after a while.
	forQueue                            // The job could wait until the device has finished its current parts.
	forGrant                            // The device gets the job now.
	forSteal                            // The device takes the unstarted job from another device.
	forHedge                            // The device makes a second, parallel attempt at a late job.
	forReserve                          // The device is emptied for a suspected job.
	forPreempt                          // The device's long part is paused or killed for the job.
	forDisplace                         // The device's work as a helper is paused or recalled for the job.
	forGroupHold                        // The device is held for the group of a job that fits no single device.
	forParticipant                      // The device begins a part in a group now.
	forJoin                             // The device could help with the running proof, once it is empty.
	forBusyTakeover                     // The busy device replaces a coordinator, as only former helpers have the traces.

	// ignoringTransient are the purposes that ignore conditions which end by themselves.
	ignoringTransient = forCapacity | forLater
	// inGroup are the purposes that give the device only a share of the proof.
	inGroup = forGroupHold | forParticipant | forJoin | forBusyTakeover
)

// rule is one condition that keeps a job off a device. It applies to every purpose, unless its entry in the table sets
// either onlyPurposes or exemptPurposes.
type rule struct {
	name           string  // as in the table of docs/internals/scheduling.md
	onlyPurposes   purpose // The rule applies to these purposes alone.
	exemptPurposes purpose // The rule does not apply to these purposes.
	// appliesTo, which may be nil, reports whether the rule applies to the job at all.
	appliesTo func(*job) bool
	rejects   func(*Scheduler, *job, *device) bool   // true if the job may not use the device
	reason    func(*Scheduler, *job, *device) string // explains a rejection to the user
}

// reasonWithDevice returns a reason that consists of the device's name and a text.
func reasonWithDevice(text string) func(*Scheduler, *job, *device) string {
	return func(_ *Scheduler, _ *job, d *device) string { return string(d.id) + " " + text }
}

// rules has at most 64 entries, because a filter has one bit for each. The first rule that rejects a device gives the
// reason.
var rules []rule

// init fills the table. An initial value for the variable would be an initialisation cycle, because some rules use a
// filter, which reads the table.
func init() {
	rules = slices.Concat(deviceRules(), jobRules(), groupMemberRules(), occupancyRules())
	for i := range rules {
		if r := &rules[i]; r.onlyPurposes != 0 {
			r.exemptPurposes = ^r.onlyPurposes // A filter reads only exemptPurposes.
		}
	}
}

// These rules have constants for their names, because groups.need skips them and checks their subjects in more detail.
const (
	ruleInService  = "in service"
	ruleWholeProof = "whole proof"
)

// deviceRules are about the device's condition and abilities. A GPU may be shared by several devices, its slots. A
// worker that is to be reclaimed shuts down at an announced time.
func deviceRules() []rule {
	return []rule{{
		name:    ruleInService,
		rejects: func(_ *Scheduler, _ *job, d *device) bool { return !d.isInService() },
		reason: func(s *Scheduler, _ *job, d *device) string {
			return fmt.Sprintf("%s takes no work (%s)", d.id, s.whyNoWork(d))
		},
	}, {
		name:           ruleWholeProof,
		exemptPurposes: inGroup, // See the rule "share of a proof".
		rejects:        func(_ *Scheduler, j *job, d *device) bool { return !d.fits(j) },
		reason:         reasonWithDevice("lacks the memory or the software version for the job"),
	}, {
		name:           "responsive",
		exemptPurposes: ignoringTransient,
		rejects:        func(s *Scheduler, _ *job, d *device) bool { return !s.isResponsive(d) },
		reason: func(s *Scheduler, _ *job, d *device) string {
			if s.now.Before(d.backoffUntil) {
				return fmt.Sprintf("%s is pausing after a failure", d.id)
			}
			return fmt.Sprintf("%s does not answer", d.id)
		},
	}, {
		name:           "hardware",
		exemptPurposes: forCapacity | inGroup, // A slow member of a group gets fewer shards.
		rejects:        (*Scheduler).hasMoreCapableDevice,
		reason:         reasonWithDevice("lacks a feature that the circuit needs, or would exceed the time limit"),
	}, {
		name:           "free GPU",
		exemptPurposes: ignoringTransient | forGroupHold, // A group that is being formed waits for busy devices anyway.
		rejects:        func(s *Scheduler, _ *job, d *device) bool { return s.isGPUTakenByOtherSlot(d) },
		reason:         reasonWithDevice("is a slot of a GPU that a long job needs for itself"),
	}, {
		name:           "ends in time",
		exemptPurposes: ignoringTransient | forPreempt | inGroup, // See the next rule.
		rejects: func(s *Scheduler, j *job, d *device) bool {
			return !d.worker.reclaimAt.IsZero() && !d.isBeforeReclaim(s.predictFinishWithoutHelper(d, j))
		},
		reason: reasonWithDevice("will be reclaimed before the job would finish"),
	}, {
		name:         "not reclaimed",
		onlyPurposes: forPreempt | inGroup, // Only these put other work at risk.
		rejects:      func(_ *Scheduler, _ *job, d *device) bool { return !d.worker.reclaimAt.IsZero() },
		reason:       func(_ *Scheduler, _ *job, d *device) string { return string(d.worker.id) + " will soon be reclaimed" },
	}}
}

// jobRules are about the job's tenant and its other attempts.
func jobRules() []rule {
	hasFailed := func(j *job) bool { return len(j.blame.avoided) > 0 }
	return []rule{{
		name:      "no failed check",
		appliesTo: func(j *job) bool { return j.Suspects != nil },
		rejects:   func(_ *Scheduler, j *job, d *device) bool { return j.Suspects.has(d.worker.id) },
		reason:    reasonWithDevice("belongs to a worker that may have caused a failed check of this hiding proof"),
	}, {
		name:           "tenant's limit",
		exemptPurposes: ignoringTransient | inGroup, // The limit bounds the size of a group instead.
		appliesTo:      func(j *job) bool { return j.tenant.limits.Devices > 0 },
		rejects:        func(_ *Scheduler, j *job, d *device) bool { return !j.tenant.mayUse(d) },
		reason:         reasonWithDevice("would exceed the tenant's limit on devices"),
	}, {
		// A device gets one attempt at a job. If two proofs are to be compared, they must come from different workers.
		name:           "one attempt",
		exemptPurposes: ignoringTransient | inGroup, // The members of a group share one attempt.
		appliesTo:      func(j *job) bool { return len(j.leases)+len(j.checks.roundResults) > 0 },
		rejects:        func(_ *Scheduler, j *job, d *device) bool { return j.hasAttemptOn(d) },
		reason:         reasonWithDevice("cannot check the proof of its own worker"),
	}, {
		name:         "other worker",
		onlyPurposes: forHedge, // The cause of a delay is often the machine.
		rejects:      func(_ *Scheduler, j *job, d *device) bool { return j.hasLeaseOnWorker(d.worker) },
		reason:       reasonWithDevice("belongs to the worker that is late"),
	}, {
		name:           "best retry",
		exemptPurposes: ignoringTransient | inGroup, // A group ranks such devices last.
		appliesTo:      hasFailed,
		rejects:        (*Scheduler).hasBetterRetryDevice,
		reason:         reasonWithDevice("is likely to repeat the failure of an earlier attempt"),
	}, {
		name:         "no failure",
		onlyPurposes: forSteal | forHedge | forJoin, // These are optional, so they are not worth a risk.
		appliesTo:    hasFailed,
		rejects:      func(_ *Scheduler, j *job, d *device) bool { return j.blame.avoids(d) },
		reason:       reasonWithDevice("belongs to a worker on which the job has failed"),
	}, {
		name:           "suspects apart",
		exemptPurposes: ignoringTransient,
		appliesTo:      (*job).isSuspectedOfKillingWorkers,
		rejects:        func(_ *Scheduler, j *job, d *device) bool { return j.workerHasOtherSuspect(d.worker) },
		reason:         reasonWithDevice("belongs to a worker with another job that is suspected of killing workers"),
	}}
}

// groupMemberRules apply only to the members of groups.
func groupMemberRules() []rule {
	return []rule{{
		name:         "share of a proof",
		onlyPurposes: inGroup,
		rejects:      func(s *Scheduler, j *job, d *device) bool { return s.groups.maxBlocksOf(d, &j.Job) == 0 },
		reason:       func(s *Scheduler, j *job, d *device) string { return s.groups.whyNoCapacity(d, &j.Job) },
	}, {
		name:         "reliable member",
		onlyPurposes: forParticipant | forJoin, // Not forGroupHold: such a job may have no other devices.
		rejects:      func(s *Scheduler, _ *job, d *device) bool { return s.now.Before(d.excludedUntil) },
		reason:       reasonWithDevice("has recently failed in a group"),
	}, {
		// A member must not wait for the other slots of its GPU. A whole job may, as its predicted end includes the wait.
		name:         "whole GPU",
		onlyPurposes: forParticipant | forJoin,
		rejects: func(s *Scheduler, j *job, d *device) bool {
			return s.waitForGPU(d, j) > 0 || d.wouldOvertakeOtherSlot(j)
		},
		reason: reasonWithDevice("needs its whole GPU for the job, but another slot has a job"),
	}}
}

// occupancyRules are about the other jobs that have the device, or wait for it. A job can claim a device ahead of
// time in two ways:
//
//   - The device is reserved while it is emptied for a job that must run alone, as it is suspected of causing a failure.
//   - The device is held while a group is formed for a job that fits no single device. No other group may use it ("not
//     held"). Only a job of the most urgent class, Consensus, may take it away ("urgent on held"). Whole jobs may fill
//     its idle time ("backfill").
func occupancyRules() []rule {
	held := reasonWithDevice("is held for the group of another job")
	return []rule{{
		name:           "not reserved",
		exemptPurposes: ignoringTransient | forQueue | forReserve, // An older suspected job takes a reservation over.
		rejects:        (*Scheduler).reservedForAnother,
		reason:         reasonWithDevice("is being emptied for a suspected job"),
	}, {
		name:         "not held",
		onlyPurposes: inGroup,
		rejects:      (*Scheduler).heldForAnother,
		reason:       held,
	}, {
		name:         "urgent on held",
		onlyPurposes: forReserve | forDisplace, // The group would lose the device.
		appliesTo:    func(j *job) bool { return j.Class != Consensus },
		rejects:      (*Scheduler).heldForAnother,
		reason:       held,
	}, {
		name:         "backfill",
		onlyPurposes: forGrant | forSteal | forHedge | forReserve,
		rejects:      func(s *Scheduler, j *job, d *device) bool { return !s.groups.admitsDespiteHold(d, j) },
		reason:       held,
	}, {
		name:         "space in queue",
		onlyPurposes: forGrant | forSteal, // Only these queue the job behind other parts.
		rejects:      func(s *Scheduler, j *job, d *device) bool { return d.leaseCount() > 0 && !s.canQueueOn(j, d) },
		reason:       reasonWithDevice("is busy"),
	}, {
		name:         "empty",
		onlyPurposes: forParticipant, // The other members would wait for it.
		rejects:      func(_ *Scheduler, _ *job, d *device) bool { return d.leaseCount() > 0 },
		reason:       reasonWithDevice("is still busy"),
	}, {
		name: "only a preemptor",
		// The only part that the device may have is a preemptor (the job for which the former helper was paused),
		// because a preemptor has its own process. Any other part would replace the helper's traces.
		onlyPurposes: forBusyTakeover,
		rejects: func(_ *Scheduler, _ *job, d *device) bool {
			if d.leaseCount() == 1 {
				return !slices.ContainsFunc(d.queue, (*lease).isPreemptor)
			}
			return d.leaseCount() > 1
		},
		reason: reasonWithDevice("is busy with another job"),
	}}
}

// reservedForAnother reports whether the device is being emptied for another job. The job whose group is being formed
// ignores such a reservation unless it is for a consensus job, because the group would lose all its holds if it could
// not replace a device.
func (s *Scheduler) reservedForAnother(j *job, d *device) bool {
	k := d.reservedFor
	if k == nil || k == j {
		return false
	}
	return j != s.groups.formingJob || k.Class == Consensus
}

func (s *Scheduler) heldForAnother(j *job, d *device) bool {
	k := s.groups.heldFor(d)
	return k != nil && k != j
}

// canQueueOn reports whether the job may wait behind the device's parts. A device that is late takes no job that another
// device could prove, because revokeFromLateDevices would revoke that job at once.
func (s *Scheduler) canQueueOn(j *job, d *device) bool {
	if j.blame.mustRunAlone || !s.canTakeLease(d) {
		return false
	}
	if s.isRunningLate(d) && s.hasUntriedDeviceBesides(j, d) {
		return false
	}
	return s.attachments.hasCapacityFor(d, j)
}

// predictFinishWithoutHelper is like predictFinish, but assumes that a helper on the device is paused or recalled, so
// that the job starts at once.
func (s *Scheduler) predictFinishWithoutHelper(d *device, j *job) time.Time {
	if helperOn(d) != nil {
		return s.now.Add(d.predictRunTime(j))
	}
	return s.predictFinish(d, j)
}

// supports reports whether the device's own hardware has every feature that the job needs, and enough memory in large
// enough buffers.
func (d *device) supports(j *job) bool {
	return j.Needs&^d.features == 0 && !j.exceedsBuffer(d) && !j.fallsBackToCPU(d)
}

// hasMoreCapableDevice reports whether d is unsuitable for the job, and a better device exists. d is unsuitable if it
// does not support the job, or would reach the longest time limit. Without a better device, d stays allowed, so that
// a fleet of GPUs strands no job: a GPU can prove the job on the CPU of its host.
func (s *Scheduler) hasMoreCapableDevice(j *job, d *device) bool {
	if d.supports(j) && !s.exceedsLongestLimit(d, j) {
		return false
	}
	capable := s.filter(j, forCapacity)
	return slices.ContainsFunc(s.devices, func(e *device) bool {
		if !e.supports(j) || !capable.allows(e) || j.blame.avoids(e) {
			return false
		}
		if !d.supports(j) {
			return true
		}
		// d is only too slow, so e must be known to be fast enough.
		return s.isTrusted(e) && !s.exceedsLongestLimit(e, j)
	})
}

// hasBetterRetryDevice reports whether a job that has failed has a better device than d for its next attempt. It tests
// d for four drawbacks, the worst first. A drawback counts only if the job has an alternative without it.
func (s *Scheduler) hasBetterRetryDevice(j *job, d *device) bool {
	tooSmall := func(e *device) bool { return j.exhaustedBytes() > 0 && e.memoryBytes <= j.exhaustedBytes() }
	// canAvoid reports whether the job has an alternative without the drawback. A device that is too small is no
	// alternative to one that is large enough.
	canAvoid := func(drawback func(*device) bool) bool {
		return s.hasAlternative(j, func(e *device) bool { return drawback(e) || (tooSmall(e) && !tooSmall(d)) })
	}

	// 1. The device has no more memory than the job has already exhausted.
	if tooSmall(d) && canAvoid(tooSmall) {
		return true
	}
	// The other drawbacks concern only the workers on which the job has failed.
	onFailedWorker := j.blame.avoids
	if !onFailedWorker(d) {
		return false
	}
	// 2. The voters have rejected a proof from the device's worker.
	onRejectedWorker := func(e *device) bool { return e.worker.id == j.checks.rejectedFrom }
	if onRejectedWorker(d) && canAvoid(onRejectedWorker) {
		return true
	}
	// 3. The job has failed on the device's worker.
	if canAvoid(onFailedWorker) {
		return true
	}
	// 4. The job has failed on the device itself. The alternative must not bring in drawback 2.
	isFailedDevice := func(e *device) bool { return slices.Contains(j.blame.avoided, e.id) }
	if onRejectedWorker(d) {
		return isFailedDevice(d) && canAvoid(isFailedDevice)
	}
	return isFailedDevice(d) && canAvoid(func(e *device) bool { return isFailedDevice(e) || onRejectedWorker(e) })
}

// hasAlternative reports whether a device that is not excluded could make a further attempt at the job, now or soon.
func (s *Scheduler) hasAlternative(j *job, excluded func(*device) bool) bool {
	later := s.filter(j, forLater)
	return slices.ContainsFunc(s.devices, func(d *device) bool { return !excluded(d) && !j.hasAttemptOn(d) && later.allows(d) })
}

// hasUntriedWorker reports whether the job has an alternative on a worker on which it has not failed.
func (s *Scheduler) hasUntriedWorker(j *job) bool { return s.hasAlternative(j, j.blame.avoids) }

// hasUntriedDeviceBesides is like hasUntriedWorker, but also excludes one device.
func (s *Scheduler) hasUntriedDeviceBesides(j *job, this *device) bool {
	return s.hasAlternative(j, func(d *device) bool { return d == this || j.blame.avoids(d) })
}
