package node

import (
	"context"
	"runtime"
	"sync"
	"time"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/membership/fleet"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/internal/auditlog"
	"rpp-node/cluster/node/internal/devices"
	"rpp-node/cluster/node/internal/jobs"
	"rpp-node/cluster/node/internal/policy"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/scheduler"
	"rpp-node/store"
)

// openAudit makes the parts that Raft calls when it applies an entry.
func (n *Node) openAudit() error {
	s := n.self
	n.recorder = &auditlog.Recorder{Self: s, Tasks: n.tasks, Machine: n.machine, Stores: n.stores}
	n.onClose("audit", func() error { n.recorder.Flush(); return nil })
	n.history = auditlog.NewHistory(n.recorder, n.peers)
	n.commit = &commit.Log{
		ID: s.ID, Name: s.Name, Now: s.Now, Logger: s.Log, Machine: n.machine, Peers: n.peers, View: n.view, Audit: n.recorder,
		FirstMinVersion: s.Config.Cluster.MinVersion,
	}
	return nil
}

// openPolicy makes the keeper of the cluster settings.
func (n *Node) openPolicy() error {
	n.policy = &policy.Keeper{Self: n.self, Machine: n.machine, Reports: &reporting.Table{}, Commit: n.commit, Recorder: n.recorder}
	n.policy.Own = policy.OpenOwn(n.self)
	n.policy.Replica = n.replica
	n.commit.FirstSettings = n.policy.FirstCommands
	n.replica.Policy = n.policy.Storage
	if n.self.Role == identity.Voter {
		n.stores.SetQuota(n.policy.Own.Config().Store.Quota)
	}
	return nil
}

// openRaft starts Raft on a voter.
func (n *Node) openRaft() (err error) {
	s := n.self
	if s.Role != identity.Voter {
		return nil
	}
	if err := n.stores.CheckRaftLog(); err != nil {
		return err
	}
	founder := s.Membership().Founder
	var first []raft.Server
	if founder {
		first = []raft.Server{{ID: s.ID.String(), Address: s.APIAddress, Voter: true}}
	}
	log, election := n.stores.RaftLog, s.ElectionTimeout()
	n.raft, err = raft.Open(raft.Config{
		ID: s.ID.String(), Address: s.APIAddress, Logs: log, Stable: log, Snapshots: log, Bootstrap: first,
		Machine: observedMachine{commit.Machine{Machine: n.machine, Logger: s.Log, Configured: sync.OnceFunc(n.markLogged)}, n},
		Stream:  transport.NewRaftLayer(n.peers.Listener, n.peers.Dialer, address(s.APIAddress), n.discovery.OtherAddresses),
		Resolve: n.view.RaftAddress, IsCorrupt: store.IsCorruption, OnFault: n.tasks.Fail,

		CheckSnapshot: n.machine.CheckSnapshot,
		Accept:        func(command []byte) error { return fsm.CheckTime(command, s.Now()) },
		AcceptFresh:   func(command []byte) error { return fsm.CheckRewind(command, s.Now()) },

		HeartbeatTimeout: election, ElectionTimeout: election, LeaseTimeout: election / 2,
		Pilot: &raft.Pilot{Liveness: commit.Liveness{Gossip: n.gossip}, StableFor: time.Second, Interval: 250 * time.Millisecond, HasData: n.mayVote},
		Log:   s.Log, Now: s.Now, Disk: n.stores.Disks, Successors: n.leadership.Ranking,
	})
	if err != nil {
		return storage.Explain(err)
	}
	n.onClose("raft", n.raft.Close)
	n.commit.Raft = n.raft
	n.recorder.Raft = n.raft
	n.view.DeriveTrust(0)
	if founder {
		// A founder that later loses its log must not found a second cluster.
		return s.UpdateMembership(func(m *datadir.Membership) { m.Founder = false })
	}
	return nil
}

// mayVote reports whether a new voter has all files. Raft may call it while the node is still opening, but the node
// leads only after it has made the census.
func (n *Node) mayVote(ctx context.Context, id string) bool {
	return n.view.Leading() && n.census.MayVote(ctx, id)
}

// markLogged records that this node's Raft log must never be empty again. Raft calls it before the
// node can have voted.
func (n *Node) markLogged() {
	if n.self.Membership().Logged {
		return
	}
	if err := n.self.UpdateMembership(func(m *datadir.Membership) { m.Logged = true }); err != nil {
		n.tasks.Fail(err)
	}
}

// proofPath has the parts that the leader's logic calls between a job's grant and its release.
type proofPath struct {
	reach     *fleet.Reach
	catalog   *verify.Catalog
	verifier  *verify.Verifier
	signer    *replica.Signer
	receipts  *verify.FairReceipts
	timelines *jobs.Timelines
}

// openLeader makes the leader's logic on a voter, and on every node the parts that it calls.
func (n *Node) openLeader() error {
	s, p := n.self, &n.proofs
	n.replica.CatchUp = n.commit.CatchUp
	n.census = &replica.Census{Raft: n.raft, Replica: n.replica, HasHistory: n.history.CatchUp}
	p.reach = &fleet.Reach{}
	p.catalog = &verify.Catalog{
		Machine: n.machine, Keys: n.keys, Floor: n.policy.LowestFloor, Systems: n.circuits, Replica: n.replica,
		Slots: verify.NewFairQueueWithSpare(runtime.GOMAXPROCS(0)), RegisteredSlots: verify.NewFairQueue(circuitSlots(runtime.GOMAXPROCS(0), n.cfg.MemoryBytes)),
	}
	p.verifier = &verify.Verifier{
		Self: s, Machine: n.machine, Catalog: p.catalog, Telemetry: n.telemetry, Peers: n.peers, Policy: n.policy, Recorder: n.recorder, View: n.view,
	}
	p.signer = &replica.Signer{
		ID: s.ID, Key: s.Key, Build: s.Build, Machine: n.machine, Artifacts: n.stores.Artifacts, Replica: n.replica, Verifier: p.verifier, Observer: n.telemetry,
	}
	p.receipts = &verify.FairReceipts{
		Machine: n.machine, Artifacts: n.stores.Artifacts, Voters: &replica.Collector{Raft: n.raft, Signer: p.signer, Peers: n.peers},
	}
	p.timelines = &jobs.Timelines{Self: s, Machine: n.machine, Stores: n.stores}
	if s.Role != identity.Voter {
		return nil
	}
	n.leader = leader.New(leader.Config{
		Name: s.Name, Version: s.Version, ChainID: s.ChainID, Now: s.Now, Log: s.Log, Raft: n.commit.ForLeader(), Machine: n.machine, Voters: p.receipts, Witnesses: n.replica,
		Reference: &devices.Reference{
			Self: s, Machine: n.machine, Catalog: p.catalog, Policy: n.policy, Replica: n.replica, Slots: verify.NewFairQueue(1),
			MemoryBytes: n.cfg.MemoryBytes, NewDevice: n.cfg.Reference,
		},
		Scheduler: scheduler.DefaultConfig(), Settings: n.leaderSettings, Observer: n.telemetry.LeaderObserver(),
		VariantVersion: keys.Since, OutboundOnly: p.reach.OutboundOnly, Quota: n.replica, StoreTimeline: p.timelines.Store, ListPlans: p.catalog.ListPlans,
		StoreProof: p.signer.StoreProof,
	})
	n.policy.Leader = n.leader
	n.view.Follow(n.raft, n.leader)
	n.identity.RefreshWith(func(ctx context.Context) bool { return n.commit.CatchUp(ctx) == nil })
	return nil
}

// leaderSettings returns the cluster settings with which a term begins.
func (n *Node) leaderSettings() (_ scheduler.Config, heartbeat time.Duration) {
	c := n.policy.Config()
	return policy.SchedulerConfig(c, n.self.Build), policy.Heartbeat(c)
}

// address is a host and port as a net.Addr.
type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }
