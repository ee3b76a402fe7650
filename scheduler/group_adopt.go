package scheduler

import (
	"cmp"
	"slices"
	"time"
)

// A worker keeps computing when its lease expires or the leader changes. When it reconnects, it announces the work that
// it still has, which is called a resident part (see Resident). The leader may then adopt the part, which means giving
// it a new lease. This file handles the adoption of parts that belong to a proving group, which must also get their
// ranks (their indexes in the group) back. Rank 0 is the coordinator, and the others are its helpers. An open group
// accepts helpers while its proof is running.
//
// The same leader still knows the group, and has reserved the rank of a long part (keepRankAfterExpiry). A new leader
// rebuilds the group from the lists of participants that the workers announce, in whichever order they reconnect
// (learnParticipants). A group is identified by the fence (the lease ID) of its coordinator's first grant.
//
// The record of a participant is in one of three states:
//
//	present  missingSince is zero, and Left is false
//	missing  missingSince is set: the rank is reserved until its worker reconnects
//	left     Left is true: the rank is no longer in use

// keepRankAfterExpiry reserves the rank of a long part whose lease has expired or was lost in a reconnection, because
// its worker may still be proving.
func (p *groups) keepRankAfterExpiry(l *lease) {
	mayBeWorking := l.group != nil && l.mayBeRunning(p.s.now) && !l.dismissed
	if mayBeWorking && p.s.mayBeLong(l.job, l.device) {
		l.group.participants[l.rank].missingSince = p.s.now
		l.group.participants[l.rank].leaseExpiredHere = true
		// The helpers have lost this coordinator too. They keep their traces only briefly, so a takeover by one of them
		// cannot wait long.
		if l.unreachable && !l.job.hasHelpers(l.group) {
			l.job.groupState.coordinatorLost = l.group
		}
	}
}

// awaitsCoordinator reports whether the lease belongs to a group whose coordinator has not reconnected yet.
func (l *lease) awaitsCoordinator() bool {
	return l.group != nil && len(l.job.leases) == 0 && !l.group.participants[0].missingSince.IsZero()
}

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
	if last := j.groupState.latest; last != nil && len(part.Participants) > 0 && last.participants[0].Fence == part.Participants[0].Fence {
		return last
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
	return part.Rank < len(g.participants) && g.participants[part.Rank].Device == part.Device && !g.participants[part.Rank].missingSince.IsZero()
}

// whyNotNeeded returns the reason for not adopting a resident part of a group, or "" if there is no such reason.
// granted says whether this leader or an earlier leader can have granted the part to the device. If not, the part is
// accepted only if its rank is reserved, and either the list of participants is confirmed (see learnParticipants) or
// the part's lease expired under this leader.
func (p *groups) whyNotNeeded(j *job, d *device, part Resident, granted bool) string {
	known := j.groupOf(part)
	awaited := known != nil && known.expectsReturnOf(part)
	otherGroup := j.hasOtherGroup(known)
	rankIsCertain := awaited && (known.confirmed || known.participants[part.Rank].leaseExpiredHere)
	if !granted && !rankIsCertain {
		return "the job was not granted to this device"
	}
	// The helpers of another group are waiting for their own coordinator, or for a takeover.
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
	switch {
	case known.participants[0].missingSince.IsZero() && j.coordinator(known) == nil:
		return "the coordinator is gone"
	// A helper without a reserved rank is accepted only if it extends a list that is not confirmed yet.
	case !known.expectsReturnOf(part) && (known.confirmed || part.Rank < len(known.participants)):
		return "the helper's rank is no longer kept"
	}
	return ""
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
	if part.IsCoordinator && j.hasOtherGroup(known) { // Another group has the helpers, so it continues alone as a second attempt.
		known.markLeftFrom(1)
	} else if part.IsCoordinator && j.groupState.latest != known {
		j.groupState.latest, j.groupState.takeoverCandidates = known, nil
	}
	leaseRole := role{roleKind: j.adoptedRoleKind(known, part), group: known, rank: part.Rank}
	leaseRole.peakBytes = participantBytes(j, d, leaseRole, participant.Shards)
	l := p.s.createLease(j, d, leaseRole)
	// The members have changed, so the group's time fraction must be computed again. Keep the fraction on which the
	// present prediction is based, for updatePredictedEnd.
	known.predictedFraction = cmp.Or(known.predictedFraction, known.timeFraction)
	if !part.IsHelper { // The new lease predicts the time of the whole proof.
		known.predictedFraction = 1
	}
	known.timeFraction = 0
	// The coordinator may still be running without a lease. orphanedSince delays a new attempt, so that the coordinator
	// has time to reconnect.
	lacksCoordinator := part.IsHelper && !j.hasConnectedAttempt()
	if lacksCoordinator && (j.orphanedSince.IsZero() || len(j.leases) > 0) {
		j.orphanedSince = p.s.now
	}
	if !part.IsHelper {
		p.cancelUnlistedHelpers(l, known)
	}
	return l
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
		// The record is used only for a new rank or a correction. A rank beyond a confirmed list counts as having left.
		record.Left = announced.Left || known.confirmed
		if !record.Left {
			record.missingSince = p.s.now
		}
		switch {
		case i == len(known.participants):
			known.participants = append(known.participants, record)
		case confirms && (known.participants[i].Device != announced.Device || announced.Left):
			known.participants[i] = record
		}
	}
	if confirms {
		known.markLeftFrom(len(part.Participants))
		known.confirmed = true
	}
}

// resyncAfterReconnect sends the current participants to a member of an open group if its list is out of date, because
// a Regroup (the message with a new list) may have been lost with the worker's connection.
func (p *groups) resyncAfterReconnect(l *lease, part Resident) {
	l.stall.heartbeatAt = p.s.now
	sameLeftFlag := func(a, b Participant) bool { return a.Left == b.Left }
	if l.isInOpenGroup() && l.group.confirmed && !slices.EqualFunc(l.group.copyParticipants(), part.Participants, sameLeftFlag) {
		p.sendRegroup(l)
	}
}
