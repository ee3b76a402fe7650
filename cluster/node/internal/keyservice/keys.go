package keyservice

import (
	"context"
	"slices"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/prover/circuit"
)

// Service implements KeyService and ClusterService.SetMinVersion.
type Service struct {
	Self     *self.Self
	Machine  *fsm.Machine
	Keys     *keys.Cache
	Reports  *reporting.Table
	Gossip   *gossip.Gossip
	Access   self.Approver
	Commit   self.Committer
	Devices  Devices
	Leader   reporting.Leader
	Manager  Members
	Policy   self.Policy
	Recorder self.Recorder
	View     *view.View

	preloads storedPreloads
}

// EnsureKey returns the cluster's current key for a variant. If there is none, it derives and registers the key.
func (ks *Service) EnsureKey(ctx context.Context, id fsm.VariantID) (fsm.Key, error) {
	if _, _, _, err := keys.Find(id); err != nil {
		return fsm.Key{}, err
	}
	current := func() (k fsm.Key, ok bool) {
		ks.Machine.View(func(s *fsm.State) { k, ok = s.CurrentKey(id) })
		return k, ok
	}
	if k, ok := current(); ok {
		return k, ks.haveKey(ctx, k)
	}
	put, err := ks.Keys.Derive(ctx, id, ks.Self.Build)
	if err != nil {
		return fsm.Key{}, err
	}
	note := fsm.NewAuditNote("key.derive", put.Fingerprint.String(), "key", id.String())
	if _, err := ks.Commit.StepAs(ctx, ks.Self.Name, put, note); err != nil {
		return fsm.Key{}, err
	}
	k, ok := current()
	if !ok {
		return k, fault.New(fault.CodeKeyMissing, "the key of %s is not registered", id)
	}
	return k, nil
}

// KeyToSubmit returns the key for a new job. After a rotation, it returns the previous key until the new key is
// registered.
func (ks *Service) KeyToSubmit(ctx context.Context, id fsm.VariantID) (fsm.Key, error) {
	var former fsm.Key
	ks.Machine.View(func(s *fsm.State) {
		if _, ok := s.CurrentKey(id); ok {
			return
		}
		for _, k := range view.WantedKeys(s) { // in the order of epochs
			if k.VariantID == id {
				former = k
			}
		}
	})
	if former.Epoch > 0 && ks.Keys.Holds(former) {
		if _, err := ks.Keys.Verifying(ctx, former.Fingerprint); err == nil {
			return former, nil
		}
	}
	return ks.EnsureKey(ctx, id)
}

// haveKey ensures that this node holds a registered key. The node that derived the key may have died before other
// nodes fetched it. In that case the key is derived again, which gives the same key.
func (ks *Service) haveKey(ctx context.Context, k fsm.Key) error {
	if ks.Keys.Holds(k) {
		return nil
	}
	pulling, cancel := context.WithTimeout(ctx, stretch.Timeout(keyPullTimeout))
	defer cancel()
	_, err := ks.Keys.Verifying(pulling, k.Fingerprint)
	if err == nil || ctx.Err() != nil {
		return err
	}
	ks.Self.Log.Warn("failed to fetch a circuit key from other nodes; deriving it again", "key", k.VariantID, "error", err)
	put, err := ks.Keys.Derive(ctx, k.VariantID, ks.Self.Build)
	if err != nil {
		return err
	}
	if put.Fingerprint != k.Fingerprint {
		return fault.New(fault.CodeKeyChanged, "the key of %s has fingerprint %s on this node, but the cluster has registered %s", k.VariantID, put.Fingerprint, k.Fingerprint)
	}
	return nil
}

// Preload ensures that the keys of the requested families (by default, all families) exist, and asks the nodes to
// load them. If req.Wait is set, it waits until every node holds them and the devices have finished.
func (ks *Service) Preload(ctx context.Context, caller api.Caller, req *rppv1.PreloadRequest) (*rppv1.PreloadResponse, error) {
	if err := ks.Commit.Founded(ctx); err != nil { // Until then, the log version would leave out the newer circuits.
		return nil, err
	}
	resp := &rppv1.PreloadResponse{}
	var wanted []fsm.VariantID
	var families []string
	for _, f := range circuit.Families() {
		if len(req.Families) == 0 || slices.Contains(req.Families, f.Name) {
			wanted = append(wanted, keys.Wanted(&f, ks.View.LogVersion())...)
			families = append(families, f.Name)
		}
	}
	for _, name := range req.Families {
		if _, err := circuit.ByName(name); err != nil {
			return nil, fault.New(fault.CodeFamily, "families: %w", err)
		}
	}
	before := map[fsm.VariantID]bool{}
	ks.Machine.View(func(st *fsm.State) {
		for _, k := range st.Keys() {
			before[k.VariantID] = true
		}
	})
	for _, id := range wanted {
		if _, err := ks.EnsureKey(ctx, id); err != nil {
			return nil, err
		}
		if before[id] {
			resp.Present++
		} else {
			resp.Derived++
		}
	}
	resp.PreloadedMs = ks.requestPreload(families)
	if resp.Derived > 0 {
		ks.Recorder.Record(caller, "key.preload", ks.Self.Cluster)
	}
	if err := ks.awaitFirstReports(ctx); err != nil {
		return nil, err
	}
	for {
		resp.Keys = ks.KeyCoverage()
		if !req.Wait || covered(resp.Keys, wanted) && (!loading(resp.Keys, families) || almostOver(ctx)) {
			return resp, nil
		}
		select {
		case <-ctx.Done():
			return nil, fault.New(fault.CodeKeyMissing, "not every node holds the keys yet: %w", ctx.Err())
		case <-time.After(watchPause):
		}
	}
}

// covered reports whether every node holds the keys of the wanted variants.
func covered(list []*rppv1.KeyCoverage, wanted []fsm.VariantID) bool {
	for _, id := range wanted {
		id, version := keys.Shown(id)
		found := false
		for _, k := range list {
			if (fsm.VariantID{Family: k.Family, Variant: k.Variant, Profile: k.Profile, Hash: k.Hash}) != id || k.Version != version {
				continue
			}
			found = true
			for _, state := range k.Nodes {
				if state != reporting.KeyReady {
					return false
				}
			}
		}
		if !found {
			return false
		}
	}
	return true
}

// Coverage returns which nodes hold which keys, and the key epoch of each family.
func (ks *Service) Coverage(ctx context.Context, _ api.Caller, _ *rppv1.CoverageRequest) (*rppv1.CoverageResponse, error) {
	if err := ks.awaitFirstReports(ctx); err != nil {
		return nil, err
	}
	preloads, _ := ks.View.Preloads()
	resp := &rppv1.CoverageResponse{Keys: ks.KeyCoverage(), PreloadedMs: preloads}
	ks.Machine.View(func(st *fsm.State) {
		for _, f := range st.Families() {
			resp.Families = append(resp.Families, &rppv1.FamilyKeys{Family: f.Name, Epoch: f.Epoch, RotatedMs: f.RotatedMS})
		}
	})
	return resp, nil
}

// KeyCoverage returns which nodes hold which keys, based on their reports to this leader. A node without a recent
// report has the state "unknown". Workers that are gone are omitted.
func (ks *Service) KeyCoverage() []*rppv1.KeyCoverage {
	var list []fsm.Key
	var members []*fsm.Member
	ks.Machine.View(func(s *fsm.State) { list, members = view.WantedKeys(s), s.Members() })
	members = slices.DeleteFunc(members, ks.Manager.Gone)
	now := ks.Self.Now()
	preloads, _ := ks.View.Preloads()
	provers := ks.provers(members)
	var out []*rppv1.KeyCoverage
	for _, k := range list {
		id, version := keys.Shown(k.VariantID)
		c := &rppv1.KeyCoverage{
			Family: id.Family, Variant: id.Variant, Version: version, Profile: id.Profile, Hash: id.Hash, Fingerprint: k.Fingerprint[:],
			Epoch: k.Epoch, Bytes: k.VerifyingBytes + k.ProvingBytes, Nodes: map[string]string{}, BlobDigest: k.ProvingBlob[:],
			GraceUntilMs: k.GraceUntilMS,
		}
		for _, p := range provers {
			c.Loads = append(c.Loads, p.loads(k.Fingerprint, preloads[k.Family])...)
		}
		for _, m := range members {
			if m.Role == fsm.RoleVoter || m.Role == fsm.RoleWorker {
				c.Nodes[m.Name] = ks.Reports.KeyState(m.ID, k.Fingerprint, now)
			}
		}
		if ks.Keys.Holds(k) {
			c.Nodes[ks.Self.Name] = reporting.KeyReady
		} else {
			c.Nodes[ks.Self.Name] = reporting.KeyMissing
		}
		out = append(out, c)
	}
	return out
}
