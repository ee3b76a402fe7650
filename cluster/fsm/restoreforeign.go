package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
)

// SameCluster reports whether s, the state of a backup, comes from the same cluster as the present state. Equal names
// are not enough, because two clusters can have the same name. roots are the keys of the present cluster's root
// certificates, including the roots that were replaced.
func (s *State) SameCluster(present *State, roots []RootKey) bool {
	roots = slices.Concat(roots, present.recovery.roots)
	switch {
	case s.cluster != present.cluster:
		return false
	case slices.ContainsFunc(s.recovery.roots, func(k RootKey) bool { return slices.Contains(roots, k) }):
		return true
	case len(s.recovery.roots) > 0:
		// No root matches, but a cluster forgets its oldest roots. A common voter also identifies the cluster,
		// because a node ID belongs to one cluster only.
		return slices.ContainsFunc(present.voters, func(id NodeID) bool { return slices.Contains(s.voters, id) })
	}
	// The backup is too old to record its roots. Look for any of its voters that the present cluster knows.
	return slices.ContainsFunc(s.voters, func(id NodeID) bool {
		return present.members[id] != nil || present.revoked[id] != nil || slices.Contains(present.voters, id)
	})
}

// MergeForeignForRestore is MergeForRestore for the backup of another cluster. It drops that cluster's members, limits
// and usage, because a later restore of the right backup would not remove them again.
func (s *State) MergeForeignForRestore(present *State) *fault.Error {
	clear(s.members)
	clear(s.revoked)
	clear(s.tenantSettings)
	clear(s.usage)
	s.minCircuitVersion = present.minCircuitVersion
	s.config = present.config
	return s.MergeForRestore(present)
}
