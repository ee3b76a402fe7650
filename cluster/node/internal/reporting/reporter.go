package reporting

import (
	"context"
	"crypto/x509"
	"slices"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/internal/auditlog"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/store/audit"
)

// Reporter sends this node's reports and applies the answers.
type Reporter struct {
	Self      *self.Self
	Tasks     *lifecycle.Group
	Gossip    *gossip.Gossip
	Keys      *keys.Cache
	Keeper    *identity.Keeper
	Trust     *identity.Verifier
	Instance  Instance
	Stores    *storage.Stores
	Telemetry *telemetry.Telemetry
	Devices   Devices
	Keyring   Keyring
	Local     Health
	Manager   Members
	Peers     *peers.Pool
	Recorder  *auditlog.Recorder
	Settings  Settings
	// Capacity returns the bytes of artifacts that this voter's disk can hold, or 0.
	Capacity func() uint64
	// LeaderSyncTime returns this voter's succession.Voter.LeaderSyncTime.
	LeaderSyncTime func() time.Duration
	View           *view.View

	// Turn has one place. ReportNow holds it, so that the responses are applied in order.
	Turn chan struct{}

	began time.Time // the start of the latest report; guarded by Turn
	ok    bool      // whether the leader answered that report; guarded by Turn
	claim claim     // guarded by Turn

	leaving atomic.Bool // the node is shutting down
}

// Run reports to the leader periodically until ctx is done. It stops the node if the node was removed.
func (rp *Reporter) Run(ctx context.Context) {
	for failures := 1; ; failures++ {
		pause, missing := Interval, rp.Local.Ready()
		if rp.ReportNow(ctx) {
			failures = 0
		} else {
			pause, missing = reportAgain, nil
		}
		if failures%standingAfter == standingAfter-1 {
			if err := rp.checkRemoved(ctx); err != nil {
				rp.Tasks.Fail(err)
				return
			}
		}
		if !rp.awaitNextReport(ctx, pause, missing) {
			return
		}
	}
}

// awaitNextReport waits for the pause, and returns false if ctx ends first. The leader shows a node's last report as its
// health, so the pause ends early if the node has reported reasons why it is not ready, and these have changed.
func (rp *Reporter) awaitNextReport(ctx context.Context, pause time.Duration, reported []string) bool {
	var check <-chan time.Time
	if len(reported) > 0 {
		check = time.Tick(readinessPause)
	}
	for end := time.After(pause); ; {
		select {
		case <-ctx.Done():
			return false
		case <-end:
			return true
		case <-check:
			if !slices.Equal(rp.Local.Ready(), reported) {
				return true
			}
		}
	}
}

// checkRemoved returns an error if this node was removed from the cluster. It is called when no voter accepts the
// node's reports. A removed node fails the TLS handshake and so cannot be told why. It therefore sends a join
// request without a client certificate, with a token that the cluster does not know, and ignores every response
// except "revoked" and "retired".
func (rp *Reporter) checkRemoved(ctx context.Context) error {
	root := rp.Keeper.Current().Roots()[0]
	t, err := identity.NewToken(rp.Self.Cluster, rp.Self.Role, identity.RootDigest(root), rp.Self.Now().Add(time.Minute), view.Seeds(hosts.Union(rp.Self.Peers, rp.View.VoterAddresses())), rp.Self.Rand)
	if err != nil {
		return nil
	}
	csr, err := identity.NewCSR(rp.Self.Key)
	if err != nil {
		return nil
	}
	http := transport.NewDialer(transport.DialerConfig{Base: rp.Self.Dial, Now: rp.Self.Now, Verifier: standingVerifier{rp.Trust}}).HTTPClient(transport.WantRole(identity.Voter))
	defer http.CloseIdleConnections()
	client := api.NewClient(api.ClientConfig{HTTP: http, Addresses: t.Seeds, Rand: rp.Self.NewRand()})
	ctx, cancel := context.WithTimeout(ctx, Interval)
	defer cancel()
	_, err = client.Join.Join(ctx, &internalv1.JoinRequest{
		Token: t.Text(), Csr: csr, Name: rp.Self.Name, ApiAddress: rp.Self.APIAddress, GossipAddress: rp.Self.GossipAddress, Version: rp.Self.Version,
		Standing: true,
	})
	if fault.Is(api.FromError(err), fault.CodeRetired) {
		return fault.New(fault.CodeRetired, "%s is no longer a member of cluster %s: the leader removes pool workers that have shut down or are unreachable", rp.Self.Name, rp.Self.Cluster)
	}
	if !fault.Is(api.FromError(err), fault.CodeRevoked) {
		return nil
	}
	return fault.New(fault.CodeRevoked, "%s was removed from cluster %s; this data directory cannot rejoin, either by a restart or with --join", rp.Self.Name, rp.Self.Cluster)
}

// standingVerifier treats a server that this node refuses as unreachable. The refusal of a removed voter has the same
// code as the leader's answer that this node was removed.
type standingVerifier struct{ transport.Verifier }

func (v standingVerifier) Server(chain []*x509.Certificate) (identity.Identity, error) {
	id, err := v.Verifier.Server(chain)
	if err != nil {
		return id, fault.New(fault.CodeUnreachable, "%v", err)
	}
	return id, nil
}

// send sends one report and applies the response. It reports whether the leader answered. On the leader it does
// nothing and returns true.
func (rp *Reporter) send(ctx context.Context) bool {
	if rp.View.Leading() {
		return true
	}
	req := &internalv1.ReportRequest{
		Version: rp.Self.Version, CommandVersion: fsm.CommandVersion, ApiAddress: rp.Self.APIAddress, GossipAddress: rp.Self.GossipAddress,
		Devices: rp.Devices.DevicesReport(),
	}
	rp.claim.describe(rp.Instance, req)
	for _, k := range rp.Keys.Held() {
		req.Keys = append(req.Keys, k[:])
	}
	own := rp.Local.Health()
	req.Health, req.Findings, req.Status = own.Level.String(), own.Report(), rp.Local.Describe(own)
	req.Leaving = rp.leaving.Load()
	record := rp.View.Trust()
	if rp.Self.Role == identity.Voter {
		req.Operator = rp.Self.Operator()
		req.RoomBytes = rp.Local.AvailableBytes()
		req.Settings = rp.Settings.Proposal()
		req.CapacityBytes = rp.Capacity()
		_, syncTime := rp.Stores.Disks.SyncTime()
		req.SyncMicros = uint32(syncTime.Microseconds())
		req.LeaderSyncMicros = uint32(rp.LeaderSyncTime().Microseconds())
	} else {
		digest := record.Digest()
		req.TrustDigest = digest[:]
	}
	head := rp.Recorder.VerifiedHead()
	for _, d := range rp.Gossip.Keyring().Digests() {
		req.GossipKeys = append(req.GossipKeys, d[:])
	}
	req.AuditSequence, req.AuditHead = head.Sequence, head.Digest[:]
	if s, err := rp.Stores.Data.Space(); err == nil {
		req.DiskFreeBytes = s.FreeBytes
	}
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(Interval))
	defer cancel()
	resp, err := rp.Peers.Leader().Peer.Report(ctx, req)
	if err != nil {
		rp.Self.Log.Debug("report", "error", err)
		if e := api.FromError(err); fault.Is(e, fault.CodeTwin) && rp.claim.refused(time.Now()) {
			rp.Tasks.Fail(e)
		}
		rp.Peers.Leader().SetAddresses(rp.Peers.VoterHints())
		return false
	}
	rp.claim.accepted(resp)
	if rp.Self.Role == identity.Worker {
		if resp.Trust != nil { // Without the leader's word, an empty record would admit everybody.
			rp.View.AdoptTrust(record, record.Updated(resp.Trust))
		}
		rp.learn(resp)
	}
	rp.Settings.Learn(settings.Applied{Values: settings.Values(resp.Settings).Valid(), Overridden: resp.OverriddenSettings})
	anchor := &audit.Head{} // The node may have no anchor yet.
	if len(resp.AuditHead) == 32 {
		anchor = &audit.Head{Sequence: resp.AuditSequence, Digest: audit.Digest(resp.AuditHead)}
	}
	rp.Recorder.SetAnchor(anchor)
	if a := resp.Assessment; a != nil {
		rp.Telemetry.Monitor.Adopt(a.Findings, rp.Self.Now())
	}
	rp.View.RequestPreloads(resp.PreloadedFamiliesMs)
	rp.Keyring.LearnKey(resp)
	rp.Manager.LearnSessions(resp)
	return true
}

// learn applies the voters and the circuit keys in the leader's response.
func (rp *Reporter) learn(m *internalv1.ReportResponse) {
	t := &view.Told{Voters: m.Voters, RotatedMS: m.LastKeyRotationMs}
	for _, k := range m.Keys {
		if len(k.Fingerprint) != 32 || len(k.VerifyingBlob) != 32 || len(k.ProvingBlob) != 32 {
			rp.Self.Log.Warn("ignoring a circuit key from the leader because its digests are not 32 bytes long", "family", k.Family)
			continue
		}
		t.Keys = append(t.Keys, fsm.Key{
			VariantID: fsm.VariantID{Family: k.Family, Variant: k.Variant, Profile: k.Profile, Hash: k.Hash}, Epoch: k.Epoch,
			Fingerprint:   fsm.Digest(k.Fingerprint),
			VerifyingBlob: fsm.Digest(k.VerifyingBlob), VerifyingBytes: k.VerifyingBytes,
			ProvingBlob: fsm.Digest(k.ProvingBlob), ProvingBytes: k.ProvingBytes,
		})
	}
	before := rp.View.Learn(t)
	if before == nil || len(before.Keys) != len(t.Keys) {
		rp.Keys.Kick()
	}
	for _, k := range t.Keys {
		if !rp.Keys.Holds(k) {
			rp.Keys.Kick()
			break
		}
	}
	if before == nil || len(before.Voters) != len(t.Voters) {
		rp.Peers.Leader().SetAddresses(rp.Peers.VoterHints())
	}
}

// ReportNow reports to the leader. Callers that wait for the same report share it.
func (rp *Reporter) ReportNow(ctx context.Context) bool {
	asked := time.Now()
	select {
	case rp.Turn <- struct{}{}:
		defer func() { <-rp.Turn }()
	case <-ctx.Done():
		return false
	}
	if !rp.began.After(asked) {
		rp.began = time.Now()
		rp.ok = rp.send(ctx)
	}
	return rp.ok
}

// ReportShutdown tells the leader that this worker is shutting down, so that nothing waits for it. After a fault, the
// report names the fault instead. If an earlier report hangs, only gossip announces the shutdown.
func (rp *Reporter) ReportShutdown() {
	if rp.Self.Role != identity.Worker || rp.View.Told() == nil || IsDismissal(rp.Tasks.Err()) {
		return
	}
	if rp.Tasks.Err() == nil && rp.leaving.Swap(true) {
		return
	}
	ctx, cancel := context.WithTimeout(rp.Tasks.Context(), stretch.Timeout(farewellTimeout))
	defer cancel()
	rp.ReportNow(ctx)
}

// IsDismissal reports whether a node stops because the cluster has told it to, which is no news for the cluster.
func IsDismissal(err error) bool {
	return fault.Is(err, fault.CodeRetired) || fault.Is(err, fault.CodeRevoked) || fault.Is(err, fault.CodeTwin)
}
