package scheduler

import (
	"cmp"
	"fmt"
	"time"

	"rpp-node/scheduler/costmodel"
)

// This file tells a user why a job is still queued, or why it runs on only one device.
//
// The scheduler stores its latest decision about a job in job.decision. That alone would often mislead, because a
// placement pass does not look at every queued job. A job behind busy devices might say "queued as ..." for an hour.
// Scheduler.Job therefore calls explain, which compares the job with the present devices, and falls back on the stored
// decision if it finds nothing better:
//
//	the job                              explained by  example
//	is queued, and fits one device       whyNoGrant    all 3 suitable devices are busy
//	is queued, and needs a group         whyWaiting    devices are being held for another job's group
//	runs on one device, without helpers  whyNotJoined  the device lacks the memory to be joined
//
// A group is several devices that share a proof: a coordinator and its helpers. An oversized job, which fits no single
// device, needs a group from the start, and the scheduler collects one by holding devices idle. Other proofs may begin on
// one device, and be joined by helpers later.

// Wait says what a queued job waits for. Code compares this value, and never the text of a reason.
type Wait uint8

// The reasons for waiting. See waitTexts for their texts.
const (
	WaitNone Wait = iota // The job is not queued, or no reason is recorded.
	WaitNew
	WaitRetry
	WaitTurn
	WaitCaller
	WaitFeed
	WaitWorker
	WaitBlocked
	WaitDevice
	WaitFasterDevice
	WaitAllottedDevice // The planned division of jobs among unequal devices (allot.go) keeps the job off a device.
	WaitEmptyDevice    // The job is suspected of causing a failure, so it needs a device to itself.
	WaitEarlierWorker
	WaitCoordinator
	WaitTenantLimit
	WaitOwnGroup
	WaitOtherGroup
	WaitGroup // Devices are held for the job's group, and some still have work.
	WaitGroupDevices
	WaitGroupLimit
	WaitGroupRetry
	WaitOldHelpers
	WaitRecruits // A long job waits for devices that are being freed to help it from the start (recruit.go).
)

// waitTexts has the beginning of each reason's text. explanation.detail continues it.
var waitTexts = [...]string{
	WaitNew:            "queued as ",
	WaitRetry:          "queued again: ",
	WaitTurn:           "waiting in the queue",
	WaitCaller:         "waiting for the caller, which has the traces",
	WaitFeed:           "waiting until the traces of another job of this tenant have reached their worker",
	WaitWorker:         "waiting for a worker: ",
	WaitBlocked:        "waiting: ",
	WaitDevice:         "waiting for a free device: ",
	WaitFasterDevice:   "waiting: the busy devices will finish this job and all other waiting jobs before a free device would finish it",
	WaitAllottedDevice: "waiting for a more suitable device",
	WaitEmptyDevice:    "waiting for ",
	WaitEarlierWorker:  "waiting briefly for a worker that may still be proving the job",
	WaitCoordinator:    "waiting briefly for a coordinator that may still be proving the job",
	WaitTenantLimit:    "waiting for the tenant's limit of ",
	WaitOwnGroup:       "waiting: the tenant's limit on devices is needed for the group of an earlier job",
	WaitOtherGroup:     "waiting behind ",
	WaitGroup:          "waiting for ",
	WaitGroupDevices:   "waiting for devices to become free: ",
	WaitGroupLimit:     "waiting until the tenant's limits allow ",
	WaitGroupRetry:     "waiting briefly, because the last group has lost its helpers",
	WaitOldHelpers:     "waiting for the helpers of the last attempt to stop",
	WaitRecruits:       "waiting briefly for the devices of its group",
}

// explanation is the latest decision about a job, or the reason why it waits. There are three kinds:
//
//   - A reason for waiting has wait set, and detail continues its text in waitTexts.
//   - A plain decision has its whole text in detail.
//   - A decision to prove on one device may also have whyNotSplit.
type explanation struct {
	wait        Wait
	detail      string
	whyNotSplit string // why the proof has begun on only one device, or ""
	other       JobID  // the job that the placeholder OtherJob in the text stands for
}

func (e explanation) String() string {
	if e.whyNotSplit != "" {
		return e.detail + "; not split: " + e.whyNotSplit
	}
	return waitTexts[e.wait] + e.detail
}

// withClause appends a further clause, unless that is empty.
func (e explanation) withClause(clause string) explanation {
	if clause != "" {
		e.detail += "; " + clause
	}
	return e
}

// withOtherJob records the job to which the placeholder OtherJob in the text refers.
func (e explanation) withOtherJob(other JobID) explanation {
	e.other = other
	return e
}

func decisionText(text string) explanation { return explanation{detail: text} }
func waitingFor(w Wait) explanation        { return explanation{wait: w} }

func waitingf(w Wait, format string, args ...any) explanation {
	return explanation{wait: w, detail: fmt.Sprintf(format, args...)}
}

// newJobExplanation is the first decision about a job.
func newJobExplanation(j *job) explanation {
	return explanation{wait: WaitNew, detail: jobKind(j.RateKey, j.Class)}
}

// waitingForGroup explains the wait of an oversized job whose devices have been chosen.
func waitingForGroup(w Wait, j *job, devices []*device) explanation {
	return waitingf(w, "a group of %d devices, because no single device has the %d MiB", len(devices), j.bytesOn(devices[0])>>20)
}

// explain returns what a job's view shows. The reason why a proof has no helpers can change while it runs.
func (s *Scheduler) explain(j *job) explanation {
	if j.state == JobQueued {
		return s.whyWaiting(j)
	}
	e := j.decision
	if e.whyNotSplit != "" && len(j.leases) == 1 {
		e.whyNotSplit = cmp.Or(s.groups.whyNotJoined(j.leases[0]), e.whyNotSplit)
	}
	return e
}

// whyNotJoined returns the reason why the idle devices do not join a long proof that runs on one device. It returns ""
// if it finds no reason, or if no device would be expected to join.
func (p *groups) whyNotJoined(l *lease) string {
	j, d := l.job, l.device
	switch {
	case !p.isSplittable(j):
		return ""
	case j.Cells < p.s.config.SplitCells || l.predictRunTime() < joinableTimeMin: // too short to be worth joining
		return ""
	case !p.s.anyIdle():
		return ""
	case p.excludingRules(d, &j.Job) != 0:
		return p.whyNoCapacity(d, &j.Job)
	}
	// The device must already accept helpers (an open group), or have the memory to coordinate, either by storing
	// all blocks or in frugal mode, which recomputes rows.
	canBeJoined := l.isInOpenGroup() || d.maxBlocks(j) == j.SplitProfile.Blocks || d.canCoordinateFrugally(j)
	if !canBeJoined {
		return whyTooSmallToCoordinate(d, j)
	}
	if why := p.whyNoHelper(d, j, forJoin); why != "" {
		return reasonNoHelper + ": " + why
	}
	return ""
}

// whyTooSmallToCoordinate explains why a device that lacks the memory for all blocks (pieces of the extended rows)
// cannot accept helpers in frugal mode either. That mode saves memory by recomputing rows instead of storing them.
func whyTooSmallToCoordinate(d *device, j *job) string {
	if d.isGPU || j.effectivePlans.First(costmodel.AsFrugalCoordinator) == nil { // Frugal mode is not an option.
		return fmt.Sprintf("the proof cannot be joined, because %s lacks the memory for all its blocks", d.id)
	}
	_, bytes := j.frugalPlan(d)
	mibRoundedUp := (bytes-1)>>20 + 1
	return fmt.Sprintf("the proof cannot be joined, because %s would need %d MiB for that", d.id, mibRoundedUp)
}

// whyWaiting returns the present reason why a queued job has no device. Scheduler.Step skips a job that no free device
// could take, so the job's latest decision may be out of date.
func (s *Scheduler) whyWaiting(j *job) explanation {
	// The latest decision stands if the client that must send the witness is absent, or no device can hold the job.
	if j.caller.absent || !j.strandedSince.IsZero() {
		return j.decision
	}
	// n says how many devices the job needs, and what would stop it even if all devices were idle (need.go). forming is
	// the job, if any, for whose group devices are being held.
	n, t := s.groups.need(&j.Job), j.tenant
	switch forming := s.groups.formingJob; {
	case n.Obstacles == NoDevice && j.decision.wait == WaitNew:
		return explanation{wait: WaitWorker, detail: n.Reason}
	case n.Obstacles == NoDevice: // Workers may be about to reconnect. checkStranded reports it if they do not.
		return j.decision
	case n.Obstacles != 0:
		return explanation{wait: WaitBlocked, detail: n.Reason}
	case len(j.groupState.helpers) > 0: // The job already has helpers, so it does not wait for a new group.
		return j.decision
	case t.limits.Devices > 0 && t.remainingDevices() < n.Devices:
		return waitingf(WaitTenantLimit, "%s: its other jobs use %d, and this job needs %d", plural(t.limits.Devices, "device"), len(t.devices), n.Devices)
	case n.Devices == 1:
		return s.whyNoGrant(j)
	case forming != nil && forming != j:
		return waitingf(WaitOtherGroup, "%s, for whose group devices are being held: %s", OtherJob, n.describeGroup(n.Devices)).withOtherJob(forming.ID)
	case j.grantCount == 0 && j.groupState.devicesNeeded == 0: // It has had no lease, and is not among the pending groups.
		return explanation{wait: WaitGroupDevices, detail: n.describeGroup(n.Devices)}.withClause(s.whyNotInGroup(j))
	}
	return j.decision
}

// whyNotInGroup names a rule that keeps a working device out of the job's group, or returns "".
func (s *Scheduler) whyNotInGroup(j *job) string {
	feasible := s.filter(j, forGroupHold)
	for _, d := range s.devices {
		if d.isInService() && s.groups.maxBlocksOf(d, &j.Job) > 0 && !feasible.allows(d) {
			return feasible.whyRejected(d)
		}
	}
	return ""
}

// whyNoGrant does the work of whyWaiting for a job that fits a single device. It keeps a stored decision that names a
// specific cause. Otherwise it sorts the devices that fit the job into held, busy and excluded devices, and reports the
// first of these kinds that it finds, unless a device could take the job now. A job that is being retried keeps its
// reason, and at most gains a clause.
func (s *Scheduler) whyNoGrant(j *job) explanation {
	wait := j.decision.wait
	isGeneric := wait == WaitNew || wait == WaitTurn || wait == WaitRetry
	if !isGeneric {
		return j.decision
	}
	// The job could wait for an eligible device, and could start now on a grantable device.
	eligible, grantable := s.filter(j, forQueue), s.filter(j, forGrant)
	idleOrHelping := func(d *device) bool { return d.leaseCount() == 0 || helperOn(d) != nil }
	var busy []*device   // could take the job after their present work
	var excluded *device // one of those that a rule excludes, preferably one that is idle or only helping
	held := 0            // could take the job, but are held for another job's group
	for _, d := range s.devices {
		switch {
		case !d.isInService() || !d.fits(j):
			continue
		case eligible.allows(d) && d.leaseCount() > 0:
			busy = append(busy, d)
		case grantable.allows(d): // Nothing keeps the job off this device, so there is nothing to add.
			return j.decision
		case eligible.allows(d) && s.heldForAnother(j, d):
			held++
		case excluded == nil || (idleOrHelping(d) && !idleOrHelping(excluded)):
			excluded = d
		}
	}
	// Name the rule if it keeps the job off a device that could be used now, or if there is no busy device to wait for.
	obstacle := ""
	if excluded != nil && (idleOrHelping(excluded) || len(busy) == 0) {
		obstacle = cmp.Or(eligible.whyRejected(excluded), grantable.whyRejected(excluded))
	}
	switch {
	case j.decision.wait == WaitRetry:
		return j.decision.withClause(obstacle)
	case held > 0:
		return waitingf(WaitDevice, "another job needs a group, and has reserved %s", plural(held, "idle device")).withClause(obstacle)
	case len(busy) > 0:
		return s.explainBusyDevices(busy).withClause(obstacle)
	case obstacle != "":
		return explanation{wait: WaitBlocked, detail: obstacle}
	}
	return j.decision
}

// explainBusyDevices says when the first of some busy devices should be free. The time is in whole minutes, because
// each change of the reason is sent to the job's watchers.
func (s *Scheduler) explainBusyDevices(busy []*device) explanation {
	wait := durationMax
	for _, d := range busy {
		wait = min(wait, s.freeAt(d).Sub(s.now))
	}
	when := "within a minute"
	if wait > time.Minute {
		when = "in about " + plural(int(wait.Round(time.Minute).Minutes()), "minute")
	}
	if len(busy) == 1 {
		return waitingf(WaitDevice, "%s is busy with other jobs, which should end %s", busy[0].id, when)
	}
	return waitingf(WaitDevice, "all %d suitable devices are busy, and the first should be free %s", len(busy), when)
}

// whyNoGroup says why no devices can be held for an oversized job now.
func (p *groups) whyNoGroup(j *job) explanation {
	if n := p.need(&j.Job); n.Obstacles != 0 {
		return explanation{wait: WaitBlocked, detail: n.Reason}
	}
	if p.formingJob != nil && p.formingJob != j {
		return p.explainBehindForming()
	}
	return waitingf(WaitBlocked, "no single device has the memory, and too few devices are available for a group").withClause(p.s.whyNotInGroup(j))
}

func (p *groups) explainBehindForming() explanation {
	return waitingf(WaitBlocked, "no single device has the memory, and devices are being held for the group of %s", OtherJob).withOtherJob(p.formingJob.ID)
}
