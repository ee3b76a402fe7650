package scheduler

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// handleWorkerJoined opens a session: what the worker still has is kept or cancelled, what it should
// have and has not is lost.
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
	w.connected = true
	w.level = e.Level
	w.otherRelease = e.OtherRelease
	w.lastSeen = s.now
	s.groups.handleWorkerJoined(w, e)
	w.supportsSplits = !e.NoSplits
	w.outboundOnly = e.OutboundOnly
	w.identity = e.Identity
	w.newcomer = e.Newcomer
	w.keepsWitness = e.KeepsWitness
	w.plans = e.Plans
	s.updateDevices(w, e)

	kept := map[Fence]bool{}
	resident := slices.Clone(e.Resident[:min(len(e.Resident), residentsMax)])
	slices.SortStableFunc(resident, func(a, b Resident) int { return a.adoptionOrder() - b.adoptionOrder() })
	for _, r := range resident {
		if l := s.leases[r.Fence]; l != nil && s.canKeepLease(l, w, r) {
			kept[r.Fence] = true
		}
	}
	for _, d := range w.devices {
		for i := len(d.queue) - 1; i >= 0; i-- {
			const reason = "the worker reconnected without the job"
			switch l := d.queue[i]; {
			case kept[l.fence]:
			case e.Process != w.process:
				s.blame.handleWorkerVanished(l, reason)
			case !l.isCancelled() && slices.ContainsFunc(resident, l.hasRankOf): // The worker has missed its renewed fence.
				s.groups.keepRankAfterExpiry(l)
				s.loseLease(l, "the worker reconnected with an earlier fence")
			default:
				s.loseLease(l, reason)
			}
		}
	}
	w.process, w.draining, w.reclaimAt = e.Process, e.Draining, time.Time{} // The loop above needs those of the last session.
	s.rates.capacityStale = true
	idle := true
	for _, r := range resident {
		if s.keepAdoptOrCancel(w, r, kept) {
			idle = false
		}
	}
	if !w.newcomer {
		s.hadSession[w.id] = true
	}
	if idle {
		s.emit(Directive{Worker: w.id, Order: Idle, Reason: "none of the worker's current work is needed"})
	}
	s.evictUnstarted(w)
}

// updateDevices brings the worker's devices up to date.
func (s *Scheduler) updateDevices(w *worker, e WorkerJoined) {
	offered := map[DeviceID]bool{}
	for _, o := range e.Devices[:min(len(e.Devices), devicesPerWorkerMax)] {
		if !strings.HasPrefix(string(o.ID), string(w.id)+"/") || offered[o.ID] {
			s.recordDecision(Decision{Kind: "refuse", Device: DeviceID(truncateReason(string(o.ID))), Reason: fmt.Sprintf("worker %s may not offer this device", w.id)})
			continue
		}
		offered[o.ID] = true
		build := o.Build
		if build == "" {
			build = e.Build
		}
		d := s.deviceByID[o.ID]
		if d == nil {
			d = &device{id: o.ID, worker: w, rates: &s.rates}
			s.addDevice(d)
		}
		if d.build != build {
			d.drained, d.verified = false, false // it may agree now
		}
		if d.uuid != o.UUID || d.gpuSetAside != o.SetAside {
			d.cellTimes = nil // they were measured on other hardware
		}
		if e.Process != w.process {
			d.keys = nil
		}
		d.kind = o.Kind
		d.build = build
		d.threads = o.Threads
		d.memoryBytes = o.MemoryBytes
		d.uuid = o.UUID
		d.gpuSetAside = o.SetAside
		d.gpuMemory = o.GPU
		d.failures = 0
		d.backoffUntil = time.Time{}
		d.canPause = o.Pauses
		d.isGPU = IsGPU(o.Kind)
		s.applyOfferedRates(d, o)
	}
	for _, d := range slices.Clone(w.devices) {
		if !offered[d.id] {
			s.dropDevice(d, "the worker reconnected without the device")
		}
	}
	s.quarantine.refreshJoinedWorker(w)
}

// canKeepLease tells whether a resident part goes on under its lease.
func (s *Scheduler) canKeepLease(l *lease, w *worker, r Resident) bool {
	return !l.isCancelled() && !l.dismissed && l.device.worker == w && l.device.id == r.Device && l.job.ID == r.Job &&
		!l.device.quarantined && (!l.isBeingRevoked() || r.Started || r.Finished)
}

// keepAdoptOrCancel answers one resident part, and tells whether it is kept.
func (s *Scheduler) keepAdoptOrCancel(w *worker, r Resident, kept map[Fence]bool) bool {
	if kept[r.Fence] {
		delete(kept, r.Fence)
		l := s.leases[r.Fence]
		s.abandonRevocation(l, "the job had already started")
		delete(s.leases, l.fence)
		l.fence = s.nextFence()
		s.leases[l.fence] = l
		s.resumeLease(l, r, "the lease is still valid")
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
	if !r.IsHelper && len(j.leases) > 0 && j.leases[0].isUnfed() { // This comes first, so that a coordinator keeps its helpers.
		s.cancelLease(j.leases[0], "an earlier worker is back, and has the traces")
	}
	if r.Started || r.Finished { // The job's wait in the queue ended under an earlier lease.
		j.waitCounted = true
	}
	var l *lease
	if r.isInGroup() {
		l = s.groups.adopt(j, d, r)
	} else {
		l = s.createLease(j, d, role{})
	}
	l.exclusive = l.exclusive && d.leaseCount() == 1 && !r.Finished // The part began before its job was isolated.
	l.adopted = true
	l.plan = r.Plan
	if r.Started {
		l.markAgeUnknown()
	}
	if r.IsHelper {
		s.resumeLease(l, r, "the device is a helper for a job that has no proof yet")
		return true
	}
	s.counters.Adoptions++
	s.grantedCells += j.Cells
	if j.leasesNeeded() == 0 {
		s.dequeue(j)
	}
	s.requeueIfNeeded(j, "a second device must repeat the proof") // A parked job was not in the queue.
	why = "no other device has the job"
	if j.leasesNeeded() < 0 {
		l.isHedge, why = true, "this attempt began before the job's other attempt"
		s.hedgeCount++
	}
	j.decision = decisionText("adopted from " + string(d.id))
	s.recordDecision(Decision{Kind: "adopt", Job: j.ID, Device: d.id, Fence: l.fence, Reason: why})
	s.resumeLease(l, r, "adopted, because "+why)
	return true
}

func (s *Scheduler) resumeLease(l *lease, r Resident, reason string) {
	s.renewLease(l)
	s.fairness.meterDevice(l.device)
	l.listed = true
	l.finished = r.Finished
	l.setPreemptor(r.isPreemptorOn(l.device, l.job))
	if r.Fed || r.Finished && !r.IsHelper { // A helper may have ended because its witness never came.
		s.attachments.markFed(l)
	}
	if (r.Started || r.Finished) && !l.isUnfed() && l != l.device.preemptor() {
		s.markRunning(l, 0)
	}
	s.emit(Directive{Worker: l.device.worker.id, Fence: r.Fence, Order: KeepComputing, Renewed: l.fence, Reason: reason})
	s.groups.resyncAfterReconnect(l, r)
}

// adoptionOrder orders the parts of a worker for adoption. A device may keep only one, which must be the one with the progress.
func (r Resident) adoptionOrder() int {
	if r.Finished || r.Started && !r.Preempts {
		return 0
	}
	return 1
}

// isPreemptorOn tells whether the part may run while another part of the device is paused. Only a helper is paused for a job
// of another class than consensus. A guest that has outlasted its helper stays a guest, because its worker cannot pause it.
func (r Resident) isPreemptorOn(d *device, j *job) bool {
	isPausedPart := func(l *lease) bool { return l.job != j && l.isRunning() && !l.isCancelled() }
	outlasted := r.Started && !slices.ContainsFunc(d.queue, isPausedPart)
	return r.Preempts && !r.Finished && (j.Class == Consensus || helperOn(d) != nil || outlasted)
}

// whyNotAdoptable says why a resident part that has no lease cannot be adopted, whichever other attempts its job has, or returns "".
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
		return "the part's seat is invalid"
	case !d.mayFit(j) && !(r.isInGroup() && s.groups.maxBlocksOf(d, &j.Job) > 0):
		return "the job does not fit the device"
	case d.leaseCount() >= s.config.QueueDepth || slices.ContainsFunc(d.queue, func(l *lease) bool { return l.exclusive && !l.isCancelled() }) || j.blame.mustRunAlone && d.leaseCount() > 0 && !r.Started:
		return "the device's queue is full"
	case !r.Finished && !j.isAttached() && !(r.isPreemptorOn(d, j) && d.preemptor() == nil) && d.unfinishedStoredCount() >= s.queueDepthOf(d): // only its caller could replace an attached witness
		return "the device is limited to one job at a time until one of its proofs is released"
	}
	return ""
}

// whyNotNeeded says why the job does not need a resident part that has no lease, or returns "".
func (s *Scheduler) whyNotNeeded(j *job, d *device, r Resident) string {
	granted := j.wasLeasedTo(d) && !r.IsHelper || s.mayBeFromEarlierTerm(j, d, r)
	if r.isInGroup() {
		if why := s.groups.whyNotNeeded(j, d, r, granted); why != "" {
			return why
		}
	} else if !granted {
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

// mayBeFromEarlierTerm tells whether an earlier leader can have granted the part. This leader has only
// the worker's word for that, so it accepts the word only from members of that time, and only
// while workers are reconnecting after the election. A worker that was cut off for longer may still bring the progress
// of a long job of that time, in its first session.
func (s *Scheduler) mayBeFromEarlierTerm(j *job, d *device, r Resident) bool {
	late := j.inherited && (r.Started || r.Finished) && s.mayBeLong(j, d) && !s.hadSession[d.worker.id]
	return r.Fence.Term < s.term && !d.worker.newcomer && (s.now.Before(s.adoptUntil) || late)
}
