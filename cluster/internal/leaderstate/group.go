package leaderstate

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
	"rpp-node/scheduler"
)

// A group is the set of devices that compute one split proof together. The participant of rank 0 is the coordinator,
// and the others are helpers. Each participant owns some shards (ranges of rows) and has its own lease, which a fence
// identifies. Devices may join an open group while its proof runs.
//
// In the wire messages, a Crew is a group, a Seat message is a participant, and the field Crew.Seat is the rank of the
// device that the message is for.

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
	for _, at := range list {
		participant := &internalv1.Seat{Device: string(at.Device), Left: at.Left}
		participants = append(participants, participant)
		if at.Left {
			continue
		}
		node := t.nodeOf(at.Worker)
		participant.Node, participant.Fence, participant.Shards = node[:], protoFence(at.Fence), uint32(at.Shards)
		t.cfg.State.View(func(s *fsm.State) { participant.Address = s.APIAddress(node) })
	}
	return participants
}

// participantsOf converts the participants of a group that a worker has announced. c may be nil.
func participantsOf(c *internalv1.Crew) (participants []scheduler.Participant) {
	for _, participant := range c.GetSeats() {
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

// updateSpan updates the role and the number of shards that the job's timeline shows for the part (one participant's
// work). Once a proof has helpers, the scheduler's reason for not splitting it is obsolete, and is replaced.
func (p *part) updateSpan() {
	p.span.Name, p.span.PlannedShards = p.role(), p.plannedShards()
	if placement, _, alone := strings.Cut(p.span.Reason, "; not split: "); alone && hasHadHelpers(p.group) {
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

// hasHadHelpers reports whether a group's proof is or was really split. It is false for nil, and for a proof that one
// device began alone in an open group and that no other device has joined. Resumes means that the group
// continues a split proof whose coordinator was lost.
func hasHadHelpers(c *internalv1.Crew) bool {
	if c == nil {
		return false
	}
	return !c.Open || len(c.Seats) > 1 || c.Resumes
}
