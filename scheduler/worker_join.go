package scheduler

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// A worker keeps computing while it is disconnected. Meanwhile its leases may expire, or a new leader may be elected,
// which has no record of them. Starting again would waste that work, so a worker that connects lists what it still has,
// and the leader saves as much as it can.
//
// A part is one device's work on a job, and the parts in the worker's list are called resident. A lease is the leader's
// record of a part, and a fence (fencing token) is the ID of a lease. The leader matches the two by fence:
//
//	resident part  valid lease  result
//	yes            yes          kept: the lease gets a new fence
//	yes            no           adopted under a new lease, unless whyNotAdoptable or whyNotNeeded objects
//	yes            no           otherwise cancelled
//	no             yes          the lease is lost, and the job is queued again if necessary
//
// For example, a worker is proving job A when the leader changes. The new leader has A in its queue. When the worker
// connects, the leader adopts the part, takes A out of the queue, and sends the Directive KeepComputing. Had A been
// cancelled in the meantime, the Directive would be CancelStale.
//
// Two kinds of job need extra care:
//
//   - A split proof has a group of parts: a coordinator and its helpers, each with a rank (its index in the group).
//     Only the coordinator's part counts as an attempt at the job.
//   - The witness of an attached job is not stored in the cluster. The submitting program feeds (sends) it to the
//     worker, and the lease is unfed until then.

// handleWorkerJoined opens a worker's session, updates its devices, and reconciles its resident parts with its leases.
func (s *Scheduler) handleWorkerJoined(e WorkerJoined) {
	w := s.workers[e.Worker]
	if w == nil {
		if len(s.workers) >= workersMax {
			s.recordDecision(Decision{Kind: "refuse", Reason: fmt.Sprintf("worker %s is refused: the limit is %d workers", e.Worker, workersMax)})
			return
		}
		w = &worker{id: e.Worker, link: linkState{backoffs: map[WorkerID]connectionBackoff{}}}
		s.workers[e.Worker] = w
	}
	s.noteReachable()
	s.blame.handleWorkerReappeared(workerProcess{w.id, e.Process})
	s.openSession(w, e)
	s.updateDevices(w, e)

	resident := slices.Clone(e.Resident[:min(len(e.Resident), residentsMax)])
	slices.SortStableFunc(resident, func(a, b Resident) int { return a.adoptionOrder() - b.adoptionOrder() })
	kept := s.fencesToKeep(w, resident)
	s.endLeasesNotKept(w, e.Process, resident, kept)
	// These fields are updated only here, because endLeasesNotKept needs the values of the previous session.
	w.process = e.Process
	w.draining = e.Draining
	w.reclaimAt = time.Time{}
	s.rates.capacityStale = true
	anyContinues := false
	for _, r := range resident {
		continues := s.keepAdoptOrCancel(w, r, kept)
		anyContinues = anyContinues || continues
	}
	if !w.newcomer {
		s.hadSession[w.id] = true
	}
	if !anyContinues {
		s.emit(Directive{Worker: w.id, Order: Idle, Reason: "none of the worker's current work is needed"})
	}
	s.evictFromLeavingDevices(w)
}

// openSession marks a worker as connected, and records what it says about itself.
func (s *Scheduler) openSession(w *worker, e WorkerJoined) {
	w.connected = true
	w.level = e.Level
	w.otherRelease = e.OtherRelease
	w.lastSeen = s.now
	s.groups.handleWorkerJoined(w, e)
	w.supportsSplits = !e.NoSplits
	w.outboundOnly = e.OutboundOnly
	if e.Process != w.process {
		w.relayTime, w.leastRelayTime = 0, 0
	}
	w.noteRelayTime(e.RelayTime)
	w.identity = e.Identity
	w.newcomer = e.Newcomer
	w.keepsWitness = e.KeepsWitness
	w.plans = e.Plans
}

// fencesToKeep returns the fences of the leases under which resident parts may continue.
func (s *Scheduler) fencesToKeep(w *worker, resident []Resident) map[Fence]bool {
	kept := map[Fence]bool{}
	for _, r := range resident {
		if l := s.leases[r.Fence]; l != nil && s.canKeepLease(l, w, r) {
			kept[r.Fence] = true
		}
	}
	return kept
}

// endLeasesNotKept ends the worker's leases whose fences are not in kept. w.process must still be the process of the
// previous session.
func (s *Scheduler) endLeasesNotKept(w *worker, newProcess uint64, resident []Resident, kept map[Fence]bool) {
	for _, d := range w.devices {
		// The loop runs backwards, because ending a lease removes it from the queue.
		for i := len(d.queue) - 1; i >= 0; i-- {
			const reason = "the worker reconnected without the job"
			switch l := d.queue[i]; {
			case kept[l.fence]: // keepLease will continue it.
			case newProcess != w.process: // The worker has restarted, perhaps because of this job.
				s.blame.handleWorkerVanished(l, reason)
			case !l.isCancelled() && slices.ContainsFunc(resident, l.hasRankOf):
				// The worker has the part, but under an old fence, because it missed the Directive with the new one.
				s.groups.keepRankAfterExpiry(l)
				s.loseLease(l, "the worker reconnected with an earlier fence")
			default:
				s.loseLease(l, reason)
			}
		}
	}
}

// updateDevices adds, updates and removes the worker's devices to match those that it offers. A device's ID must begin
// with the worker's name, so that a worker cannot claim another worker's device.
func (s *Scheduler) updateDevices(w *worker, e WorkerJoined) {
	offered := map[DeviceID]bool{}
	for _, o := range e.Devices[:min(len(e.Devices), devicesPerWorkerMax)] {
		if !strings.HasPrefix(string(o.ID), string(w.id)+"/") || offered[o.ID] {
			s.recordDecision(Decision{Kind: "refuse", Device: DeviceID(truncateReason(string(o.ID))), Reason: fmt.Sprintf("worker %s may not offer this device", w.id)})
			continue
		}
		offered[o.ID] = true
		s.applyDeviceOffer(w, e, o)
	}
	for _, d := range slices.Clone(w.devices) {
		if !offered[d.id] {
			s.dropDevice(d, "the worker reconnected without the device")
		}
	}
	s.quarantine.refreshJoinedWorker(w)
}

// applyDeviceOffer creates or updates one offered device, and forgets what no longer applies to it.
func (s *Scheduler) applyDeviceOffer(w *worker, e WorkerJoined, offer Device) {
	build := offer.Build
	if build == "" {
		build = e.Build
	}
	d := s.deviceByID[offer.ID]
	if d == nil {
		d = &device{id: offer.ID, worker: w, rates: &s.rates, rateHistory: map[int]*rateHistory{}}
		s.addDevice(d)
	}
	if d.build != build {
		d.drained, d.verified = false, false // What was learnt about the old build no longer applies.
	}
	if d.uuid != offer.UUID || d.gpuSetAside != offer.SetAside {
		d.cellTimes = nil // The rates were measured on other hardware.
		clear(d.rateHistory)
	}
	if e.Process != w.process {
		d.keys = nil // A restart has emptied the device's cache of proving keys.
	}
	d.kind = offer.Kind
	d.build = build
	d.threads = offer.Threads
	d.memoryBytes = offer.MemoryBytes
	d.uuid = offer.UUID
	d.gpuSetAside = offer.SetAside
	d.gpuMemory = offer.GPU
	d.failures = 0
	d.backoffUntil = time.Time{}
	d.canPause = offer.Pauses
	d.isGPU = IsGPU(offer.Kind)
	s.applyOfferedRates(d, offer)
}

// canKeepLease reports whether a resident part may continue under its existing lease.
func (s *Scheduler) canKeepLease(l *lease, w *worker, r Resident) bool {
	matches := l.device.worker == w && l.device.id == r.Device && l.job.ID == r.Job
	stillWanted := !l.isCancelled() && !l.dismissed && !l.device.quarantined
	// The leader has asked for the part back unless it has started. It has not, so the request takes effect.
	revokedUnstarted := l.isBeingRevoked() && !r.Started && !r.Finished
	return matches && stillWanted && !revokedUnstarted
}

// keepAdoptOrCancel decides about one resident part, and sends the worker the Directive for it. It reports whether the
// part continues. kept has the fences of the leases that stay valid; the part's fence is removed from it.
func (s *Scheduler) keepAdoptOrCancel(w *worker, r Resident, kept map[Fence]bool) bool {
	if kept[r.Fence] {
		delete(kept, r.Fence)
		s.keepLease(s.leases[r.Fence], r)
		return true
	}
	j, d := s.jobs[r.Job], s.deviceByID[r.Device]
	why := s.whyNotAdoptable(w, r)
	if why == "" {
		why = s.whyNotNeeded(j, d, r)
	}
	if why != "" {
		s.emit(Directive{Worker: w.id, Fence: r.Fence, Order: CancelStale, Reason: why})
		s.suspicion.addSuspects(s.suspicion.failedCheckInResident(w, r))
		return false
	}
	s.adoptResident(j, d, r)
	return true
}

// keepLease continues a resident part under its existing lease, which gets a new fence.
func (s *Scheduler) keepLease(l *lease, r Resident) {
	s.abandonRevocation(l, "the job had already started")
	delete(s.leases, l.fence)
	l.fence = s.nextFence()
	s.leases[l.fence] = l
	s.resumeLease(l, r, "the lease is still valid")
}

// adoptResident continues a resident part under a new lease. Unless the part is a helper, it counts as an attempt.
func (s *Scheduler) adoptResident(j *job, d *device, r Resident) {
	l := s.createAdoptedLease(j, d, r)
	if r.IsHelper {
		s.resumeLease(l, r, "the device is a helper for a job that has no proof yet")
		return
	}
	s.counters.Adoptions++
	s.grantedCells += j.Cells
	if j.leasesNeeded() == 0 {
		s.dequeue(j)
	}
	s.requeueIfNeeded(j, "a second device must repeat the proof") // The job may not have been in the queue.
	why := "no other device has the job"
	// If the job now has one attempt too many, the adopted attempt counts as a hedge (a parallel second attempt).
	if j.leasesNeeded() < 0 {
		l.isHedge = true
		why = "this attempt began before the job's other attempt"
		s.hedgeCount++
	}
	j.decision = decisionText("adopted from " + string(d.id))
	s.recordDecision(Decision{Kind: "adopt", Job: j.ID, Device: d.id, Fence: l.fence, Reason: why})
	s.resumeLease(l, r, "adopted, because "+why)
}

// createAdoptedLease creates the lease for a resident part that is being adopted.
func (s *Scheduler) createAdoptedLease(j *job, d *device, r Resident) *lease {
	// An attempt that still waits for its witness yields to this part. It is cancelled before the adoption, so that an
	// adopted coordinator keeps its helpers.
	if !r.IsHelper && len(j.leases) > 0 && j.leases[0].isUnfed() {
		s.cancelLease(j.leases[0], "an earlier worker is back, and has the traces")
	}
	if r.hasBegun() { // The job's wait in the queue ended under an earlier lease.
		j.waitCounted = true
	}
	var l *lease
	if r.isInGroup() {
		l = s.groups.adopt(j, d, r)
	} else {
		l = s.createLease(j, d, role{})
	}
	// The part may have begun before its job had to run alone, so it may share the device with other parts.
	l.exclusive = l.exclusive && d.leaseCount() == 1 && !r.Finished
	l.adopted = true
	l.plan = r.Plan
	if r.Started {
		l.markAgeUnknown()
	}
	return l
}

// resumeLease renews a kept or adopted lease, copies the resident part's state into it, and orders the worker to
// continue.
func (s *Scheduler) resumeLease(l *lease, r Resident, reason string) {
	s.renewLease(l)
	s.fairness.meterDevice(l.device)
	l.listed = true
	l.finished = r.Finished
	l.setPreemptor(r.isPreemptorOn(l.device, l.job))
	// A finished part must have had its witness, unless it is a helper, which may end because the witness never came.
	gotWitness := r.Fed || (r.Finished && !r.IsHelper)
	if gotWitness {
		s.attachments.markFed(l)
	}
	if r.hasBegun() && !l.isUnfed() && l != l.device.preemptor() {
		s.markRunning(l, 0)
	}
	s.emit(Directive{Worker: l.device.worker.id, Fence: r.Fence, Order: KeepComputing, Renewed: l.fence, Reason: reason})
	s.groups.resyncAfterReconnect(l, r)
}

// hasBegun reports whether the part has left the worker's queue: it has started or finished.
func (r Resident) hasBegun() bool { return r.Started || r.Finished }

// adoptionOrder is the sort key for adopting a worker's parts. Finished parts, and started parts other than preemptors,
// come first, because a device may be allowed to keep only one part.
func (r Resident) adoptionOrder() int {
	if r.Finished || (r.Started && !r.Preempts) {
		return 0
	}
	return 1
}

// isPreemptorOn reports whether to record the part as a preemptor: an urgent part for which the device pauses another.
// The worker must say so, the part must be unfinished, and one of these must hold:
//   - The job has the most urgent class, Consensus, which may pause any part.
//   - The device has a helper, which other jobs may pause too.
//   - The part has started and has outlasted the paused part. It stays a preemptor, because its worker cannot pause it.
func (r Resident) isPreemptorOn(d *device, j *job) bool {
	isPausedPart := func(l *lease) bool { return l.job != j && l.isRunning() && !l.isCancelled() }
	outlasted := r.Started && !slices.ContainsFunc(d.queue, isPausedPart)
	if !r.Preempts || r.Finished {
		return false
	}
	return j.Class == Consensus || helperOn(d) != nil || outlasted
}

// whyNotAdoptable returns the reason why a resident part without a lease cannot be adopted, or "" if it can. It ignores
// the job's other attempts, which whyNotNeeded considers.
func (s *Scheduler) whyNotAdoptable(w *worker, r Resident) string {
	j, d := s.jobs[r.Job], s.deviceByID[r.Device]
	switch {
	case j == nil:
		return "the job is unknown or has ended"
	case d == nil || d.worker != w:
		return "the worker does not offer the device"
	case d.quarantined || d.drained:
		return "the device may not receive work"
	case j.Suspects.has(w.id):
		return "the worker may have caused a failed check of this hiding proof"
	case r.Fence.Term > s.term:
		return "the fence is from a later term"
	case r.isInGroup() && !r.hasValidRank():
		return "the part's rank is invalid"
	case !s.residentFitsDevice(j, d, r):
		return "the job does not fit the device"
	case s.isQueueFullFor(j, d, r):
		return "the device's queue is full"
	case s.exceedsUntrustedDepth(j, d, r):
		return "the device is limited to one job at a time until one of its proofs is released"
	}
	return ""
}

// residentFitsDevice reports whether the device may fit the whole job or, for a part of a split proof, at least one
// block of the job's rows.
func (s *Scheduler) residentFitsDevice(j *job, d *device, r Resident) bool {
	return d.mayFit(j) || (r.isInGroup() && s.groups.maxBlocksOf(d, &j.Job) > 0)
}

// isQueueFullFor reports whether the device's queue cannot take a resident part, because the queue is at its limit, or
// because one of the jobs must run alone.
func (s *Scheduler) isQueueFullFor(j *job, d *device, r Resident) bool {
	isExclusive := func(l *lease) bool { return l.exclusive && !l.isCancelled() }
	if d.leaseCount() >= s.config.QueueDepth || slices.ContainsFunc(d.queue, isExclusive) {
		return true
	}
	return j.blame.mustRunAlone && d.leaseCount() > 0 && !r.Started
}

// exceedsUntrustedDepth reports whether adopting the part would give the device more unfinished parts than queueDepthOf
// allows. A device that is not trusted yet, because none of its proofs has been released, may have only one.
//
// Finished parts and the device's first preemptor are exempt. So is an attached job, because only the submitting
// program could send its witness again.
func (s *Scheduler) exceedsUntrustedDepth(j *job, d *device, r Resident) bool {
	if r.Finished || j.isAttached() {
		return false
	}
	isFirstPreemptor := r.isPreemptorOn(d, j) && d.preemptor() == nil
	return !isFirstPreemptor && d.unfinishedStoredCount() >= s.queueDepthOf(d)
}

// whyNotNeeded says why the job does not need a resident part that has no lease, or returns "".
func (s *Scheduler) whyNotNeeded(j *job, d *device, r Resident) string {
	// A worker could list any job, so there must be a reason to believe that a leader has granted it the part.
	claimIsCredible := (j.wasLeasedTo(d) && !r.IsHelper) || s.mayBeFromEarlierTerm(j, d, r)
	if r.isInGroup() {
		if why := s.groups.whyNotNeeded(j, d, r, claimIsCredible); why != "" {
			return why
		}
	} else if !claimIsCredible {
		return "the job was not granted to this device"
	}
	switch {
	case !r.IsHelper && j.leasesNeeded() <= 0 && !s.hasHeadStart(j, d, r):
		return "the job is " + j.state.String() + " without this device"
	case j.hasAttemptOn(d):
		return "the device already has the job"
	}
	return ""
}

// mayBeFromEarlierTerm reports whether to believe a worker's claim that an earlier leader granted the part. This leader
// cannot verify the claim, so it believes only a worker that was already a member, and only in two cases:
//   - The workers are still reconnecting after the election (until s.adoptUntil).
//   - The worker comes later, but in its first session of this term, and has begun a long job from an earlier term.
func (s *Scheduler) mayBeFromEarlierTerm(j *job, d *device, r Resident) bool {
	hasLongProgress := j.inherited && r.hasBegun() && s.mayBeLong(j, d)
	acceptedLate := hasLongProgress && !s.hadSession[d.worker.id]
	plausible := r.Fence.Term < s.term && !d.worker.newcomer
	return plausible && (s.now.Before(s.adoptUntil) || acceptedLate)
}
