package view

import (
	"slices"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// IDs have idDigitsInTables digits in tables, and idDigitsLeast digits in messages.
const idDigitsInTables, idDigitsLeast = 16, 8

// Member finds a node or a user by its name, its ID, or the first digits of its ID. It refuses a text that can mean
// several members. A whole ID comes before a name, so that every member can be selected.
func (vw *View) Member(name string) (*fsm.Member, error) {
	var found []*fsm.Member
	vw.Machine.View(func(s *fsm.State) { found = s.Members() })
	least := idDigitsLeast
	if slices.ContainsFunc(found, func(m *fsm.Member) bool { return m.Name == name }) {
		least = idDigitsInTables // A shorter beginning of an ID is cheap to choose, so it must not make a name ambiguous.
	}
	found = slices.DeleteFunc(found, func(m *fsm.Member) bool {
		return m.Name != name && (len(name) < least || !strings.HasPrefix(m.ID.String(), name))
	})
	if exact := slices.IndexFunc(found, func(m *fsm.Member) bool { return m.ID.String() == name }); exact >= 0 {
		return found[exact], nil
	}
	switch len(found) {
	case 0:
		return nil, fault.New(fault.CodeNoMember, "no node or user has the name or ID %q", name)
	case 1:
		return found[0], nil
	}
	err := fault.New(fault.CodeField, "%q can mean several members, such as %s with the ID %s and %s with the ID %s",
		name, found[0].Name, found[0].ID, found[1].Name, found[1].ID)
	err.Remedy = "pass a whole ID"
	return nil, err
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
