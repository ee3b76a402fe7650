package monitoring

import (
	"testing"
	"time"

	"rpp-node/cluster/monitor/metrics"
)

// cluster has two scraped voters, a third voter that nobody scrapes, and workers.
type cluster struct {
	name, labels string
	voters       []*target
	workers      []*target
	leader       *target // nil during an election
	stopped      map[*target]bool
	work         uint64 // the source of all totals
}

// newCluster returns a cluster whose targets have some labels.
func newCluster(name, labels string) *cluster {
	c := &cluster{name: name, labels: labels, stopped: map[*target]bool{}}
	c.voters = []*target{c.newNode("a", true), c.newNode("b", true)}
	c.workers = []*target{c.newNode("w", false)}
	c.leader = c.voters[0]
	return c
}

func (c *cluster) newNode(name string, voter bool) *target {
	m := metrics.New(metrics.Options{Cluster: c.name, Node: name, Voter: voter, Causes: []string{"no-device", "disk-full"}, Routes: []string{route}})
	return &target{Metrics: m, name: name, address: c.name + "-" + name + ":7400", labels: c.labels}
}

func (c *cluster) nodes() []*target { return append(c.voters[:2:2], c.workers...) }

const route = "/rpp.v1.JobService/Submit"

func timeAt(minute int) time.Time { return time.Unix(60*int64(minute), 0) }

// record scrapes the cluster in each minute, after it has set the state of an idle cluster and has then run the events.
func (c *cluster) record(t *testing.T, r recording, events func(minute int)) recording {
	for minute := range lastMinute + 1 {
		c.setIdle()
		events(minute)
		var list []metrics.Node
		for _, n := range c.nodes() {
			if c.stopped[n] || !n.unlisted {
				list = append(list, metrics.Node{Name: n.name, Address: n.address, Stopped: c.stopped[n]})
			}
		}
		for _, v := range c.voters {
			v.SetNodes(list)
			v.SetRaft(1, 5, 5, v == c.leader)
			if v != c.leader {
				v.LeadsNot()
			}
		}
		for _, n := range c.nodes() {
			r.scrape(t, n, minute)
		}
	}
	return r
}

func (c *cluster) setIdle() {
	for _, n := range c.nodes() {
		n.SetNodeHealth(0)
		n.SetDisk(100, 0)
		n.SetReserve(200, 10)
		n.SetMachineLoad(0)
		n.SetCertificateEnd("node", timeAt(2000))
	}
	for _, w := range c.workers {
		w.SetGPU("0", 0)
		w.SetGPUAside("0", false)
	}
	for _, v := range c.voters {
		v.SetClusterHealth(0, nil)
		v.SetVoters(3, 3)
		v.SetMembers("alive", 4)
		v.SetMembers("dead", 0)
		v.SetFiles(0, 0)
		v.SetFrozen("state", false)
		v.SetQuarantined(0, 0)
		v.SetAggregations("accepted", 0)
		v.SetBackupAge(time.Hour, time.Hour)
		v.SetRetention(time.Hour, time.Hour, time.Hour, 0)
		v.SetCoverage("state", 1)
		v.SetSessions(0)
		v.SetRunning(0, 0, 0)
		v.SetUnserved(0)
		v.SetWaiting("state", 0)
		v.SetBusyWorkers(0)
		v.SetNeededWorkers(0)
		c.setTenant(v, 0)
	}
}

// setTenant exports the totals, in which the tenant appears with its first job.
func (c *cluster) setTenant(v *target, unfinished int) {
	v.Jobs("accepted", c.work)
	if n := c.work; n > 0 {
		v.SetTenants([]metrics.TenantUse{{
			Name: "acme", Jobs: n, Proofs: n, WitnessBytes: n, ProofBytes: n, DeviceTime: time.Duration(n) * time.Second,
			UnfinishedJobs: unfinished, StoredBytes: uint64(unfinished), LimitBytes: 100,
		}})
	}
}

// prove has a worker make a proof and report it.
func (c *cluster) prove(w *target, minute int, took time.Duration) {
	w.Proved(timeAt(minute), "state", took, 300<<10)
	c.leader.ProofReported(timeAt(minute), "state", took, 300<<10)
}

// fail has a worker's device crash.
func (c *cluster) fail(w *target, minute int) {
	at := timeAt(minute).Add(time.Second)
	w.ProofFailed(at, "state", "crashed")
	w.DeviceCrashed("crashed")
	c.leader.FailureReported(at, "state", "crashed")
}

// trouble causes everything that an alert or a panel can show while the cluster has a leader.
func (c *cluster) trouble(minute int) {
	c.work++
	w, leader := c.workers[0], c.leader
	c.prove(w, minute, 65*time.Second)
	c.fail(w, minute)
	w.DeviceKeyLookups("state", c.work, c.work)
	w.CacheEvicted(metrics.DeviceKeys, "state")
	w.SetGPU("0", 0.5)
	w.SetGPUAside("0", true)
	w.GPUWork("0", c.work, c.work)
	w.CPUTime("device", time.Duration(c.work)*time.Second)
	w.SetNodeHealth(2)
	w.SetDisk(12, 7)
	w.SetMachineLoad(3)
	w.SetCertificateEnd("node", timeAt(60))

	leader.SetClusterHealth(2, map[string]int{"no-device": 2, "disk-full": 1})
	leader.SetVoters(3, 2)
	leader.SetMembers("dead", 1)
	leader.SetFiles(1, 1)
	leader.SetFrozen("state", true)
	leader.SetQuarantined(1, 0)
	leader.SetAggregations("accepted", 1)
	leader.SetCoverage("state", 0.5)
	leader.SetSessions(1)
	leader.SetRunning(1, 1, time.Hour)
	leader.SetUnserved(time.Hour)
	leader.SetWaiting("state", 2)
	leader.SetBusyWorkers(1)
	leader.SetNeededWorkers(4)
	leader.Granted("state", time.Second)
	leader.LeaseEvents("grant", 1)
	leader.ReceiptCame("signed")
	leader.Verified(timeAt(minute), "state", time.Second, "V051-constraints")
	leader.TamperRejected("proof")
	leader.TamperAccepted()
	leader.VerifiersDisagreed()
	leader.SubmissionRefused("C306-no-device")
	leader.Requested(route, "ok", time.Second)
	for _, v := range c.voters {
		v.SetRetention(time.Hour, time.Hour, time.Minute, 0)
		v.SetBackupAge(40*time.Hour, 40*time.Hour)
		c.setTenant(v, 1)
	}
}

// The minutes of an outage, from its start: trouble, then the loss of the leader, and then an election.
const (
	troubleEnds = 5
	leaderIsOut = 7
	outageEnds  = 8
)

// outage returns the events of a cluster that is idle before and after an outage.
func (c *cluster) outage(start int) func(minute int) {
	return func(minute int) {
		switch since := minute - start; {
		case since < 0:
		case since <= troubleEnds:
			c.trouble(minute)
		case since < outageEnds:
			c.voters[0].down, c.leader = true, nil
		case since == outageEnds:
			c.voters[0].down, c.leader = false, c.voters[1]
		case since == outageEnds+1:
			c.prove(c.workers[0], minute, time.Second)
		}
	}
}
