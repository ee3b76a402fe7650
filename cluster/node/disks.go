package node

import (
	"fmt"
	"time"

	"rpp-node/cluster/health"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/diskwatch"
	"rpp-node/cluster/metrics"
)

// workerProbePause lies between two probes of a worker's disk, on which no election depends.
const workerProbePause = 5 * time.Second

// openDiskWatch watches the stores that are open. Raft asks the watch whether this node can lead.
func (n *Node) openDiskWatch() error {
	c := diskwatch.ForElection(time.Duration(n.cfg.Config.Advanced.Election))
	if n.role != identity.Voter {
		c.Pause, c.Limit = workerProbePause, workerProbePause
	}
	c.Changed = func(d diskwatch.Condition) {
		if d.Stalled {
			n.log.Error("the disk is stalled", "store", d.Store, "waited", d.Waited)
		} else {
			n.log.Info("the disk completes writes again", "store", d.Store)
		}
	}
	n.disks = diskwatch.New(c)
	n.disks.Add("data", n.data)
	if n.raftDB != nil {
		n.disks.Add("raft", n.raftDB)
	}
	return nil
}

// diskFindings names the stores whose disks are stalled or slow.
func (n *Node) diskFindings() (list []health.Finding) {
	for _, d := range n.disks.Conditions() {
		switch {
		case d.Stalled:
			list = append(list, health.Finding{Level: health.Unhealthy, Cause: health.DiskStalled, Reason: fmt.Sprintf(
				"the disk of the %s store in %s is stalled and completes no write", d.Store, n.dir)})
		case d.Slow && n.role == identity.Voter:
			list = append(list, health.Finding{Level: health.Degraded, Cause: health.DiskSlow, Reason: fmt.Sprintf(
				"the disk of the %s store in %s is slow, with about %s for each sync",
				d.Store, n.dir, d.Usual.Round(50*time.Millisecond))})
		}
	}
	return list
}

// refreshDisks sets the gauges of the watched stores.
func (n *Node) refreshDisks(m *metrics.Metrics) {
	for _, d := range n.disks.Conditions() {
		m.SetStore(d.Store, d.Stalled, d.Usual)
	}
}
