package workerstate

import (
	"bytes"
	"slices"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/scheduler"
)

// IsHelper says whether the part is a helper's.
func (p *Part) IsHelper() bool { return p.Group.GetSeat() > 0 }

// HelperPart finds the helper's part that was granted under a fence, if a node is its conductor.
func (s *State) HelperPart(coordinator [32]byte, f Fence) *Part {
	for _, p := range s.Parts() {
		if p.IsHelper() && FenceOf(p.Group.Seats[p.Group.Seat].Fence) == f && bytes.Equal(p.Group.Seats[0].Node, coordinator[:]) {
			return p
		}
	}
	return nil
}

// PartForPeer returns the part that was granted under a fence, if the caller may get data from it. That is true for every
// seat of an open group, and otherwise for the later seats.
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

// Participants returns the present seats of the part's group. It may be called at any time, and the caller must not change them.
func (p *Part) Participants() []*internalv1.Seat {
	if participants := p.participants.Load(); participants != nil {
		return *participants
	}
	return p.Group.GetSeats()
}

// currentGroup is the part's group with its present seats, or nil.
func (p *Part) currentGroup() *internalv1.Crew {
	if p.participants.Load() == nil {
		return p.Group
	}
	c := proto.CloneOf(p.Group)
	c.Seats = p.Participants()
	return c
}

// canJoinGroup reports whether this worker can take the seat of a grant.
func (s *State) canJoinGroup(c *internalv1.Crew) bool {
	sizeMax := scheduler.ParticipantsMax
	if c.Open {
		sizeMax = scheduler.RanksMax
	}
	supported := s.cfg.CanSplit && (s.cfg.CanJoin || !c.Open)
	wellFormed := int(c.Seat) < len(c.Seats) && len(c.Seats) <= sizeMax
	return supported && wellFormed
}

// handleRegroup replaces the seats of a part's open group. Seats are never removed or replaced, so any other list is ignored.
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

// MarkUnreached records that a participant could not connect to the worker of a seat. The leader hears of it at once.
func (s *State) MarkUnreached(p *Part, rank uint32) {
	if !slices.Contains(p.unreached, rank) {
		p.unreached = append(slices.Clip(p.unreached), rank) // Clip forces a copy, because snapshots share the slice.
		s.heartbeatNow = true
	}
}

// provesWhole reports whether the part does all the work of its proof.
func (p *Part) provesWhole() bool {
	return p.Group == nil || len(p.Participants()) == 1 && !p.Group.Resumes
}
