package status

import (
	"cmp"
	"slices"
	"strconv"
	"syscall"
	"time"

	"rpp-node/cluster/internal/leader/succession"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/monitor/metrics"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/process/rusage"
	"rpp-node/cluster/state/fsm"
)

// refreshHealth sets the health gauges.
func (cl *Cluster) refreshHealth(m *metrics.Metrics) {
	m.SetNodeHealth(int(cl.Local.Health().Level))
	if cl.Raft == nil {
		return
	}
	cl.reassess(cl.Tasks.Context())
	h, ok := cl.Telemetry.Monitor.Cluster()
	if !ok {
		return
	}
	byCause := map[string]int{}
	for _, f := range h.Findings {
		byCause[string(f.Cause)] = max(byCause[string(f.Cause)], int(f.Level))
	}
	m.SetClusterHealth(int(h.Level), byCause)
}

// setStateGauges sets the metrics that are read from the replicated state. It withdraws them while this voter's
// copy of the state may be out of date.
func (cl *Cluster) setStateGauges(m *metrics.Metrics) {
	if len(cl.Local.Ready()) > 0 || !cl.Raft.Replayed() {
		m.ForgetState()
		return
	}
	var jobs fsm.Totals
	var aggregations map[fsm.JobState]int
	quarantined, frozen := map[fsm.QuarantineKind]int{}, map[string]bool{}
	cl.Machine.View(func(s *fsm.State) {
		for _, q := range s.Quarantine() {
			quarantined[q.Kind]++
		}
		for _, f := range s.Families() {
			frozen[f.Name] = f.Frozen
		}
		jobs = s.Counters().Totals
		m.SetBackupAge(s.BackupAges(cl.Self.Now().UnixMilli()))
		aggregations = s.AggregationCounts()
	})
	for _, family := range append(Families(), fsm.RegisteredFamily, fsm.AggregateFamily) {
		m.SetFrozen(family, frozen[family])
	}
	m.SetTenants(cl.tenantUses())
	cl.setRetentionGauges(m)
	m.SetQuarantined(quarantined[fsm.QuarantinedDevice], quarantined[fsm.QuarantinedNode])
	for state, count := range aggregations {
		m.SetAggregations(state.String(), count)
	}
	for state, total := range map[string]uint64{
		"accepted": jobs.Accepted, "revived": jobs.Revived, "released": jobs.Released, "failed": jobs.Failed,
		"cancelled": jobs.Cancelled, "quarantined": jobs.Quarantined,
	} {
		m.Jobs(state, total)
	}
}

func (cl *Cluster) setRetentionGauges(m *metrics.Metrics) {
	wanted := time.Duration(cl.Self.Config.Store.KeepProofs)
	cl.Machine.View(func(s *fsm.State) {
		applied := time.Duration(s.Configuration().RetentionMS) * time.Millisecond
		if s.IsOverridden(fsm.RetentionKey) || slices.Contains(cl.Self.OmittedKeys, fsm.RetentionKey) {
			wanted = applied
		}
		o := s.RetentionOutlook(cl.Self.Now().UnixMilli())
		m.SetRetention(wanted, applied, min(applied, o.SustainableRetention), float64(o.Finished)/float64(o.Limit))
	})
}

// processCPU returns the CPU time that this process has used.
func processCPU() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// SetGauges sets the metrics that are sampled from the current state instead of counted as events occur.
func (cl *Cluster) SetGauges(m *metrics.Metrics) {
	if cl.Tasks.Context().Err() != nil {
		return
	}
	m.CPUTime("device", cl.Devices.CPUTime())
	m.SetMachineLoad(rusage.LoadPerCore())
	for family, n := range cl.Devices.KeyLookups() {
		m.DeviceKeyLookups(family, n.Hits, n.Misses)
	}
	m.CPUTime(cl.Self.Role.String(), processCPU())
	if s, err := cl.Stores.Data.Space(); err == nil {
		m.SetDisk(s.FreeBytes, uint64(cl.Stores.Artifacts.Usage().HeldBytes))
		m.SetReserve(s.TotalBytes, s.KeptBytes)
	}
	for i, d := range cl.Devices.GPUHealth().Devices {
		m.SetGPU(strconv.Itoa(i), d.Utilisation)
		m.GPUWork(strconv.Itoa(i), d.Tasks, d.Fallbacks)
		m.SetGPUAside(strconv.Itoa(i), d.SetAside != "")
	}
	cl.Identity.SetGauges(m)
	cl.Stores.SetGauges(m)
	if cl.Raft != nil {
		m.SetRaft(cl.Raft.Term(), cl.Raft.CommitIndex(), cl.Raft.AppliedIndex(), cl.View.Leading())
		m.SetVoters(cl.votersAlive())
		files := cl.Local.shortfall()
		m.SetFiles(files.Overdue, files.Lost)
	}
	for state, c := range cl.Manager.LivenessCounts() {
		m.SetMembers(state, c)
	}
	cl.refreshHealth(m)
	m.SetBodies(cl.BodyBytes())
	if cl.Leader == nil {
		return
	}
	m.SetNodes(cl.Manager.Nodes())
	cl.setStateGauges(m)
	v, err := cl.Leader.View(cl.Tasks.Context())
	if err != nil {
		m.LeadsNot()
		return
	}
	m.SetVotersMayFail(succession.MayFail(cl.Leadership.Voters(cl.Local.Health().Findings)))
	m.SetRunning(v.Leased, v.Leases, v.OldestUnproven)
	m.SetWaitingWork(v.WaitingWork)
	m.SetUnserved(v.OldestUnserved)
	m.SetBusyWorkers(v.BusyWorkers)
	m.SetNeededWorkers(v.NeededWorkers)
	m.SetAttached(v.CallerAbsent, v.Unfed)
	m.SetSessions(len(v.Workers))
	for _, c := range v.Classes {
		m.SetWaiting(c.Class.String(), c.Queued)
	}
	byFamily := map[string][2]int{}
	for _, k := range cl.KeyService.KeyCoverage() {
		c := byFamily[k.Family]
		for _, state := range k.Nodes {
			c[1]++
			if state == reporting.KeyReady {
				c[0]++
			}
		}
		byFamily[k.Family] = c
	}
	for family, c := range byFamily {
		m.SetCoverage(family, float64(c[0])/float64(max(c[1], 1)))
	}
}

// tenantUses lists the figures of all tenants, those with the most device time first.
func (cl *Cluster) tenantUses() (list []metrics.TenantUse) {
	cl.Machine.View(func(s *fsm.State) {
		totals := s.UsageTotals()
		for _, name := range s.TenantNames() {
			if _, used := totals[name]; !used {
				totals[name] = fsm.Amounts{}
			}
		}
		for name, u := range totals {
			list = append(list, metrics.TenantUse{
				Name: name, Jobs: u.Jobs, Proofs: u.Proofs, WitnessBytes: u.WitnessBytes, ProofBytes: u.ProofBytes,
				DeviceTime: time.Duration(u.DeviceMS) * time.Millisecond, UnfinishedJobs: s.LiveJobsOf(name),
			})
		}
	})
	for i, u := range list {
		a := cl.Replica.Allowance(u.Name)
		list[i].StoredBytes, list[i].LimitBytes = a.Total(), a.LimitBytes
	}
	slices.SortFunc(list, func(a, b metrics.TenantUse) int {
		return cmp.Or(cmp.Compare(b.DeviceTime, a.DeviceTime), cmp.Compare(a.Name, b.Name))
	})
	return list
}

// votersAlive returns the number of voters, and how many of them are alive according to gossip.
func (cl *Cluster) votersAlive() (voters, alive int) {
	for _, s := range cl.Raft.Servers() {
		if !s.Voter {
			continue
		}
		voters++
		if up, _ := (commit.Liveness{Gossip: cl.Gossip}).Alive(s.ID); up || s.ID == cl.Self.ID.String() {
			alive++
		}
	}
	return voters, alive
}
