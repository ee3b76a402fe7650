package trust

import (
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// Verdict is the decision about the holder of a valid certificate.
type Verdict uint8

const (
	// Unknown holders are refused, but a newer record may admit them.
	Unknown Verdict = iota
	// Removed holders are refused for ever.
	Removed
	// Admitted holders have the rights of their role.
	Admitted
)

// Decide judges the holder of a verified certificate. expected says that the node has another reason to accept it as
// a voter, such as Raft's configuration.
func (r *Record) Decide(id identity.Identity, expected bool) Verdict {
	switch {
	case r.removed[id.ID]:
		return Removed
	case r.Lists(id), id.Role == identity.Voter && (expected || r.sponsors(id)):
		return Admitted
	case id.Role == identity.Worker && r.message.ListsWorkers:
		return Unknown // A pool worker that has left is not listed as removed.
	case r.isExposed(id.Issuers):
		return Unknown
	}
	return Admitted // Only a present voter can have signed the certificate, so its holder has joined after this record.
}

// Lists reports whether an identity is a member, in that role and of that tenant.
func (r *Record) Lists(id identity.Identity) bool {
	switch id.Role {
	case identity.Voter:
		return r.voters[id.ID]
	case identity.Worker:
		return r.workers[id.ID]
	}
	return r.users[userEntry(fsm.NodeID(id.ID), fsm.Role(id.Role), id.Tenant)]
}

// HasRemoved reports whether a member was removed.
func (r *Record) HasRemoved(id identity.NodeID) bool { return r.removed[id] }

// sponsors reports whether a voter of this record has admitted a newer voter, directly or through other newer voters.
func (r *Record) sponsors(id identity.Identity) bool {
	for sponsor := range id.Sponsors() {
		if r.removed[sponsor] {
			return false
		}
		if r.voters[sponsor] {
			return true
		}
	}
	return false
}

// isExposed reports whether a former voter may have the key of one of the issuers.
func (r *Record) isExposed(l identity.Lineage) bool {
	if until := r.message.ExposedUntilMs; until != 0 && l.SignedMS <= until {
		return true
	}
	owners := l.Owners[:l.Depth]
	lost := l.Depth > 0 && l.SignedMS <= r.message.RecoveredMs && !r.voters[owners[l.Depth-1]]
	return lost || slices.ContainsFunc(owners, r.HasRemoved)
}

// Err returns the refusal of an identity, or nil if the verdict admits it.
func (v Verdict) Err(id identity.Identity) error {
	switch {
	case v == Admitted:
		return nil
	case v == Removed:
		return fault.New(fault.CodeRevoked, "%s %s was removed from the cluster", id.Role, id.ID.Short())
	case id.Role == identity.Worker:
		return fault.New(fault.CodeRetired, "worker %s is not a member of the cluster, as far as this node knows", id.ID.Short())
	}
	err := fault.New(fault.CodeUnauthenticated, "%s %s is not a member of the cluster, as far as this node knows", id.Role, id.ID.Short())
	err.Remedy = "if it has joined, wait until this node has reached a voter that it knows; if no such voter is left, run 'rpp-node root sign'"
	return err
}
