package storage

import (
	"fmt"
	"time"

	"rpp-node/cluster/internal/leader/succession"
	"rpp-node/cluster/internal/replication/diskwatch"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/monitor/metrics"
	"rpp-node/cluster/network/identity"
)

// workerProbePause is the time between two probes of a worker's disk. No election depends on that disk.
const workerProbePause = 5 * time.Second

// WatchDisks creates the disk watch for the open stores. Raft asks the watch whether this node can lead.
func (st *Stores) WatchDisks() {
	c := diskwatch.ForElection(st.Self.ElectionTimeout())
	if st.Self.Role != identity.Voter {
		c.Pause, c.Limit = workerProbePause, workerProbePause
	}
	c.Changed = func(d diskwatch.Condition) {
		if d.Stalled {
			st.Self.Log.Error("the disk is stalled", "store", d.Store, "waited", d.Waited)
		} else {
			st.Self.Log.Info("the disk completes writes again", "store", d.Store)
		}
	}
	st.Disks = diskwatch.New(c)
	st.Disks.Add("data", st.Data)
	if st.raftDB != nil {
		st.Disks.Add("raft", st.raftDB)
	}
}

// Findings names the stores whose disks are stalled or slow.
func (st *Stores) Findings() (list []health.Finding) {
	for _, d := range st.Disks.Conditions() {
		switch {
		case d.Stalled:
			list = append(list, health.Finding{Level: health.Unhealthy, Cause: health.DiskStalled, Reason: fmt.Sprintf(
				"the disk of the %s store in %s is stalled: writes do not complete", d.Store, st.Self.Dir)})
		case d.Slow && st.Self.Role == identity.Voter:
			list = append(list, health.Finding{Level: health.Degraded, Cause: health.DiskSlow, Reason: fmt.Sprintf(
				"the disk of the %s store in %s is slow: each sync takes about %s",
				d.Store, st.Self.Dir, d.Usual.Round(50*time.Millisecond))})
		}
	}
	return list
}

// Lagging reports whether a write would have to wait noticeably for the disk.
func (st *Stores) Lagging() bool {
	syncTime, _ := st.Disks.SyncTime()
	return syncTime >= succession.SlowSyncTime || st.Disks.Waiting()
}

// CheckPresent returns an error if the directory of a store has disappeared while the node runs.
func (st *Stores) CheckPresent() error {
	const gone = "its data directory is gone: %s has been deleted, moved or unmounted"
	switch {
	case st.Data.Missing():
		return fmt.Errorf(gone, st.Self.Dir.Data())
	case st.raftDB != nil && st.raftDB.Missing():
		return fmt.Errorf(gone, st.Self.Dir.Raft())
	}
	return nil
}

// SetGauges sets the gauges of the watched stores.
func (st *Stores) SetGauges(m *metrics.Metrics) {
	for _, d := range st.Disks.Conditions() {
		m.SetStore(d.Store, d.Stalled, d.Usual)
	}
}
