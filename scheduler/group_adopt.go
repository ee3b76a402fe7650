package scheduler

import (
	"cmp"
	"slices"
	"time"
)

// A worker keeps computing when its lease expires or the leader changes, and that work should not be wasted. When the
// worker reconnects, it announces each part (its work on a job) that it still has, called a resident part. The leader
// may adopt the part: give it a new lease.
//
// This file adopts the parts of a group, whose devices share one proof. Such a part must also get back its rank, its
// index in the group. Rank 0 is the coordinator, and the others are its helpers. For each announced part without a
// lease, the scheduler asks whyNotNeeded, and calls adopt only if there is no objection. A rank is in one of three states:
//
//	present  missingSince is zero, and Left is false
//	missing  missingSince is set: the rank is reserved until its worker reconnects
//	left     Left is true: the rank is no longer in use
//
// If the leader is the same, it still knows the group, and may have reserved the rank (keepRankAfterExpiry). A new
// leader rebuilds the group from the lists of participants that the workers announce (learnParticipants). A helper's
// list may be out of date, so the group is confirmed only by the coordinator's. For example, A coordinates B and C, and
// only A knows that C has left. After an election, they reconnect in this order:
//
//	announcement             A        B        C        result
//	B lists A, B, C          missing  present  missing  B is adopted, and the job waits for A
//	A lists A, B, C (left)   present  present  left     A is adopted, and the group is confirmed
//	C lists A, B, C          present  present  left     C is refused
//
// The lists are matched by the fence (the lease ID) of the coordinator's first grant, which identifies the group.

// keepRankAfterExpiry reserves the rank of a part whose lease has expired or was lost in a reconnection, because its
// worker may still be proving. It does so only if repeating the job may take longer than a lease period (mayBeLong).
func (p *groups) keepRankAfterExpiry(l *lease) {
	mayBeWorking := l.group != nil && l.mayBeRunning(p.s.now) && !l.dismissed
	if mayBeWorking && p.s.mayBeLong(l.job, l.device) {
		l.group.participants[l.rank].missingSince = p.s.now
		l.group.participants[l.rank].leaseExpiredHere = true
		// If a coordinator's helpers have lost it too, the leader waits only briefly for it. One of them may take over,
		// but they do not keep their traces for long.
		lostByAllHelpers := l.unreachable && !l.job.hasHelpers(l.group)
		if lostByAllHelpers {
			l.job.groupState.coordinatorLost = l.group
		}
	}
}

// awaitsCoordinator reports whether the lease belongs to a group whose coordinator has not reconnected yet.
func (l *lease) awaitsCoordinator() bool {
	return l.group != nil && len(l.job.leases) == 0 && l.group.isRankReserved(0)
}

// isRankReserved reports whether the participant of that rank is missing, and is expected to reconnect.
func (g *group) isRankReserved(rank int) bool { return !g.participants[rank].missingSince.IsZero() }

// isInGroup reports whether the part belongs to a group, which may have only one participant.
func (r Resident) isInGroup() bool { return r.IsHelper || r.IsCoordinator || r.Open }

// hasValidRank reports whether the announcement is consistent: the list of participants has the part's device at the
// part's rank, and the part is a helper exactly if that rank is not 0.
func (r Resident) hasValidRank() bool {
	inRange := r.Rank < len(r.Participants) && len(r.Participants) <= RanksMax
	return inRange && r.Participants[r.Rank].Device == r.Device && r.IsHelper == (r.Rank > 0)
}

// groupOf returns the group to which a resident part belongs, or nil if that is not the job's latest group.
func (j *job) groupOf(part Resident) *group {
	latest := j.groupState.latest
	if latest == nil || len(part.Participants) == 0 {
		return nil
	}
	if latest.participants[0].Fence == part.Participants[0].Fence {
		return latest
	}
	return nil
}

// hasRankOf reports whether a resident part has the same job, group and rank as the lease of a coordinator or helper.
func (l *lease) hasRankOf(part Resident) bool {
	return l.isSplit() && part.Job == l.job.ID && l.job.groupOf(part) == l.group && part.Rank == l.rank
}

// hasHelpers reports whether the job has live helpers in the group g.
func (j *job) hasHelpers(g *group) bool {
	return slices.ContainsFunc(j.groupState.helpers, func(l *lease) bool { return !l.isCancelled() && l.group == g })
}

// hasOtherGroup reports whether the job has live helpers in a group other than g.
func (j *job) hasOtherGroup(g *group) bool {
	return slices.ContainsFunc(j.groupState.helpers, func(l *lease) bool { return !l.isCancelled() && l.group != g })
}

// hasConnectedAttempt reports whether a connected worker proves or coordinates the job. An attempt on a disconnected
// worker does not count, because that worker may have crashed.
func (j *job) hasConnectedAttempt() bool {
	return slices.ContainsFunc(j.leases, func(l *lease) bool { return l.device.worker.connected })
}

// expectsReturnOf reports whether the group has reserved a rank for the resident part.
func (g *group) expectsReturnOf(part Resident) bool {
	return part.Rank < len(g.participants) && g.participants[part.Rank].Device == part.Device && g.isRankReserved(part.Rank)
}

// whyNotNeeded returns the reason for not adopting a resident part of a group, or "" if there is no such reason.
//
// The leader does not take a worker's word that it was given the part. It needs either a rank that is reserved for the
// device, or the caller's evidence, granted: this leader has leased the job to the device and the part is not a helper,
// or an earlier leader may have granted the part.
func (p *groups) whyNotNeeded(j *job, d *device, part Resident, granted bool) string {
	known := j.groupOf(part)
	awaited := known != nil && known.expectsReturnOf(part)
	otherGroup := j.hasOtherGroup(known)
	// A reserved rank is evidence of a grant too, unless this leader knows of it only from a helper's list.
	rankIsCertain := awaited && (known.confirmed || known.participants[part.Rank].leaseExpiredHere)
	if !granted && !rankIsCertain {
		return "the job was not granted to this device"
	}
	// While the helpers of another group wait for their own coordinator or for a takeover, this coordinator is worth
	// adopting only if it has made progress and needs no helpers.
	competesWithHelpers := part.IsCoordinator && otherGroup && len(j.leases) == 0
	if competesWithHelpers && !(part.hasProgress(j) && part.canFinishAlone(j, d)) {
		return "the job has another group"
	}
	if !part.IsHelper {
		return ""
	}
	acceptsHelpers := j.state.isUnproved() && len(j.groupState.helpers) < ParticipantsMax-1 && !otherGroup
	if !acceptsHelpers || !j.tenant.mayUse(d) {
		return "the job does not need this helper"
	}
	return p.whyHelperCannotRejoin(j, known, part)
}

// whyHelperCannotRejoin returns the reason why a resident helper cannot have its rank back, or "" if it can. known is
// the helper's group, or nil if that is not the job's latest group.
func (p *groups) whyHelperCannotRejoin(j *job, known *group, part Resident) string {
	if known == nil {
		superseded := j.groupState.latest != nil || j.hasConnectedAttempt()
		// A part of this term was granted by this leader, which would still know the group if it were the latest.
		if superseded || part.Fence.Term == p.s.term {
			return "the helper's group has ended"
		}
		return "" // The helper is the first of its group to reconnect after an election.
	}
	coordinatorExists := known.isRankReserved(0) || j.coordinator(known) != nil
	if !coordinatorExists {
		return "the coordinator is gone"
	}
	extendsProvisionalList := !known.confirmed && part.Rank >= len(known.participants)
	if known.expectsReturnOf(part) || extendsProvisionalList {
		return ""
	}
	return "the helper's rank is no longer kept"
}

// adopt gives a resident part of a group a new lease with its former rank.
func (p *groups) adopt(j *job, d *device, part Resident) *lease {
	known := j.groupOf(part)
	if known == nil {
		known = &group{division: part.Division, open: part.Open, frugal: part.Frugal}
	}
	p.learnParticipants(known, part)
	participant := &known.participants[part.Rank]
	participant.missingSince = time.Time{}
	participant.Left = false
	j.groupState.coordinatorLost = nil
	if part.IsCoordinator {
		if j.hasOtherGroup(known) {
			// The job's helpers work for another group, so this coordinator continues alone, as a second attempt.
			known.markLeftFrom(1)
		} else if j.groupState.latest != known {
			j.groupState.latest, j.groupState.takeoverCandidates = known, nil
		}
	}
	leaseRole := role{roleKind: j.adoptedRoleKind(known, part), group: known, rank: part.Rank}
	leaseRole.peakBytes = participantBytes(j, d, leaseRole, participant.Shards)
	l := p.s.createLease(j, d, leaseRole)
	known.resetTimeFraction(part)
	if part.IsHelper {
		p.waitForCoordinator(j)
	} else {
		p.cancelUnlistedHelpers(l, known)
	}
	return l
}

// resetTimeFraction discards the group's predicted speed, because the adopted part has changed its members.
//
// A timeFraction of 0.5 means that the group needs half the time of the coordinator alone. The coordinator's predicted
// end still rests on that figure, so it is saved in predictedFraction. If the new members need 0.25, updatePredictedEnd
// can then rescale the prediction by the ratio of the two.
func (g *group) resetTimeFraction(adopted Resident) {
	if adopted.IsHelper {
		g.predictedFraction = cmp.Or(g.predictedFraction, g.timeFraction)
	} else {
		g.predictedFraction = 1 // The coordinator's new lease predicts the time of the whole proof.
	}
	g.timeFraction = 0
}

// waitForCoordinator is called when a helper has been adopted. If no connected worker proves the job, the coordinator
// may still be running. Setting orphanedSince then delays a new attempt, so that the coordinator can reconnect.
func (p *groups) waitForCoordinator(j *job) {
	if j.hasConnectedAttempt() {
		return
	}
	alreadyWaiting := !j.orphanedSince.IsZero() && len(j.leases) == 0
	if !alreadyWaiting {
		j.orphanedSince = p.s.now
	}
}

// adoptedRoleKind returns the kind of lease that a resident part of the group gets.
func (j *job) adoptedRoleKind(known *group, part Resident) roleKind {
	switch {
	case part.IsHelper:
		return asHelper
	case part.IsCoordinator || j.groupState.latest == known: // A helper may have joined without the worker's knowledge.
		return asCoordinator
	}
	return asWhole
}

// cancelUnlistedHelpers cancels the helpers that were adopted before their coordinator, but that its list contradicts.
func (p *groups) cancelUnlistedHelpers(coordinator *lease, known *group) {
	for _, h := range coordinator.groupLeases()[1:] {
		if participant := known.participants[h.rank]; participant.Left || participant.Device != h.device.id {
			p.s.cancelLease(h, "the coordinator does not know this helper")
		}
	}
}

// markLeftFrom marks the participants from the given rank on as having left.
func (g *group) markLeftFrom(rank int) {
	for i := rank; i < len(g.participants); i++ {
		g.participants[i].Left = true
		g.participants[i].missingSince = time.Time{}
	}
}

// learnParticipants merges the participants that a worker announces into the group. A helper's list is provisional, and
// the coordinator's list confirms or corrects it. Participants that the coordinator does not list are kept, but are
// marked as having left, because their workers may have seen the witness.
func (p *groups) learnParticipants(known *group, part Resident) {
	confirms := !known.confirmed && !part.IsHelper
	for i, announced := range part.Participants {
		record := participantRecord{Participant: announced}
		// If the list is already confirmed, only a rank beyond its end is recorded, and that counts as having left.
		record.Left = announced.Left || known.confirmed
		if !record.Left {
			record.missingSince = p.s.now
		}
		switch {
		case i == len(known.participants): // a new rank
			known.participants = append(known.participants, record)
		case confirms && (known.participants[i].Device != announced.Device || announced.Left): // a correction
			known.participants[i] = record
		}
	}
	if confirms {
		known.markLeftFrom(len(part.Participants))
		known.confirmed = true
	}
}

// resyncAfterReconnect sends the current participants to a member of an open group (one that helpers may still join)
// if its list is out of date. A Regroup, the message with a new list, may have been lost with the worker's connection.
func (p *groups) resyncAfterReconnect(l *lease, part Resident) {
	l.stall.heartbeatAt = p.s.now
	sameLeftFlag := func(a, b Participant) bool { return a.Left == b.Left }
	if l.isInOpenGroup() && l.group.confirmed && !slices.EqualFunc(l.group.copyParticipants(), part.Participants, sameLeftFlag) {
		p.sendRegroup(l)
	}
}
