package view

import (
	"slices"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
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

// OtherVoters lists the members that are voters, without this node.
func (vw *View) OtherVoters() (voters []*fsm.Member) {
	vw.Machine.View(func(s *fsm.State) { voters = s.Members() })
	return slices.DeleteFunc(voters, func(m *fsm.Member) bool { return m.Role != fsm.RoleVoter || m.ID == vw.Self.ID })
}
