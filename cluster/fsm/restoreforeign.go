package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
)

// SameCluster reports whether the state of a backup comes from the cluster of the present state. roots are the keys of
// that cluster's root certificates, including the roots that were replaced.
func (s *State) SameCluster(present *State, roots []RootKey) bool {
	roots = slices.Concat(roots, present.recovery.roots)
	switch {
	case s.cluster != present.cluster:
		return false
	case slices.ContainsFunc(s.recovery.roots, func(k RootKey) bool { return slices.Contains(roots, k) }):
		return true
	case len(s.recovery.roots) > 0: // A cluster forgets its oldest roots, but an ID belongs to one cluster only.
		return slices.ContainsFunc(present.voters, func(id NodeID) bool { return slices.Contains(s.voters, id) })
	}
	// The backup is too old to record its roots.
	return slices.ContainsFunc(s.voters, func(id NodeID) bool {
		return present.members[id] != nil || present.revoked[id] != nil || slices.Contains(present.voters, id)
	})
}

// MergeForeignForRestore is Succeed for the backup of another cluster. It takes none of that cluster's members, limits and
// usage, because a later restore of the right backup would not remove them again.
func (s *State) MergeForeignForRestore(present *State) *fault.Error {
	clear(s.members)
	clear(s.revoked)
	clear(s.tenantSettings)
	clear(s.usage)
	s.minCircuitVersion = present.minCircuitVersion
	s.config = present.config
	return s.MergeForRestore(present)
}
