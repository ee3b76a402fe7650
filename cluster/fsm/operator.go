package fsm

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// SetOperator records which operator has its key in a voter's data directory. A zero Operator means none.
type SetOperator struct {
	Header
	Voter, Operator NodeID
}

func (*SetOperator) kind() kind { return kindSetOperator }

func (c *SetOperator) serialize(w *wire.Coder) {
	w.Fixed(c.Voter[:], "voter")
	w.Fixed(c.Operator[:], "operator")
}

func (c *SetOperator) apply(t *transition) *fault.Error {
	return t.editMember(c.Voter, func(m *Member) *fault.Error {
		if m.Role != RoleVoter {
			return fault.New(fault.CodeNoMember, "%s is not a voter", m.Name)
		}
		m.Operator = c.Operator
		return nil
	})
}

// RemoveVoter removes a voter together with the operator in its data directory.
type RemoveVoter struct {
	Header
	Voter, Operator NodeID
	// KeepPoolTokens makes the actor the creator of the operator's pool tokens, which otherwise end with the operator.
	KeepPoolTokens bool
}

func (*RemoveVoter) kind() kind { return kindRemoveVoter }

func (c *RemoveVoter) serialize(w *wire.Coder) {
	w.Fixed(c.Voter[:], "voter")
	w.Fixed(c.Operator[:], "operator")
	w.Bool(&c.KeepPoolTokens, "keep tokens")
}

func (c *RemoveVoter) apply(t *transition) *fault.Error {
	if len(t.revoked)+2 > maxRevoked {
		return fault.New(fault.CodeTooBig, "the limit of %d removed nodes is reached", maxRevoked)
	}
	if err := (&RemoveMember{NodeID: c.Voter}).apply(t); err != nil {
		return err
	}
	operator := t.members[c.Operator]
	if operator == nil || operator.Role != RoleOperator {
		return nil
	}
	if c.KeepPoolTokens {
		t.takeOverPoolTokens(c.Operator)
	}
	t.removeMember(operator)
	return nil
}

func (t *transition) takeOverPoolTokens(from NodeID) {
	for id, k := range t.tokens { // any order
		if creator, ok := k.Creator(); ok && creator == from && k.Pool != "" {
			next := *k
			next.CreatedBy = t.actor
			t.tokens[id] = &next
		}
	}
	t.emit(Event{Kind: TokensChanged})
}
