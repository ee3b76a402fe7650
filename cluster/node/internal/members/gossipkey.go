package members

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/membership/fleet"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/membership/secrets"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/state/fsm"
)

// Rotator rotates the gossip key.
type Rotator struct {
	Self    *self.Self
	Machine *fsm.Machine // nil on a worker
	Gossip  *gossip.Gossip
	Reach   *fleet.Reach
	Access  self.Approver
	Commit  self.Committer
	Manager *Manager
	Peers   *peers.Pool

	mu sync.Mutex // held during one step on this node
}

// These are the steps of a gossip key rotation. Every node completes a step before the next step begins, so each
// node can always decrypt the messages of the others.
const (
	stepInstall = "install"
	stepUse     = "use"
	stepRemove  = "remove" // removes all keys except the given key
)

// GossipKey performs one step of a rotation on this node, and returns the digests of the node's keys.
func (rot *Rotator) GossipKey(_ context.Context, caller api.Caller, req *internalv1.GossipKeyRequest) (*internalv1.GossipKeyResponse, error) {
	if caller.Role != identity.Voter {
		return nil, fault.New(fault.CodeDenied, "only the leader can rotate gossip keys")
	}
	if err := rot.step(req.Step, req.Key, req.Version); err != nil {
		return nil, err
	}
	resp := &internalv1.GossipKeyResponse{}
	for _, d := range rot.Gossip.Keyring().Digests() {
		resp.Digests = append(resp.Digests, fsm.Digest(d).String())
	}
	return resp, nil
}

// step performs one step on this node and saves the keys.
func (rot *Rotator) step(step string, key []byte, version uint64) error {
	if len(key) != gossip.KeyBytes {
		return fault.New(fault.CodeField, "key: the length is %d bytes, but must be %d", len(key), gossip.KeyBytes)
	}
	rot.mu.Lock()
	defer rot.mu.Unlock()
	g, err := secrets.ReadGossipKeys(rot.Self.Disk, rot.Self.Dir)
	if err != nil {
		return err
	}
	ring, digest := rot.Gossip.Keyring(), fsm.DigestOf(key)
	same := func(k []byte) bool { return string(k) == string(key) }
	switch step {
	case stepInstall:
		// A different second key is left over from an abandoned rotation. No node uses it, because otherwise the
		// cluster would have continued that rotation.
		if !slices.ContainsFunc(g.Keys, same) {
			if err := drop(ring, g.Keys[1:]); err != nil {
				return fault.New(fault.CodeKeyring, "install: %w", err)
			}
			g.Keys = append(g.Keys[:1], key)
		}
		if err := ring.Install(key); err != nil {
			return fault.New(fault.CodeKeyring, "install: %w", err)
		}
	case stepUse:
		if err := ring.Use(digest); err != nil {
			return fault.New(fault.CodeKeyring, "use: %w", err)
		}
		g.Keys = append([][]byte{key}, slices.DeleteFunc(g.Keys, same)...)
		g.Version = version
	case stepRemove:
		if !same(g.Keys[0]) {
			return fault.New(fault.CodeKeyring, "remove: the key to keep is not this node's active key")
		}
		if err := drop(ring, g.Keys[1:]); err != nil {
			return fault.New(fault.CodeKeyring, "remove: %w", err)
		}
		g.Keys = g.Keys[:1]
	default:
		return fault.New(fault.CodeField, "step: %q is invalid; it must be install, use or remove", step)
	}
	return g.Write(rot.Self.Disk, rot.Self.Dir)
}

// drop removes keys from the keyring.
func drop(ring *gossip.Keyring, keys [][]byte) error {
	for _, k := range keys {
		if err := ring.Remove(fsm.DigestOf(k)); err != nil {
			return err
		}
	}
	return nil
}

// rotation describes a rotation and its progress.
type rotation struct {
	fresh   []byte
	digests []fsm.Digest // of the new key and the old one
	version uint64
	done    fsm.KeyringStep // the last step that every node has completed
}

// Format prints only the version, so that the new key never reaches a log.
func (r *rotation) Format(w fmt.State, _ rune) { fmt.Fprintf(w, "rotation to version %d", r.version) }

// nextRotation starts a rotation, or resumes an interrupted rotation, which another leader may have started. The
// replicated state records the progress, and the new key is in this node's key file.
func (rot *Rotator) nextRotation() (*rotation, error) {
	g, err := secrets.ReadGossipKeys(rot.Self.Disk, rot.Self.Dir)
	if err != nil {
		return nil, err
	}
	var ring fsm.GossipKeyring
	rot.Machine.View(func(s *fsm.State) { ring = s.Keyring() })
	if ring.Version == 0 || ring.Step == fsm.KeyRemoved {
		r := &rotation{fresh: make([]byte, gossip.KeyBytes), version: ring.Version + 1}
		if _, err := io.ReadFull(rot.Self.Rand, r.fresh); err != nil {
			return nil, err
		}
		r.digests = []fsm.Digest{fsm.DigestOf(r.fresh), fsm.DigestOf(g.Keys[0])}
		return r, nil
	}
	for _, k := range g.Keys {
		if fsm.DigestOf(k) == ring.KeyDigests[0] {
			return &rotation{fresh: k, digests: ring.KeyDigests, version: ring.Version, done: ring.Step}, nil
		}
	}
	return nil, fault.New(fault.CodeKeyring, "node %s does not have the new key of rotation %d: transfer leadership to another voter", rot.Self.Name, ring.Version)
}

// RotateGossipKey installs a new key on every node, makes all nodes use it, and removes the old key. It fails if a
// node does not answer, unless that node is a worker that is gone or that only dials out.
func (rot *Rotator) RotateGossipKey(ctx context.Context, caller api.Caller, _ *rppv1.RotateGossipKeyRequest) (*rppv1.RotateGossipKeyResponse, error) {
	if err := rot.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	if err := rot.Access.RequireApproval(ctx, caller, "rotate the gossip key"); err != nil {
		return nil, err
	}
	r, err := rot.nextRotation()
	if err != nil {
		return nil, err
	}
	if rot.Commit.Outcome(caller).Done {
		return nil, commit.Completed()
	}
	resp := &rppv1.RotateGossipKeyResponse{Version: r.version}
	for _, s := range []struct {
		name string
		step fsm.KeyringStep
	}{{stepInstall, fsm.KeyInstalled}, {stepUse, fsm.KeyUsed}, {stepRemove, fsm.KeyRemoved}} {
		if s.step < r.done || s.step == fsm.KeyInstalled && r.done > 0 {
			continue
		}
		nodes, err := rot.stepOnAll(ctx, &internalv1.GossipKeyRequest{Step: s.name, Key: r.fresh, Version: r.version})
		if err != nil {
			return nil, err
		}
		resp.Nodes = uint32(nodes)
		ring := &fsm.Keyring{GossipKeyring: fsm.GossipKeyring{Version: r.version, Step: s.step, KeyDigests: r.digests}}
		if s.step == fsm.KeyRemoved {
			ring.KeyDigests = r.digests[:1]
			_, err = rot.Commit.Finish(ctx, caller, ring, fsm.NewAuditNote("gossip.rotate", r.digests[0].String()), resp)
		} else {
			_, err = rot.Commit.Step(ctx, caller, ring, fsm.AuditNote{})
		}
		if err != nil {
			return nil, err
		}
	}
	return resp, nil
}

// stepOnAll performs a step on every node of the cluster, and returns the number of nodes.
func (rot *Rotator) stepOnAll(ctx context.Context, req *internalv1.GossipKeyRequest) (int, error) {
	var members []*fsm.Member
	rot.Machine.View(func(s *fsm.State) { members = s.Members() })
	nodes := 0
	for _, m := range members {
		if m.Role != fsm.RoleVoter && m.Role != fsm.RoleWorker || rot.Manager.Gone(m) {
			continue // a worker that returns gets the key with its first report
		}
		nodes++
		if m.ID == rot.Self.ID {
			if err := rot.step(req.Step, req.Key, req.Version); err != nil {
				return nodes, err
			}
			continue
		}
		if rot.Reach.OutboundOnly(m.ID) {
			continue // it gets the key with its next report after the rotation
		}
		c, ok := rot.Peers.Of(m.ID)
		if !ok {
			return nodes, fault.New(fault.CodeKeyring, "node %s has no address", m.Name)
		}
		call, cancel := context.WithTimeout(ctx, stretch.Timeout(applyTimeout))
		_, err := c.Peer.GossipKey(call, req)
		cancel()
		missedInstall := m.Role == fsm.RoleWorker && req.Step != stepInstall && fault.Is(err, fault.CodeKeyring)
		if err != nil && !missedInstall && !rot.Manager.OnlyDialsOut(ctx, m) {
			return nodes, fault.New(fault.CodeKeyring, "node %s did not complete step %s: %w", m.Name, req.Step, err)
		}
	}
	return nodes, nil
}

// AddKey adds the active key to the answer to a report, if the reporting node does not use that key. The node may
// have been down or unreachable during a rotation, or the cluster may have been recovered with a new key. While a
// rotation is in progress, its steps distribute the key instead.
func (rot *Rotator) AddKey(has [][]byte, resp *internalv1.ReportResponse) {
	own := rot.Gossip.Keyring().Digests()
	if len(has) == 0 || len(own) == 0 || string(has[0]) == string(own[0][:]) {
		return // the node's software does not report its keys, or the node uses the key
	}
	var ring fsm.GossipKeyring
	rot.Machine.View(func(s *fsm.State) { ring = s.Keyring() })
	if ring.Version != 0 && ring.Step != fsm.KeyRemoved {
		return
	}
	if g, err := secrets.ReadGossipKeys(rot.Self.Disk, rot.Self.Dir); err == nil && fsm.DigestOf(g.Keys[0]) == own[0] {
		resp.GossipKey, resp.GossipVersion = g.Keys[0], g.Version
	}
}

// LearnKey performs the steps of a rotation that this node has missed.
func (rot *Rotator) LearnKey(m *internalv1.ReportResponse) {
	if len(m.GossipKey) == 0 {
		return
	}
	for _, step := range []string{stepInstall, stepUse, stepRemove} {
		if err := rot.step(step, m.GossipKey, m.GossipVersion); err != nil {
			rot.Self.Log.Warn("cannot switch to the cluster's gossip key", "step", step, "error", err)
			return
		}
	}
	rot.Self.Log.Info("switched to the cluster's gossip key", "version", m.GossipVersion)
}
