package node

import (
	"runtime"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/access"
	"rpp-node/cluster/node/internal/auditlog"
	"rpp-node/cluster/node/internal/backups"
	"rpp-node/cluster/node/internal/circuits"
	"rpp-node/cluster/node/internal/incidents"
	"rpp-node/cluster/node/internal/jobs"
	"rpp-node/cluster/node/internal/keyservice"
	"rpp-node/cluster/node/internal/leadership"
	"rpp-node/cluster/node/internal/members"
	"rpp-node/cluster/node/internal/pki"
	"rpp-node/cluster/node/internal/profiles"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/status"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/state/fsm"
)

// services has the parts that answer API calls. A worker has them too, but the API server forwards
// the calls that need a voter.
type services struct {
	reports    *reporting.Table
	authority  *pki.Authority
	access     *access.Control
	audit      *auditlog.Service
	members    *members.Manager
	admission  *members.Admission
	keyring    *members.Rotator
	keys       *keyservice.Service
	jobs       *jobs.Service
	circuits   *circuits.Service
	aggregates *jobs.Aggregations
	tenants    *jobs.Tenants
	fetches    *circuits.Fetches
	incidents  *incidents.Service
	backups    *backups.Service
	load       *status.LoadRecorder
	expiry     *storage.Expiry
	health     *status.Local
	status     *status.Cluster
	profiler   *profiles.Profiler
	reporter   *reporting.Reporter
	responder  *reporting.Responder
}

func (n *Node) openServices() error {
	instance, err := reporting.NewInstance(n.self.Started, n.self.Rand)
	if err != nil {
		return err
	}
	n.services = &services{reports: n.policy.Reports}
	clones, samples := &reporting.Clones{}, &status.Samples{}
	n.wireMembership(clones)
	n.wireJobs()
	n.wireStoredData(samples)
	n.wireStatus(samples)
	n.wireReporting(instance, clones)
	return nil
}

func (n *Node) wireMembership(clones *reporting.Clones) {
	s, keeper := n.services, n.identity.Keeper
	s.authority = &pki.Authority{
		Self: n.self, Tasks: n.tasks, Machine: n.machine, Raft: n.raft, Keeper: keeper,
		Commit: n.commit, Identity: n.identity, Peers: n.peers, Recorder: n.recorder, View: n.view,
	}
	s.access = &access.Control{
		Self: n.self, Machine: n.machine, Keeper: keeper, Commit: n.commit, Identity: n.identity, View: n.view,
	}
	n.policy.Access = s.access
	s.audit = &auditlog.Service{
		Recorder: n.recorder, Access: s.access, Commit: n.commit, View: n.view,
		Reported: func(id fsm.NodeID) []*rppv1.HealthFinding { return s.reports.Fresh(n.self.Now())[id].Findings },
	}
	s.members = &members.Manager{
		Self: n.self, Tasks: n.tasks, Machine: n.machine, Raft: n.raft, Leader: n.leader, Gossip: n.gossip, Dialer: n.peers.Dialer,
		Reports: s.reports, Clones: clones, Reach: n.proofs.reach, Leadership: &n.leadership,
		Access: s.access, Census: n.census, Commit: n.commit, Policy: n.policy, Recorder: n.recorder, View: n.view,
	}
	s.admission = &members.Admission{
		Self: n.self, Machine: n.machine, Keeper: keeper, Manager: s.members,
		Commit: n.commit, Discovery: n.discovery, Identity: n.identity, Policy: n.policy, View: n.view,
	}
	s.keyring = &members.Rotator{
		Self: n.self, Machine: n.machine, Gossip: n.gossip, Reach: n.proofs.reach,
		Access: s.access, Commit: n.commit, Manager: s.members, Peers: n.peers,
	}
}

func (n *Node) wireJobs() {
	s := n.services
	s.keys = &keyservice.Service{
		Self: n.self, Machine: n.machine, Keys: n.keys, Reports: s.reports, Gossip: n.gossip,
		Access: s.access, Commit: n.commit, Devices: n.devices, Leader: n.leader, Manager: s.members, Policy: n.policy, Recorder: n.recorder, View: n.view,
	}
	s.fetches = circuits.NewFetches(n.commit, n.peers, n.view)
	s.jobs = &jobs.Service{
		Self: n.self, Tasks: n.tasks, Machine: n.machine, Leader: n.leader, Keys: n.keys, Telemetry: n.telemetry,
		Slots: verify.NewFairQueueWithSpare(runtime.GOMAXPROCS(0)), CircuitSlots: verify.NewFairQueueWithSpare(circuitSlots(runtime.GOMAXPROCS(0), n.cfg.MemoryBytes)),
		Timelines: n.proofs.timelines, Catalog: n.proofs.catalog, Fetches: s.fetches,
		Circuits: n.circuits, Commit: n.commit, KeyService: s.keys, Peers: n.peers, Policy: n.policy, Replica: n.replica, Verifier: n.proofs.verifier, View: n.view,
	}
	s.circuits = &circuits.Service{
		Machine: n.machine, Slots: s.jobs.CircuitSlots, Access: s.access, Bodies: n.circuits, Commit: n.commit, Replica: n.replica,
		Now: n.self.Now,
	}
	s.aggregates = &jobs.Aggregations{
		Self: n.self, Machine: n.machine, Leader: n.leader, Telemetry: n.telemetry, Commit: n.commit, Jobs: s.jobs,
	}
	s.tenants = &jobs.Tenants{
		Self: n.self, Machine: n.machine, Leader: n.leader, Access: s.access, Commit: n.commit, Allowance: n.replica.Allowance,
	}
	s.incidents = &incidents.Service{
		Self: n.self, Machine: n.machine, Leader: n.leader, Telemetry: n.telemetry,
		Access: s.access, Commit: n.commit, Receipts: n.proofs.receipts, Recorder: n.recorder, Replica: n.replica, View: n.view,
	}
}

func (n *Node) wireStoredData(samples *status.Samples) {
	s, collector := n.services, &storage.Retention{}
	s.backups = &backups.Service{
		Copies: make(chan struct{}, 1),
		Self:   n.self, Machine: n.machine, Raft: n.raft, Retention: collector, Stores: n.stores,
		Access: s.access, Authority: s.authority, Commit: n.commit, Peers: n.peers, Recorder: n.recorder, Replica: n.replica,
	}
	s.load = &status.LoadRecorder{
		Self: n.self, Tasks: n.tasks, Leader: n.leader, Gossip: n.gossip, History: samples, Stores: n.stores,
		Commit: n.commit, Peers: n.peers, View: n.view,
	}
	s.expiry = &storage.Expiry{
		Self: n.self, Tasks: n.tasks, Machine: n.machine, Retention: collector, Stores: n.stores,
		Commit: n.commit, Load: s.load, Timelines: n.proofs.timelines, Config: n.policy.OwnConfig,
	}
}

func (n *Node) wireStatus(samples *status.Samples) {
	s := n.services
	links := &leadership.Links{Self: n.self, Tasks: n.tasks, Gossip: n.gossip, Peers: n.peers, View: n.view}
	s.health = &status.Local{
		Self: n.self, Tasks: n.tasks, Machine: n.machine, Raft: n.raft, Gossip: n.gossip, Keys: n.keys, Keeper: n.identity.Keeper,
		Stores: n.stores, Telemetry: n.telemetry, Inventory: &n.replica.Inventory, Links: links,
		Devices: n.devices, Identity: n.identity, Recorder: n.recorder, Removed: n.removed, Replica: n.replica, View: n.view,
	}
	n.leadership.Parts = leadership.Parts{
		Self: n.self, Tasks: n.tasks, Raft: n.raft, Gossip: n.gossip, Links: links, Local: s.health, Disks: n.stores.Disks,
		Monitor: &n.telemetry.Monitor, Recorder: n.recorder, Reports: s.reports, View: n.view,
	}
	s.status = &status.Cluster{
		Self: n.self, Tasks: n.tasks, Machine: n.machine, Raft: n.raft, Leader: n.leader, Gossip: n.gossip, Reports: s.reports, History: samples,
		Stores: n.stores, Telemetry: n.telemetry, Local: s.health, Leadership: &n.leadership,
		Devices: n.devices, Identity: n.identity, KeyService: s.keys, Manager: s.members, Peers: n.peers, Policy: n.policy, Replica: n.replica, View: n.view,
	}
	s.profiler = &profiles.Profiler{Self: n.self, Devices: n.devices, Peers: n.peers, Recorder: n.recorder, View: n.view}
}

func (n *Node) wireReporting(instance reporting.Instance, clones *reporting.Clones) {
	s := n.services
	s.reporter = &reporting.Reporter{
		Self: n.self, Tasks: n.tasks, Gossip: n.gossip, Keys: n.keys, Keeper: n.identity.Keeper, Trust: n.identity.Trust, Instance: instance,
		Stores: n.stores, Telemetry: n.telemetry, Turn: make(chan struct{}, 1), Capacity: n.replica.CapacityBytes, LeaderSyncTime: n.leadership.LeaderSyncTime,
		Devices: n.devices, Keyring: s.keyring, Local: s.health, Manager: s.members, Peers: n.peers, Recorder: n.recorder, Settings: n.policy.Own, View: n.view,
	}
	s.responder = &reporting.Responder{
		Self: n.self, Machine: n.machine, Reports: s.reports, Clones: clones, Instance: instance, Telemetry: n.telemetry,
		Keyring: s.keyring, Manager: s.members, Settings: n.policy.Own, View: n.view,
	}
	if n.self.Role == identity.Worker {
		n.identity.RefreshWith(s.reporter.ReportNow)
	}
}
