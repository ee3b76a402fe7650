package status

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/auditlog"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/process/rusage"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/prover/circuit"
	"rpp-node/store"
)

// Local describes this node and assesses its health.
type Local struct {
	Self      *self.Self
	Tasks     *lifecycle.Group
	Machine   *fsm.Machine // nil on a worker
	Raft      *raft.Node   // nil on a worker
	Gossip    *gossip.Gossip
	Keys      *keys.Cache
	Keeper    *identity.Keeper
	Stores    *storage.Stores
	Telemetry *telemetry.Telemetry
	Devices   Devices
	Identity  Identity
	Inventory *replica.Inventory
	Links     Links
	Recorder  *auditlog.Recorder
	Removed   *RemovedVoters
	Replica   Replica
	View      *view.View

	digest stateDigest
}

// Health returns the node's assessment of its own health. /health, gossip and the reports to the leader all use
// it.
func (loc *Local) Health() health.Health {
	return loc.Telemetry.Monitor.Node(loc.Self.Name, loc, loc.Telemetry.Tracker, loc.Self.Now())
}

// Facts returns the node's identity, disk usage, devices and Raft state for the health report.
func (loc *Local) Facts() health.NodeFacts {
	r := health.NodeFacts{
		ID: loc.Self.ID.String(), Name: loc.Self.Name, Role: loc.Self.Role.String(), Cluster: loc.Self.Cluster, ChainID: loc.Self.ChainID,
		Version: loc.Self.Version, Build: loc.Self.Build, Started: loc.Self.Started.UnixMilli(), Devices: loc.Devices.Facts(),
		Unknown: map[string]string{},
	}
	if s, err := loc.Stores.Data.Space(); err == nil {
		r.Disk = health.Disk{Free: s.FreeBytes, Total: s.TotalBytes, Artifacts: uint64(loc.Stores.Artifacts.Usage().HeldBytes), Admits: loc.Stores.Data.Admit(0) == nil}
	} else {
		r.Unknown["disk"] = err.Error()
	}
	if len(r.Devices) > 0 {
		r.Unknown["devices.quarantined"] = "the leader decides this; see /status/cluster"
	}
	if loc.Raft == nil {
		r.Unknown["draining"] = "a worker is not told of a drain; see /status/cluster"
	} else if missing := loc.Ready(); len(missing) > 0 {
		r.Unknown["draining"] = missing[0]
	}
	if loc.Raft != nil {
		id, _ := loc.Raft.Leader()
		r.Raft = &health.Raft{
			State: string(loc.Raft.State()), Leader: loc.View.NameOf(id), Term: loc.Raft.Term(), Commit: loc.Raft.CommitIndex(),
		}
		applied, digest := loc.digest.of(loc.Machine, loc.Self.Now())
		r.Raft.Applied, r.Raft.StateDigest = applied, digest.String()
		loc.Machine.View(func(s *fsm.State) {
			if m, ok := s.Member(loc.Self.ID); ok {
				r.Draining = m.Draining
			}
		})
	}
	return r
}

// Backend returns the state of the node's circuit keys and GPUs for the health report.
func (loc *Local) Backend() health.BackendFacts {
	count, bytes, _ := loc.Keys.Size()
	b := health.BackendFacts{CachedCircuits: count / 2, Cache: health.Cache{Entries: count, Bytes: bytes}}
	for _, k := range loc.View.Keys() {
		b.KeyEpoch = max(b.KeyEpoch, k.Epoch)
		id, _ := keys.Shown(k.VariantID)
		if name := id.String(); loc.Keys.Holds(k) && !slices.Contains(b.ActiveCircuits, name) {
			b.ActiveCircuits = append(b.ActiveCircuits, name)
		}
	}
	if ms := loc.View.RotatedAt(); ms > 0 {
		b.LastKeyRotation = time.UnixMilli(ms)
	}
	b.GPU = loc.Devices.GPUHealth()
	return b
}

// Ready returns the reasons why the node is not ready. The list is empty if the node is ready.
func (loc *Local) Ready() (missing []string) {
	if loc.Raft != nil {
		if id, _ := loc.Raft.Leader(); id == "" {
			missing = append(missing, "the cluster has no leader")
		} else if loc.appliedNothing() {
			missing = append(missing, "the voter has not applied its log yet")
		} else if !loc.Inventory.Scanned() {
			missing = append(missing, "the voter has not checked its files yet")
		} else if !loc.votes() {
			missing = append(missing, "the voter gets its vote when it has copied the log and the files")
		}
		return missing
	}
	if loc.View.Told() == nil {
		return append(missing, "the leader has not been reached yet")
	}
	if why := loc.Devices.NotReady(); why != "" {
		missing = append(missing, why)
	}
	return missing
}

// appliedNothing reports whether this node is a voter whose replicated state is still empty.
func (loc *Local) appliedNothing() (empty bool) {
	if loc.Machine != nil {
		loc.Machine.View(func(s *fsm.State) { empty = s.AppliedIndex() == 0 })
	}
	return empty
}

// Findings returns the node's current health problems.
func (loc *Local) Findings() (list []health.Finding) {
	if err := loc.Tasks.Err(); err != nil {
		list = append(list, health.Finding{Level: health.Unhealthy, Cause: health.Stopping, Reason: err.Error()})
	}
	if reason := rusage.DescriptorShortage(); reason != "" {
		list = append(list, health.Finding{Level: health.Unhealthy, Cause: health.OpenFiles, Reason: reason})
	}
	list = append(list, loc.Stores.Findings()...)
	if loc.Stores.Disks.Stalled() {
		return list // The other checks read the disk, and might not return.
	}
	list = append(list, loc.leaderFindings()...)
	list = append(list, loc.spaceFindings()...)
	list = append(list, loc.Links.Findings()...)
	list = append(list, loc.Recorder.Findings()...)
	if reason := datadir.InodeShortage(string(loc.Self.Dir)); reason != "" {
		list = append(list, health.Finding{Level: health.Degraded, Reason: reason})
	}
	if err := loc.Keeper.Err(); err != nil {
		list = append(list, health.Finding{Level: health.Degraded, Cause: health.Certificate, Reason: "certificate renewal failed: " + err.Error()})
	}
	list = append(list, loc.Identity.IssuerFindings()...)
	list = append(list, loc.Devices.Findings()...)
	list = append(list, loc.fileFindings()...)
	list = append(list, loc.Removed.findings()...)
	missing := 0
	for _, k := range loc.View.Keys() {
		if !loc.Keys.Holds(k) {
			missing++
		}
	}
	if missing > 0 {
		list = append(list, health.Finding{Level: health.Degraded, Cause: health.KeysMissing, Reason: fmt.Sprintf("%d circuit keys are not on this node yet", missing)})
	}
	return list
}

// spaceFindings says why the node cannot store more.
func (loc *Local) spaceFindings() []health.Finding {
	if err := loc.Stores.CheckPresent(); err != nil {
		return []health.Finding{{Level: health.Unhealthy, Cause: health.DataMissing, Reason: err.Error()}}
	}
	err := loc.Stores.Data.Admit(0)
	if loc.Machine != nil {
		err = loc.Replica.CheckSpace() // A voter also reserves space for the proofs of the accepted jobs.
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, store.ErrDiskFull):
		return []health.Finding{{Level: health.Degraded, Cause: health.DiskFull, Reason: err.Error()}}
	}
	return []health.Finding{{Level: health.Unhealthy, Cause: health.DataMissing, Reason: "its data directory cannot be read: " + err.Error()}}
}

// AvailableBytes returns the space that a voter has for new jobs, or 0 if it is not known.
func (loc *Local) AvailableBytes() uint64 {
	if loc.Stores.Disks.Stalled() {
		return 0
	}
	return loc.Replica.AvailableBytes()
}

// Families returns the names of all circuit families.
func Families() []string {
	var list []string
	for _, f := range circuit.Families() {
		list = append(list, f.Name)
	}
	return list
}
