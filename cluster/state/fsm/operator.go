package fsm

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// A voter's data directory can contain the private key of an operator, who is a separate member of the cluster. The
// state records this link, so that removing the voter can also revoke the operator whose key stays on that machine.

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

// RemoveVoter removes a voter together with the operator whose key is in the voter's data directory. If Operator is not
// the ID of an operator, only the voter is removed.
type RemoveVoter struct {
	Header
	Voter, Operator NodeID
	// KeepPoolTokens transfers the operator's pool tokens (reusable join tokens for workers) to the command's actor.
	// Otherwise the tokens become invalid when the operator is removed.
	KeepPoolTokens bool
}

func (*RemoveVoter) kind() kind { return kindRemoveVoter }

func (c *RemoveVoter) serialize(w *wire.Coder) {
	w.Fixed(c.Voter[:], "voter")
	w.Fixed(c.Operator[:], "operator")
	w.Bool(&c.KeepPoolTokens, "keep tokens")
}

func (c *RemoveVoter) apply(t *transition) *fault.Error {
	// Check the space for both revocations first, so that the command cannot be refused after it has removed the voter.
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

// takeOverPoolTokens makes the command's actor the creator of every pool token whose creator is the member with the ID
// from.
func (t *transition) takeOverPoolTokens(from NodeID) {
	for id, k := range t.tokens { // map order does not matter, because the tokens are independent
		if creator, ok := k.Creator(); ok && creator == from && k.Pool != "" {
			next := *k
			next.CreatedBy = t.actor
			t.tokens[id] = &next
		}
	}
	t.emit(Event{Kind: TokensChanged})
}
