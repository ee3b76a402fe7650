package node

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"runtime"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/membership/secrets"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/monitor/metrics"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/internal/devices"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/pki"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/status"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/store/artifact"
)

const (
	// gossipLeaveTimeout is how long a node that stops tries to announce that by gossip.
	gossipLeaveTimeout = time.Second
	// gossipFaultTimeout is the same for a node with a fault, which may have to join the gossip first.
	gossipFaultTimeout = 3 * time.Second
)

func (n *Node) openTelemetry() error {
	// Nothing scrapes the metrics before the API opens, and the services exist by then.
	n.telemetry = telemetry.New(n.self, func(m *metrics.Metrics) { n.services.status.SetGauges(m) })
	n.onClose("traces", n.telemetry.Close)
	return n.telemetry.OpenTraces()
}

func (n *Node) openIdentity() error {
	if n.self.Role == identity.Voter {
		n.machine = fsm.NewMachine(n.self.Cluster, n.tasks.Fail)
	}
	n.view = view.New(n.self, n.machine)
	n.identity = &pki.Identity{Self: n.self, Tasks: n.tasks, View: n.view}
	return n.identity.Open()
}

func (n *Node) openStores() error {
	n.stores = &storage.Stores{Self: n.self, Tasks: n.tasks, Progress: n.cfg.Progress}
	n.onClose("stores", n.stores.Close)
	if err := n.stores.OpenData(); err != nil {
		return err
	}
	if n.self.Role == identity.Voter {
		if err := n.stores.OpenRaft(); err != nil {
			return err
		}
		n.view.RebuildTrust(func(m *fsm.Machine) error {
			return raft.ReplayInto(n.stores.RaftLog, n.stores.RaftLog, commit.Machine{Machine: m, Logger: n.self.Log})
		})
	}
	n.stores.WatchDisks()
	return nil
}

func (n *Node) openNetwork() error {
	s := n.self
	base, err := n.cfg.Listen(s.Config.Listen.API)
	if err != nil {
		return fmt.Errorf("listen.api: %w", err)
	}
	s.APIAddress = cmp.Or(s.Config.Listen.AdvertiseAPI, base.Addr().String())
	n.removed = &status.RemovedVoters{Verifier: n.identity.Trust, Cluster: s.Cluster, Machine: n.machine, Now: s.Now}
	listening := transport.Config{Credentials: n.identity.Keeper, Verifier: n.removed, Now: s.Now, Log: s.Log, Pressure: s.Pressure}
	dialing := transport.DialerConfig{Base: s.Dial, Credentials: n.identity.Keeper, Verifier: n.identity.Trust, Now: s.Now}
	// A worker may reach a voter through another voter. Voters must reach each other directly.
	if s.Role == identity.Voter {
		listening.Relay = &transport.Relay{Dial: s.Dial, Target: func(address string) (voter, own bool) {
			return slices.Contains(n.view.VotingAddresses(), address), address == n.view.APIAddressOf(s.ID)
		}}
	} else {
		dialing.Relays = s.Peers
		listening.Limits.LargeFrames = transport.DefaultLimits.Connections // Its peers are the helpers of its splits.
	}
	n.peers = &peers.Pool{
		Self: s, Tasks: n.tasks, Machine: n.machine, View: n.view, Listener: transport.Listen(base, listening), Dialer: transport.NewDialer(dialing),
	}
	n.onClose("listener", n.peers.Listener.Close)
	n.peers.Open()
	n.onClose("peers", n.peers.Close)
	return nil
}

func (n *Node) openGossip() error {
	if err := n.listenForGossip(); err != nil {
		return err
	}
	s := n.self
	s.GossipAddress, n.peers.Gossip = n.gossip.Address(), n.gossip
	n.discovery = &peers.Finder{Self: s, Tasks: n.tasks, Machine: n.machine, Gossip: n.gossip, Dialer: n.peers.Dialer, View: n.view}
	return nil
}

func (n *Node) listenForGossip() error {
	s := n.self
	g, err := secrets.ReadGossipKeys(s.Disk, s.Dir)
	if err != nil {
		return err
	}
	var cidrs []netip.Prefix
	for _, text := range s.Config.Cluster.GossipCIDRs {
		p, err := netip.ParsePrefix(text)
		if err != nil {
			return fmt.Errorf("cluster.gossip_cidrs: %w", err)
		}
		cidrs = append(cidrs, p)
	}
	n.gossip, err = gossip.Open(gossip.Config{
		ID: gossip.ID(s.ID), Name: s.Name, Cluster: s.Cluster, Keys: g.Keys, Meta: status.BaseMeta(s, health.Healthy),
		Bind: s.Config.Listen.Gossip, Advertise: s.Config.Listen.AdvertiseGossip, CIDRsAllowed: cidrs, Log: s.Log, Now: s.Now,
		Transport: n.cfg.Gossip,
	})
	if err != nil {
		return err
	}
	n.onClose("gossip", func() error {
		if !n.killed.Load() {
			n.announceDeparture()
		}
		return n.gossip.Close()
	})
	return nil
}

// announceDeparture tells the other nodes by gossip whether this node shuts down or has failed.
func (n *Node) announceDeparture() {
	cause := n.tasks.Err()
	if cause == nil || reporting.IsDismissal(cause) {
		ctx, cancel := context.WithTimeout(context.Background(), gossipLeaveTimeout)
		defer cancel()
		n.gossip.Leave(ctx)
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), gossipFaultTimeout)
	defer cancel()
	if err := status.AnnounceFault(ctx, n.self, n.gossip, cause); err != nil {
		n.self.Log.Debug("could not tell every node about the fault", "error", err)
	}
}

// openArtifacts makes the replica of witnesses and proofs, and the cache of proving keys on top of it.
func (n *Node) openArtifacts() error {
	s := n.self
	n.replica = &replica.Replica{
		Name: s.Name, ID: s.ID, Now: s.Now, Logger: s.Log, Machine: n.machine, Data: n.stores.Data, Artifacts: n.stores.Artifacts,
		Peers: n.peers, Observer: n.telemetry,
	}
	n.keys = keys.New(keys.Config{
		Index: n.stores.KeyIndex, Blobs: n.stores.Artifacts, Registry: n.view, Peers: keySource{n.replica}, Observer: n.telemetry.KeyObserver(),
		Log: s.Log, Workers: runtime.GOMAXPROCS(0),
	})
	n.replica.KeysChanged = n.keys.Kick
	n.circuits = keys.NewCircuits(circuitSource{n.replica, n.peers})
	return nil
}

// keySource fetches keys from other nodes for the key cache.
type keySource struct{ replica *replica.Replica }

func (k keySource) Fetch(ctx context.Context, blob [32]byte, size int64) error {
	return k.replica.FetchSized(ctx, artifact.Key, blob, size)
}

// circuitSource reads the blobs of registered circuits for their cache.
type circuitSource struct {
	replica *replica.Replica
	peers   *peers.Pool
}

func (c circuitSource) Stored(ctx context.Context, blob fsm.Digest) ([]byte, error) {
	return c.replica.CircuitBlob(ctx, blob)
}

func (c circuitSource) Leased(ctx context.Context, g *internalv1.Grant, blob fsm.Digest) ([]byte, error) {
	return c.replica.FetchUnderLease(ctx, c.peers.Leader(), g, blob[:])
}

func (n *Node) openDevices() error {
	n.devices = &devices.Host{
		Self: n.self, Tasks: n.tasks, Keys: n.keys, Circuits: n.circuits, Telemetry: n.telemetry, Peers: n.peers, Recorder: n.recorder, Replica: n.replica, View: n.view,
		Stores: n.stores, Dialer: n.peers.Dialer, Listener: n.peers.Listener, NewDevice: n.cfg.Device, Count: n.cfg.Devices, GPUs: n.cfg.GPUs,
		Config: n.policy.Own.Config, MeasureRelayTime: n.cfg.MeasureRelayTime,
		Report: func(ctx context.Context) bool { return n.services.reporter.ReportNow(ctx) },
	}
	return n.devices.Open()
}
