package fsm

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// A pool is a set of workers that join with a reusable token, and that the leader removes (retires) after they have
// stopped. A pool has no record of its own: tokens and members carry its name.
//
// A retired worker normally leaves no Revocation (the record that bans a removed member), so the state does not grow
// with the number of workers that a pool has ever had. Its certificate is still refused, because a worker's certificate
// is valid only while the worker is a member.

// CreatePoolToken makes a token that any number of workers may join with, as long as their
// pool has fewer than Limit members.
type CreatePoolToken struct {
	Header
	ID         string
	SecretHash Digest
	Pool       string
	Limit      uint32
	ExpiresMS  int64
}

func (*CreatePoolToken) kind() kind { return kindCreatePoolToken }

func (c *CreatePoolToken) serialize(w *wire.Coder) {
	w.Text(&c.ID, maxIDBytes, "token")
	w.Fixed(c.SecretHash[:], "secret hash")
	w.Text(&c.Pool, maxNameBytes, "pool")
	w.U32(&c.Limit, "limit")
	w.Millis(&c.ExpiresMS, "expires")
}

func (c *CreatePoolToken) apply(t *transition) *fault.Error {
	switch {
	case c.Pool == "":
		return fault.New(fault.CodeField, "pool: must not be empty")
	case c.Limit == 0 || c.Limit > MaxWorkers:
		return fault.New(fault.CodeField, "limit: %d is outside the range 1 to %d", c.Limit, MaxWorkers)
	}
	return t.addToken(&Token{ID: c.ID, SecretHash: c.SecretHash, Role: RoleWorker, ExpiresMS: c.ExpiresMS, Pool: c.Pool, Limit: c.Limit})
}

// JoinPool adds a worker to the pool of a token. A worker that is already in the pool may repeat the command, even if
// the pool is full.
type JoinPool struct {
	Header
	Token         string
	SecretHash    Digest
	Name          string
	PublicKey     []byte // SPKI, DER; the worker's ID is its digest
	APIAddress    string
	GossipAddress string
	Version       string
}

func (*JoinPool) kind() kind { return kindJoinPool }

func (c *JoinPool) serialize(w *wire.Coder) {
	w.Text(&c.Token, maxIDBytes, "token")
	w.Fixed(c.SecretHash[:], "secret hash")
	w.Text(&c.Name, maxNameBytes, "name")
	w.Bytes(&c.PublicKey, maxSPKIBytes, "public key")
	w.Text(&c.APIAddress, maxAddressBytes, "api address")
	w.Text(&c.GossipAddress, maxAddressBytes, "gossip address")
	w.Text(&c.Version, maxBuildBytes, "version")
}

func (c *JoinPool) apply(t *transition) *fault.Error {
	id := NodeIDOf(c.PublicKey)
	k, err := t.UsableToken(c.Token, c.SecretHash, id, t.commandTimeMS)
	if err != nil {
		return err
	}
	old := t.members[id]
	switch {
	case k.Pool == "":
		return fault.New(fault.CodeToken, "token %s is not a pool token", c.Token)
	case old != nil && old.Pool != k.Pool:
		return fault.New(fault.CodeNameTaken, "the key of this worker belongs to the member %s, which is not in pool %s", old.Name, k.Pool)
	case old == nil && t.PoolSize(k.Pool) >= int(k.Limit):
		return PoolFullError(k)
	}
	return t.putMember(&PutMember{
		NodeID: id, Name: c.Name, Role: RoleWorker, PublicKey: c.PublicKey,
		APIAddress: c.APIAddress, GossipAddress: c.GossipAddress, Version: c.Version,
	}, k.Pool)
}

// PoolFullError returns the error for a worker whose pool has reached the limit of the token k.
func PoolFullError(k Token) *fault.Error {
	err := fault.New(fault.CodeTooBig, "pool %s has reached the token's limit of %d workers", k.Pool, k.Limit)
	err.Remedy = "stop a worker of the pool, or create a pool token with a higher --limit"
	return err
}

// PoolSize returns the number of members in a pool.
func (s *State) PoolSize(pool string) (count int) {
	for _, m := range s.members {
		if m.Pool == pool {
			count++
		}
	}
	return count
}

// IsRestricted reports whether a member is draining or quarantined, or has a quarantined device.
func (s *State) IsRestricted(id NodeID) bool {
	for _, q := range s.quarantine { // map order does not affect the result
		if q.Node == id && (q.Kind == QuarantinedDevice || q.Kind == QuarantinedNode) {
			return true
		}
	}
	return s.members[id] != nil && s.members[id].Draining
}

// MayRestrictMember reports whether an encoded command can make IsRestricted true for a member. The leader uses it to
// keep such a command from racing with RetireWorkers.
func MayRestrictMember(command []byte) bool {
	k := effectiveKind(command)
	return k == kindDrain || k == kindQuarantineDevice || k == kindQuarantineNode
}

// RetireWorkers removes pool workers that have stopped. It ignores every ID that is not that of a pool worker. Removing
// a worker's record also removes its Draining flag, so the leader must not propose the command for a restricted worker
// (see IsRestricted).
type RetireWorkers struct {
	Header
	Workers []NodeID
}

func (*RetireWorkers) kind() kind { return kindRetireWorkers }

func (c *RetireWorkers) serialize(w *wire.Coder) {
	wire.List(w, &c.Workers, MaxRetired, "workers", func(id *NodeID) { w.Fixed(id[:], "worker") })
}

func (c *RetireWorkers) apply(t *transition) *fault.Error {
	before := len(t.members)
	for _, id := range c.Workers {
		m := t.members[id]
		if m == nil || m.Pool == "" {
			continue
		}
		// If the command does name a quarantined worker, the worker is revoked, so that a restart does not lift its
		// quarantine.
		wasQuarantined := t.forgetQuarantineOf(id)
		if wasQuarantined && len(t.revoked) < maxRevoked {
			t.revoked[id] = &Revocation{ID: id, Name: m.Name, By: t.actor, AtMS: t.nowMS}
		}
		delete(t.members, id)
	}
	if len(t.members) < before {
		t.result.TrustChanged = true
		t.emit(Event{Kind: MembersChanged})
	}
	return nil
}

// forgetQuarantineOf removes the quarantine entries of a pool worker and its devices, which would otherwise apply to
// the next machine with the same name. It reports whether there were any.
func (t *transition) forgetQuarantineOf(worker NodeID) (found bool) {
	for key, q := range t.quarantine {
		if q.Node == worker && (q.Kind == QuarantinedDevice || q.Kind == QuarantinedNode) {
			delete(t.quarantine, key)
			found = true
		}
	}
	if found {
		t.emit(Event{Kind: QuarantineChanged})
	}
	return found
}
