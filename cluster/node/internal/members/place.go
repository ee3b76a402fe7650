package members

import (
	"context"
	"fmt"
	"slices"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/fleet"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// placePause is the retry delay for a newcomer that conflicts with a worker that may just have died.
const placePause = time.Second

// makePlace rejects a newcomer that cannot become a member, before its token is spent. If a worker that is gone
// holds the name, the address or the membership slot that the newcomer needs, the newcomer gets it.
func (adm *Admission) makePlace(ctx context.Context, c *newcomer) error {
	if err := adm.checkPoolName(c); err != nil {
		return err
	}
	if err := adm.freeMemberCapacity(ctx, c); err != nil || !identity.Role(c.token.Role).Node() {
		return err
	}
	if err := adm.freeAddress(ctx, c); err != nil {
		return err
	}
	return adm.freeName(ctx, c) // last, because it may revoke a worker
}

func (adm *Admission) checkNode(c *newcomer) error {
	switch {
	case isRefusedRelease(c.Version):
		return fault.New(fault.CodeOldRelease, "a node of the release %q cannot join this cluster, which needs 0.9.0 or later", c.Version)
	case !config.Name().MatchString(c.Name):
		return fault.New(fault.CodeField, "name: %q is invalid; use at most 32 lower-case letters, digits and dashes", c.Name)
	case c.ApiAddress == "":
		return fault.New(fault.CodeField, "api_address: required, so that other nodes can reach this node")
	case c.id == adm.Self.ID:
		return nil
	// Protect the founder's name and address even before they are in the replicated state.
	case c.Name == adm.Self.Name:
		return nameTaken(c.Name)
	case c.ApiAddress == adm.Self.APIAddress:
		return fault.New(fault.CodeField, "api_address: %s is in use by node %s; choose another address with --listen", c.ApiAddress, adm.Self.Name)
	}
	return nil
}

// isRefusedRelease reports whether a version number belongs to a release below fsm.PeerVersionMin. A request to join
// has no log version, and a refusal of the node's first report would come after its token is spent.
func isRefusedRelease(version string) bool {
	var minor int
	_, err := fmt.Sscanf(version, "0.%d.", &minor)
	return err == nil && minor < 9
}

func nameTaken(name string) *fault.Error {
	return fault.New(fault.CodeField, "name: %q is in use by another node; choose another name with --name or, if that node's data is lost, run "+
		"'rpp-node cluster remove %s' first", name, name)
}

// heldBy returns the error for a name or address that member m holds. If m is a worker that may be declared gone
// within seconds, the error tells the newcomer to retry.
func (adm *Admission) heldBy(m *fsm.Member, refusal *fault.Error) error {
	if m.Role == fsm.RoleWorker && adm.Manager.fleet.Presence(m.ID) == fleet.Quiet {
		return refusal.After(placePause)
	}
	return refusal
}

// nameHolder returns the other member that has the newcomer's name, if any, and whether the newcomer is already a member.
func (adm *Admission) nameHolder(c *newcomer) (holder *fsm.Member, member bool) {
	adm.Machine.View(func(s *fsm.State) {
		_, member = s.Member(c.id)
		for _, m := range s.Members() {
			if m.Name == c.Name && m.ID != c.id {
				holder = m
			}
		}
	})
	return holder, member
}

// checkPoolName refuses a name that a pool token cannot take, even if its holder is gone.
func (adm *Admission) checkPoolName(c *newcomer) error {
	switch holder, _ := adm.nameHolder(c); {
	case c.token.Pool == "" || holder == nil:
	case holder.Pool != c.token.Pool:
		return nameTaken(c.Name)
	case adm.Manager.restricted(holder.ID):
		return fault.New(fault.CodeField, "name: %q belongs to a drained or quarantined worker; undo the drain, lift the quarantine, or run "+
			"'rpp-node cluster remove %s'", c.Name, c.Name)
	}
	return nil
}

func (adm *Admission) freeName(ctx context.Context, c *newcomer) error {
	holder, member := adm.nameHolder(c)
	switch {
	case holder == nil:
		return nil
	case !adm.Manager.Gone(holder) || member: // a spent token must not remove one worker after another
		return adm.heldBy(holder, nameTaken(c.Name))
	case c.token.Pool == "":
		return adm.Manager.evict(ctx, holder, "a new node took its name")
	}
	if err := adm.Manager.retire(ctx, []fsm.NodeID{holder.ID}); err != nil {
		return err
	}
	return adm.checkPoolName(c) // The holder stays if it has been restricted meanwhile.
}

func (adm *Admission) freeAddress(ctx context.Context, c *newcomer) error {
	var holders []*fsm.Member
	adm.Machine.View(func(s *fsm.State) { holders = membersAt(s, c.id, c.ApiAddress) })
	for _, m := range holders {
		switch {
		case adm.Manager.mayShareAddress(c.token.Role, m):
		case m.Name == c.Name: // the same machine with a new disk: freeName decides, and its error has the remedy
		case adm.Manager.Gone(m):
			if _, err := adm.Commit.ProposeAs(ctx, adm.Self.Name, withoutAddress(m)); err != nil {
				return err
			}
		default:
			return adm.heldBy(m, fault.New(fault.CodeField, "api_address: %s is in use by node %s; choose another address with --listen, or remove that node first if it is permanently gone", c.ApiAddress, m.Name))
		}
	}
	return nil
}

// freeMemberCapacity frees a membership slot if the newcomer's pool or the cluster is full. In a full pool, it removes all
// workers that are gone. In a full cluster, it removes the worker that has been gone longest, preferring pool
// workers. A pool token removes only workers of its pool.
func (adm *Admission) freeMemberCapacity(ctx context.Context, c *newcomer) error {
	var member, poolFull, clusterFull bool
	adm.Machine.View(func(s *fsm.State) {
		_, member = s.Member(c.id)
		poolFull = c.token.Pool != "" && s.PoolSize(c.token.Pool) >= int(c.token.Limit)
		clusterFull = !s.HasCapacityFor(c.token.Role)
	})
	if member || !poolFull && !clusterFull {
		return nil
	}
	var gone []*fsm.Member
	ids := adm.Manager.fleet.Gone()
	adm.Machine.View(func(s *fsm.State) {
		for _, id := range ids {
			if m, ok := s.Member(id); ok && (c.token.Pool == "" || m.Pool == c.token.Pool) {
				gone = append(gone, m)
			}
		}
	})
	switch {
	case poolFull && len(gone) == 0:
		return fsm.PoolFullError(c.token).After(placePause)
	case poolFull: // remove them all, so that concurrent newcomers do not compete for one slot
		ids = ids[:0]
		for _, m := range gone {
			ids = append(ids, m.ID)
		}
		if ids = slices.DeleteFunc(ids, adm.Manager.restricted); len(ids) == 0 {
			return adm.Manager.evict(ctx, gone[0], "its pool reached its limit")
		}
		return adm.Manager.retire(ctx, ids)
	case len(gone) == 0 || c.token.Role != fsm.RoleWorker: // Only a worker can use a worker's slot.
		return fault.New(fault.CodeTooBig, "the cluster has reached its limit of members; remove some with 'rpp-node cluster remove'")
	}
	first := max(slices.IndexFunc(gone, func(m *fsm.Member) bool { return m.Pool != "" }), 0)
	return adm.Manager.evict(ctx, gone[first], "the cluster reached its limit of members")
}
