package leaderstate

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// The devices that compute one split proof, called a group, exchange data with each other. The scheduler chooses them,
// but does not know their node IDs or addresses. This file adds those to the list of participants, which a worker gets
// with its grant and again when the list changes. It also labels each participant's work in the job's timeline.
//
// A participant's rank is its index in the list. Rank 0 is the coordinator, and the others are helpers. Each owns some
// shards (ranges of rows), and has its own lease, whose ID is a fence. A group is open if devices may join it while the
// proof runs, so an open group may begin with the coordinator alone.
//
// The wire messages use other names:
//
//	Crew         a group
//	Crew.Seats   its participants, each of which is a Seat message
//	Crew.Seat    the rank of the device that the grant is for

// protoGroup returns the group to include in a grant, so that the worker can connect to the other participants. It
// returns nil if the grant has no group.
func (t *Term) protoGroup(a scheduler.Grant) *internalv1.Crew {
	if a.Participants == nil {
		return nil
	}
	rank := slices.IndexFunc(a.Participants, func(p scheduler.Participant) bool { return p.Fence == a.Fence })
	return &internalv1.Crew{
		Seats: t.protoParticipants(a.Participants), Seat: uint32(rank),
		Resumes: a.Resumes, LogShards: uint32(a.Division.LogShards), Accelerated: a.Division.Accelerated, Open: a.Open, Joins: a.Joins, Frugal: a.Frugal,
	}
}

// protoParticipants converts participants to the wire format, and adds their node IDs and addresses. A participant that
// has left keeps its entry, so that the ranks do not change.
func (t *Term) protoParticipants(list []scheduler.Participant) (participants []*internalv1.Seat) {
	for _, from := range list {
		participant := &internalv1.Seat{Device: string(from.Device), Left: from.Left}
		participants = append(participants, participant)
		if from.Left {
			continue
		}
		node := t.nodeOf(from.Worker)
		participant.Node, participant.Fence, participant.Shards = node[:], protoFence(from.Fence), uint32(from.Shards)
		t.cfg.State.View(func(s *fsm.State) { participant.Address = s.APIAddress(node) })
	}
	return participants
}

// participantsOf is the reverse of protoParticipants. It reads the group of a part that a worker still holds when it
// connects, for example to a new leader. group may be nil.
func participantsOf(group *internalv1.Crew) (participants []scheduler.Participant) {
	for _, participant := range group.GetSeats() {
		// A device's name has the form "worker/index". Its length is bounded because the worker is not trusted.
		device := participant.Device[:min(len(participant.Device), maxReasonBytes)]
		worker, _, _ := strings.Cut(device, "/")
		participants = append(participants, scheduler.Participant{
			Worker: scheduler.WorkerID(worker), Device: scheduler.DeviceID(device), Fence: fenceOf(participant.Fence), Shards: int(participant.Shards), Left: participant.Left,
		})
	}
	return participants
}

// sendRegroup sends the current list of participants to one participant of an open group, and updates the leader's
// record of that participant's lease.
func (t *Term) sendRegroup(a scheduler.Regroup) {
	participants := t.protoParticipants(a.Participants)
	if p := t.parts[a.Fence]; p != nil && p.group != nil {
		p.group = proto.CloneOf(p.group) // A grant that is still waiting to be sent may share the old message.
		p.group.Seats = participants
		if p.span != nil {
			p.updateSpan()
		}
	}
	t.send(a.Worker, &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Regroup{Regroup: &internalv1.Regroup{Fence: protoFence(a.Fence), Seats: participants}}})
}

// updateSpan brings the part's span up to date after its group has changed. A part is one participant's work, and its
// span is the interval that shows this work in the job's timeline. Once the proof has helpers, the reason
// "X; not split: Y" is obsolete, and becomes "X; began alone, and other devices joined later".
func (p *part) updateSpan() {
	p.span.Name, p.span.PlannedShards = p.role(), p.plannedShards()
	if placement, _, beganAlone := strings.Cut(p.span.Reason, "; not split: "); beganAlone && hasHadHelpers(p.group) {
		p.span.Reason = placement + "; began alone, and other devices joined later"
	}
}

// role returns the name of the part's span in a timeline: "help" for a helper, "conduct" for a coordinator that has had
// helpers, and otherwise "prove".
func (p *part) role() string {
	switch {
	case p.group.GetSeat() > 0:
		return "help"
	case hasHadHelpers(p.group):
		return "conduct"
	}
	return "prove"
}

// plannedShards is the number of shards that the part should own, or 0 if its proof is not split.
func (p *part) plannedShards() uint32 {
	if participants := p.group.GetSeats(); hasHadHelpers(p.group) && int(p.group.Seat) < len(participants) {
		return participants[p.group.Seat].Shards
	}
	return 0
}

// hasHadHelpers reports whether a proof is or was really split. Having a group does not imply that:
//
//	no group (nil)                        false
//	not open                              true: such a group is formed in order to split the proof
//	open, several participants            true, even if the helpers have left, because they keep their entries
//	open, one participant, Resumes        true: it continues a split proof whose coordinator was lost
//	open, one participant, not Resumes    false: the device began alone, and no helper has joined
func hasHadHelpers(group *internalv1.Crew) bool {
	if group == nil {
		return false
	}
	return !group.Open || len(group.Seats) > 1 || group.Resumes
}
