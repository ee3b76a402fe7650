package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
)

// SameCluster reports whether s, the state of a backup, comes from the same cluster as the present state. Equal names
// are not enough, because two clusters can have the same name. roots are the keys of the present cluster's root
// certificates, including the replaced roots that the cluster still remembers.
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

// MergeForeignForRestore prepares s, the backup of another cluster with the same name, to replace the present state.
// The jobs and circuits come from the backup, as in MergeForRestore. The other cluster's members, tenant settings and
// usage are dropped, and the present configuration and minimum circuit version stay. The operator may have chosen this
// backup by mistake, and a later restore of the cluster's own backup would not remove those records again.
func (s *State) MergeForeignForRestore(present *State) *fault.Error {
	clear(s.members)
	clear(s.revoked)
	clear(s.tenantSettings)
	clear(s.usage)
	s.minCircuitVersion = present.minCircuitVersion
	s.config = present.config
	return s.MergeForRestore(present)
}
