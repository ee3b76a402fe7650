package node

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"rpp-node/cluster/api"
	"rpp-node/cluster/console"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/health"
	"rpp-node/cluster/keys"
	"rpp-node/cluster/metrics"
	"rpp-node/prover/circuit"
	"rpp-node/prover/device"
	"rpp-node/prover/kernels"
)

func (n *Node) openMetrics() error {
	n.metrics = metrics.New(metrics.Options{
		Version: n.cfg.Version, Revision: n.cfg.Build, Kernels: device.CPUName(kernels.Active()), Routes: api.Routes(), Causes: causeLabels(), Refresh: n.refresh,
	})
	h := n.cfg.Config.Health
	n.tracker = health.NewTracker(n.cfg.Now, health.Budgets{
		ProverErrorRate: h.ProverErrors, VerifierErrorRate: h.VerifierErrors, VerifierLatency: time.Duration(h.VerifierLatency),
	}, n.metrics)
	return nil
}

// refresh sets the gauges that are read, not counted.
func (n *Node) refresh(m *metrics.Metrics) {
	if n.ctx.Err() != nil {
		return
	}
	m.CPUTime("device", time.Duration(n.deviceCPU.Load()))
	m.CPUTime(n.role.String(), processCPU())
	if n.data != nil && n.artifacts != nil {
		if s, err := n.data.Space(); err == nil {
			m.SetDisk(s.FreeBytes, uint64(n.artifacts.Usage().HeldBytes))
			m.SetReserve(s.TotalBytes, s.KeptBytes)
		}
	}
	for i, d := range n.gpuHealth().Devices {
		m.SetGPU(strconv.Itoa(i), d.Utilisation)
		m.GPUWork(strconv.Itoa(i), d.Tasks, d.Fallbacks)
	}
	n.refreshCertificates(m)
	n.refreshDisks(m)
	if n.raft != nil {
		m.SetRaft(n.raft.Term(), n.raft.CommitIndex(), n.raft.AppliedIndex(), n.Leading())
		m.SetVoters(n.votersAlive())
	}
	if n.gossip != nil {
		for state, c := range n.livenessCounts() {
			m.SetMembers(state, c)
		}
	}
	if s := n.server.Load(); s != nil {
		n.refreshHealth(m)
		m.SetBodies(s.BodyBytesHeld())
	}
	if n.leader == nil {
		return
	}
	var jobs fsm.Totals
	n.machine.View(func(s *fsm.State) { jobs = s.Counters().Totals })
	for state, total := range map[string]uint64{
		"accepted": jobs.Accepted, "revived": jobs.Revived, "released": jobs.Released, "failed": jobs.Failed,
		"cancelled": jobs.Cancelled, "quarantined": jobs.Quarantined,
	} {
		m.Jobs(state, total)
	}
	v, err := n.leader.View(n.ctx)
	if err != nil {
		m.LeadsNot()
		return
	}
	k := v.Counters
	for event, total := range map[string]uint64{
		"grant": k.Grants, "adoption": k.Adoptions, "steal": k.Steals, "steal-abandoned": k.StealsAbandoned, "hedge": k.Hedges,
		"expiry": k.Expiries, "suspicion": k.Suspicions, "dispute": k.Disputes, "split": k.Splits, "recall": k.Recalls,
		"device-quarantined": k.DevicesQuarantined, "spec-quarantined": k.SpecsQuarantined,
	} {
		m.LeaseEvents(event, total)
	}
	m.SetRunning(v.Leased, v.Leased, v.OldestUnproven)
	m.SetWaitingWork(v.WaitingWork)
	m.SetSessions(len(v.Workers))
	for _, c := range v.Classes {
		m.SetWaiting(c.Class.String(), c.Queued)
	}
	byFamily := map[string][2]int{}
	for _, k := range n.coverage() {
		c := byFamily[k.Family]
		for _, state := range k.Nodes {
			c[1]++
			if state == keyReady {
				c[0]++
			}
		}
		byFamily[k.Family] = c
	}
	for family, c := range byFamily {
		m.SetCoverage(family, float64(c[0])/float64(max(c[1], 1)))
	}
}

// refreshCertificates says when the certificates end that this node depends on.
func (n *Node) refreshCertificates(m *metrics.Metrics) {
	if n.keeper != nil {
		m.SetCertificateEnd("node", n.keeper.NotAfter())
	}
	if ca := n.issuer.Load(); ca != nil {
		m.SetCertificateEnd("issuer", ca.Top().NotAfter)
		m.SetCertificateEnd("root", ca.Root().NotAfter)
	}
}

// votersAlive counts the voters, and those that gossip says are alive.
func (n *Node) votersAlive() (voters, alive int) {
	for _, s := range n.raft.Servers() {
		if !s.Voter {
			continue
		}
		voters++
		if up, _ := (liveness{n}).Alive(s.ID); up || s.ID == n.id.String() {
			alive++
		}
	}
	return voters, alive
}

// openPages serves status, health, metrics and the console on this machine.
func (n *Node) openPages() error {
	address := n.cfg.Config.Listen.HTTP
	if address == "" {
		return nil
	}
	l, err := n.cfg.Listen(address)
	if err != nil {
		return fmt.Errorf("listen.http: %w", err)
	}
	n.httpAddr = l.Addr().String()
	door := console.NodeDoor(n.ctx, n.ClusterStatus, health.Handler(n.sources(), health.Loopback), console.WithHistory(n.recentHistory))
	n.serve("http", &http.Server{
		Handler: door, ReadHeaderTimeout: applyTimeout, ReadTimeout: applyTimeout,
		WriteTimeout: replicateTimeout, IdleTimeout: time.Minute, MaxHeaderBytes: 16 << 10,
	}, l)
	return nil
}

func (n *Node) sources() health.Sources {
	registry := prometheus.NewRegistry()
	registry.MustRegister(n.metrics)
	return health.Sources{Name: n.member.Name, Now: n.cfg.Now, Monitor: &n.monitor, Tracker: n.tracker, Node: facts{n}, Cluster: n, Metrics: registry}
}

// facts is what the node knows about itself.
type facts struct{ n *Node }

func (f facts) Facts() health.NodeFacts {
	n := f.n
	r := health.NodeFacts{
		ID: n.id.String(), Name: n.member.Name, Role: n.role.String(), Cluster: n.member.Cluster, ChainID: n.member.ChainID,
		Version: n.cfg.Version, Build: n.cfg.Build, Started: n.started.UnixMilli(), Devices: []health.Device{},
	}
	if s, err := n.data.Space(); err == nil {
		r.Disk = health.Disk{Free: s.FreeBytes, Total: s.TotalBytes, Artifacts: uint64(n.artifacts.Usage().HeldBytes), Admits: n.data.Admit(0) == nil}
	}
	for _, d := range n.devices {
		i := d.Info()
		r.Devices = append(r.Devices, health.Device{Name: i.Name, Kind: i.Kind, Threads: i.Threads, Memory: uint64(i.MemoryBytes)})
	}
	if n.raft != nil {
		id, _ := n.raft.Leader()
		r.Raft = &health.Raft{
			State: string(n.raft.State()), Leader: n.nameOf(id), Term: n.raft.Term(), Commit: n.raft.CommitIndex(),
		}
		applied, digest := n.digest.of(n.machine, n.cfg.Now())
		r.Raft.Applied, r.Raft.StateDigest = applied, digest.String()
		n.machine.View(func(s *fsm.State) {
			if m, ok := s.Member(n.id); ok {
				r.Draining = m.Draining
			}
		})
	}
	return r
}

func (f facts) Backend() health.BackendFacts {
	n := f.n
	count, bytes, _ := n.keys.Size()
	b := health.BackendFacts{CachedCircuits: count / 2, Cache: health.Cache{Entries: count, Bytes: bytes}}
	for _, k := range (registry{n}).Keys() {
		b.KeyEpoch = max(b.KeyEpoch, k.Epoch)
		id, _ := keys.Shown(k.VariantID)
		if name := id.String(); n.keys.Holds(k) && !slices.Contains(b.ActiveCircuits, name) {
			b.ActiveCircuits = append(b.ActiveCircuits, name)
		}
	}
	if ms := n.rotatedAt(); ms > 0 {
		b.LastKeyRotation = time.UnixMilli(ms)
	}
	b.GPU = n.gpuHealth()
	return b
}

func (f facts) Ready() (missing []string) {
	n := f.n
	if n.raft != nil {
		if id, _ := n.raft.Leader(); id == "" {
			missing = append(missing, "the cluster has no leader")
		}
		return missing
	}
	if n.known.Load() == nil {
		return append(missing, "the leader has not been reached yet")
	}
	if n.worker != nil {
		if why := n.worker.NotReady(); why != "" {
			missing = append(missing, why)
		}
	}
	return missing
}

func (f facts) Findings() (list []health.Finding) {
	n := f.n
	if err := n.Fault(); err != nil {
		list = append(list, health.Finding{Level: health.Unhealthy, Reason: err.Error()})
	}
	list = append(list, n.diskFindings()...)
	if n.disks.Stalled() {
		return list // The other checks read the disk, and might not return.
	}
	list = append(list, n.clockFindings()...)
	room := n.data.Admit
	if n.machine != nil {
		room = n.admit // A voter also keeps room for the proofs of the accepted jobs.
	}
	if err := room(0); err != nil {
		list = append(list, health.Finding{Level: health.Degraded, Cause: health.DiskFull, Reason: err.Error()})
	}
	if why := n.forged.Load(); why != nil {
		list = append(list, health.Finding{Level: health.Unhealthy, Reason: *why})
	}
	if reason := NoFiles(string(n.dir)); reason != "" {
		list = append(list, health.Finding{Level: health.Degraded, Reason: reason})
	}
	if err := n.keeper.Err(); err != nil {
		list = append(list, health.Finding{Level: health.Degraded, Cause: health.Certificate, Reason: "certificate not renewed: " + err.Error()})
	}
	list = append(list, n.issuerFindings()...)
	list = append(list, n.deviceFindings()...)
	missing := 0
	for _, k := range (registry{n}).Keys() {
		if !n.keys.Holds(k) {
			missing++
		}
	}
	if missing > 0 {
		list = append(list, health.Finding{Level: health.Degraded, Cause: health.KeysMissing, Reason: fmt.Sprintf("%d keys are not here yet", missing)})
	}
	return list
}

func families() []string {
	var list []string
	for _, f := range circuit.Families() {
		list = append(list, f.Name)
	}
	return list
}
