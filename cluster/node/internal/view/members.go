package view

import (
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/raft"
)

// Member finds a node or a user by its name or its ID. The first 16 digits of an ID suffice, as tables print them.
func (vw *View) Member(name string) (*fsm.Member, error) {
	var found *fsm.Member
	vw.Machine.View(func(s *fsm.State) {
		for _, m := range s.Members() {
			if m.Name == name || len(name) >= 16 && strings.HasPrefix(m.ID.String(), name) && found == nil {
				found = m
			}
		}
	})
	if found == nil {
		return nil, fault.New(fault.CodeNoMember, "no node or user has the name or ID %q", name)
	}
	return found, nil
}

// NameOf returns the name of the member with a hexadecimal ID, or the ID if there is no such member.
func (vw *View) NameOf(id string) string {
	if m, err := vw.Member(id); err == nil {
		return m.Name
	}
	return id
}

// Workers lists the members that are workers.
func (vw *View) Workers() (workers []*fsm.Member) {
	vw.Machine.View(func(s *fsm.State) { workers = s.Members() })
	return slices.DeleteFunc(workers, func(m *fsm.Member) bool { return m.Role != fsm.RoleWorker })
}

// UserName returns the name under which a user without a name is listed.
func UserName(role identity.Role, id fsm.NodeID) string {
	return role.String() + "-" + id.String()[:16]
}

// LostIssuer reports whether an issuer that the root signed belongs to a voter that was lost before the cluster
// was recovered. The backup may not contain that voter. The date of the signature distinguishes it from a voter
// that joined later, which this node may not know yet.
func (vw *View) LostIssuer(owner identity.NodeID, signed time.Time) (lost bool) {
	before := func(recoveredMS int64) bool { return recoveredMS != 0 && signed.UnixMilli() <= recoveredMS }
	if vw.Machine == nil {
		t := vw.Told()
		return t != nil && before(t.RecoveredMS) && !t.hasVoter(owner)
	}
	vw.Machine.View(func(s *fsm.State) {
		if before(s.RecoveredMS()) {
			m, member := s.Member(fsm.NodeID(owner))
			lost = (!member || m.Role != fsm.RoleVoter) && !slices.Contains(s.Voters(), fsm.NodeID(owner))
		}
	})
	return lost
}

// Revoked reports whether a certificate's holder was removed, as far as this node knows. The certificates of a
// removed member are invalid.
func (vw *View) Revoked(id identity.NodeID) (gone bool) {
	if vw.Machine != nil {
		vw.Machine.View(func(s *fsm.State) { gone = s.Revoked(fsm.NodeID(id)) })
	} else if t := vw.Told(); t != nil {
		_, gone = t.Revoked[fsm.NodeID(id)]
	}
	return gone
}

// OnRoster reports whether a worker is a member, as far as this node knows now.
func (vw *View) OnRoster(id identity.NodeID) (member bool) {
	if vw.Machine == nil {
		known := vw.workers.Load()
		return known == nil || known.has(id[:])
	}
	vw.Machine.View(func(s *fsm.State) {
		m, ok := s.Member(fsm.NodeID(id))
		member = ok && m.Role == fsm.RoleWorker
	})
	return member
}

// IsMember reports whether an identity is a member in that role and of that tenant.
func (vw *View) IsMember(id identity.Identity) bool {
	return vw.IsRecordedMember(id) || id.Role == identity.Voter && vw.isIntroduced(id.ID)
}

// IsRecordedMember is IsMember without the voters that another voter has only introduced.
func (vw *View) IsRecordedMember(id identity.Identity) (known bool) {
	if vw.Machine == nil {
		return vw.leaderHasNamed(id)
	}
	// A restarted voter has only the state of its last snapshot until there is a leader, but Raft's configuration comes
	// from its whole log.
	if r := vw.raft.Load(); r != nil && id.Role == identity.Voter {
		if slices.ContainsFunc(r.Servers(), func(s raft.Server) bool { return s.ID == id.ID.String() }) {
			return true
		}
	}
	vw.Machine.View(func(s *fsm.State) {
		m, ok := s.Member(fsm.NodeID(id.ID))
		known = ok && m.Role == fsm.Role(id.Role) && m.Tenant == id.Tenant
	})
	return known
}

// leaderHasNamed is IsRecordedMember on a worker.
func (vw *View) leaderHasNamed(id identity.Identity) bool {
	switch id.Role {
	case identity.Voter:
		return vw.Told().hasVoter(id.ID)
	case identity.Worker:
		return vw.workers.Load().has(id.ID[:])
	}
	return vw.users.Load().has(userEntry(fsm.NodeID(id.ID), fsm.Role(id.Role), id.Tenant))
}

// hasVoter reports whether the leader has named that voter. t may be nil.
func (t *Told) hasVoter(id identity.NodeID) bool {
	return t != nil && slices.ContainsFunc(t.Voters, func(p *internalv1.Peer) bool { return string(p.Id) == string(id[:]) })
}
