package workerstate

import (
	"bytes"
	"slices"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/scheduler"
)

// The devices that compute one split proof form a group, and their workers connect directly to each other. A worker must
// therefore decide which of its parts (one device's work on one job) an incoming connection is for, and whether the
// peer may use that part. It decides from the list of participants that the leader sends with the part's grant.
//
// A participant's index in that list is its rank. Rank 0 is the coordinator, and the others are helpers. A group is
// open if the leader may add helpers while the proof runs (handleRegroup). The protocol has its own names:
//
//	Crew         the group (Part.Group)
//	Crew.Seats   the participants, by rank
//	Crew.Seat    the rank of this part
//
// A peer names a part by the fence (lease ID) of its original grant. The lease may have got a new fence since then, so
// the lookups below compare with the fence in Crew.Seats instead of using State.parts.

// IsHelper reports whether the part is a helper in a group.
func (p *Part) IsHelper() bool { return p.Group.GetSeat() > 0 }

// HelperPart returns the helper part that a coordinator connects to: the part that was granted under fence f. It returns
// nil if there is none, or if the calling node is not that part's coordinator.
func (s *State) HelperPart(coordinator [32]byte, f Fence) *Part {
	for _, p := range s.Parts() {
		if p.IsHelper() && FenceOf(p.Group.Seats[p.Group.Seat].Fence) == f && bytes.Equal(p.Group.Seats[0].Node, coordinator[:]) {
			return p
		}
	}
	return nil
}

// PartForPeer returns the part that was granted under fence f, if the calling node may download data from it, or else
// nil. In an open group, every participant that has not left may do so. In other groups, only those of higher rank may.
func (s *State) PartForPeer(caller [32]byte, f Fence) *Part {
	for _, p := range s.Parts() {
		if p.Group == nil || FenceOf(p.Group.Seats[p.Group.Seat].Fence) != f {
			continue
		}
		participants := p.Participants()
		if !p.Group.Open {
			participants = participants[p.Group.Seat+1:]
		}
		if slices.ContainsFunc(participants, func(peer *internalv1.Seat) bool { return !peer.Left && bytes.Equal(peer.Node, caller[:]) }) {
			return p
		}
	}
	return nil
}

// Participants returns the current participants of the part's group, by rank. It needs no lock, and the caller must not
// change the result.
func (p *Part) Participants() []*internalv1.Seat {
	if participants := p.participants.Load(); participants != nil {
		return *participants
	}
	return p.Group.GetSeats()
}

// currentGroup returns the part's group with its current participants, or nil for a part without a group.
func (p *Part) currentGroup() *internalv1.Crew {
	if p.participants.Load() == nil {
		return p.Group
	}
	c := proto.CloneOf(p.Group)
	c.Seats = p.Participants()
	return c
}

// canJoinGroup reports whether this worker takes part in splits, and the group's size and rank are valid.
func (s *State) canJoinGroup(c *internalv1.Crew) bool {
	sizeMax := scheduler.ParticipantsMax
	if c.Open {
		sizeMax = scheduler.RanksMax
	}
	wellFormed := int(c.Seat) < len(c.Seats) && len(c.Seats) <= sizeMax
	return s.cfg.CanSplit && wellFormed
}

// handleRegroup updates the participants of a part's open group. The list can only grow, and a rank never changes its
// device (a participant that leaves is only marked), so any other list is ignored.
func (s *State) handleRegroup(m *internalv1.Regroup) {
	p := s.parts[FenceOf(m.Fence)]
	if p == nil || !p.Group.GetOpen() || p.phase == finished {
		return
	}
	if len(m.Seats) < len(p.Participants()) || len(m.Seats) > scheduler.RanksMax {
		return
	}
	for i, participant := range p.Participants() {
		if participant.Device != m.Seats[i].Device {
			return
		}
	}
	p.participants.Store(&m.Seats)
	s.emit(Regrouped{p})
}

// MarkUnreached records that a part could not connect to the worker of the given rank, and triggers a heartbeat that
// reports this to the leader.
func (s *State) MarkUnreached(p *Part, rank uint32) {
	if !slices.Contains(p.unreached, rank) {
		p.unreached = append(slices.Clip(p.unreached), rank) // Clip forces a copy, because snapshots share the slice.
		s.heartbeatNow = true
	}
}

// provesWhole reports whether the part does all the work of its proof, so that its time shows the device's speed. That
// holds if it has no group, or if it has never had a helper and does not resume the work of an earlier group.
func (p *Part) provesWhole() bool {
	return p.Group == nil || len(p.Participants()) == 1 && !p.Group.Resumes
}
