//go:build linux

package process

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/prover/platform/testenv"
)

func (w *watched) nodeStatus(p *instance) (s health.NodeStatus) {
	w.t.Helper()
	resp, err := (&http.Client{Timeout: time.Minute}).Get("http://" + p.listen.HTTP + "/status/node")
	w.must(err)
	defer resp.Body.Close()
	w.must(json.NewDecoder(resp.Body).Decode(&s))
	return s
}

// disk returns the free space and the size of the disk that all nodes share.
func (w *watched) disk() (free, total float64) {
	var s unix.Statfs_t
	w.must(unix.Statfs(w.dir, &s))
	return float64(s.Bavail) * float64(s.Bsize), float64(s.Blocks) * float64(s.Bsize)
}

// ownSeconds returns the CPU time of a process without its children, whose ticks are hundredths of a second.
func (w *watched) ownSeconds(pid int) float64 {
	stat := w.readFile(fmt.Sprintf("/proc/%d/stat", pid))
	var user, system float64
	_, err := fmt.Sscan(strings.Join(strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))[11:13], " "), &user, &system)
	w.must(err)
	return (user + system) / 100
}

func (w *watched) loadPerCore() float64 {
	load, err := strconv.ParseFloat(strings.Fields(string(w.readFile("/proc/loadavg")))[0], 64)
	w.must(err)
	return load / float64(bytes.Count(w.readFile("/proc/stat"), []byte("\ncpu")))
}

// workerJoins starts the first worker, and compares the gauges of a healthy cluster with the system's figures.
func (w *watched) workerJoins() {
	worker, leader := w.addWorker("worker", func(*config.Config) {}), w.leader()
	pid := worker.cmd.Process.Pid
	_, total := w.disk()
	w.expect(
		w.logs(1, "worker joined"), w.is(leader, "rpp_cluster_worker_sessions", 1), w.is(worker, "rpp_build_info", 1),
		w.is(leader, "rpp_cluster_voters", 3), w.is(leader, "rpp_cluster_voters_alive", 3), w.is(leader, `rpp_cluster_gossip_members{liveness="alive"}`, 4),
		w.is(leader, "rpp_cluster_voters_may_fail", 1),
		w.is(worker, `rpp_node_info{cluster="fleet",node_name="worker"}`, 1), w.is(leader, `rpp_cluster_node_stopped{node_name="worker"}`, 0),
		w.is(leader, "rpp_cluster_raft_leader", 1), w.is(w.followers()[0], "rpp_cluster_raft_leader", 0),
		w.near(leader, "rpp_cluster_raft_term", 0, func() float64 { return float64(w.nodeStatus(leader).Node.Raft.Term) }),
		w.near(leader, "rpp_cluster_raft_commit_index", 0, func() float64 { return float64(w.nodeStatus(leader).Node.Raft.Commit) }),
		w.near(leader, "rpp_cluster_raft_applied_index", 0, func() float64 { return float64(w.nodeStatus(leader).Node.Raft.Commit) }),
		w.is(leader, "rpp_cluster_health", 0), w.is(leader, "rpp_cluster_problem", 0), w.is(worker, "rpp_cluster_node_health", 0),
		w.within(leader, "rpp_cluster_disk_total_bytes", total, total), w.is(leader, "rpp_cluster_disk_reserve_bytes", freeBytes),
		w.near(leader, "rpp_cluster_disk_free_bytes", 64<<20, func() float64 { free, _ := w.disk(); return free }),
		w.within(leader, `rpp_cluster_disk_sync_seconds{store="raft"}`, 1e-7, waitTimeout.Seconds()),
		w.near(leader, "rpp_cluster_machine_load_ratio", 0.02, w.loadPerCore),
		w.near(worker, `rpp_cluster_cpu_seconds_total{role="worker"}`, 0.1, func() float64 { return w.ownSeconds(pid) }),
		// The device has only been calibrated, so no finished job has reported this time.
		w.near(worker, `rpp_cluster_cpu_seconds_total{role="device"}`, 0.1, func() float64 { return float64(cpuTicks(pid))/100 - w.ownSeconds(pid) }),
	)
}

// workerIsGone kills the only worker while it has a job.
func (w *watched) workerIsGone() {
	leader, worker := w.leader(), w.workers[0]
	w.switchOn("slow-device")
	job := w.submitBlock()
	accepted := time.Now()
	w.expect(w.is(leader, "rpp_cluster_running_jobs", 1))
	age := func() float64 { return time.Since(accepted).Seconds() }
	w.prometheus.raises(func() { worker.end(syscall.SIGKILL) }, "RppNodeUnreachable", "RppClusterUnhealthy", "RppClusterDegraded", "RppTooFewWorkers")
	_, err := w.user.Submit(w.ctx, w.blockRequest())
	w.wantCode(err, fault.CodeNoDevice)
	w.expect(
		w.logs(1, "worker left"), w.is(leader, "rpp_cluster_worker_sessions", 0), w.is(leader, `rpp_cluster_gossip_members{liveness="alive"}`, 3),
		w.grows(`rpp_cluster_lease_events_total{event="expiry"}`, 1), w.logs(1, "scheduler decision", "kind=lost"),
		w.is(leader, `rpp_cluster_queue_jobs{class="pruning"}`, 1), w.is(leader, "rpp_cluster_queue_jobs", 1), w.is(leader, "rpp_cluster_needed_workers", 1),
		w.within(leader, "rpp_cluster_waiting_work_seconds", 1e-3, 600),
		w.near(leader, "rpp_cluster_oldest_unproven_seconds", 3, age), w.near(leader, "rpp_cluster_oldest_unserved_seconds", 3, age),
		w.is(leader, "rpp_cluster_health", 2), w.is(leader, `rpp_cluster_problem{cause="no-device"}`, 2),
		w.grows(`rpp_cluster_submissions_refused_total{code="C306-no-device"}`, 1), w.logs(1, "submissions are refused", "code=C306-no-device"),
	)
	w.switchOff("slow-device")
	w.workers[0], err = w.launch(worker.slot, worker.data, "worker")
	w.must(err)
	w.finish(job)
	w.expect(w.is(leader, "rpp_cluster_queue_jobs", 0), w.is(leader, "rpp_cluster_waiting_work_seconds", 0), w.is(leader, "rpp_cluster_oldest_unproven_seconds", 0))
}

// workerShutsDown stops a second worker, which Prometheus still tries to scrape.
func (w *watched) workerShutsDown() {
	p := w.addWorker("leaving", func(*config.Config) {})
	p.end(syscall.SIGTERM)
	w.expect(w.is(w.leader(), `rpp_cluster_node_stopped{node_name="leaving"}`, 1), w.logs(1, "worker left"))
	const query = `rpp:node:stopped{node_name="leaving"} offset 10s unless on (node_name) ALERTS{alertname="RppNodeUnreachable"}`
	w.prometheus.until(func() error {
		stopped, err := w.prometheus.queryRange(query, time.Now())
		if err == nil && len(stopped) == 0 {
			err = errors.New("the worker does not count as stopped, or raises an alert")
		}
		return err
	})
	w.workers = w.workers[:len(w.workers)-1]
	w.prometheus.scrape(w.nodes())
	w.operate("cluster", "remove", p.name)
}

// deviceIsQuarantined has an operator quarantine the only device while it has a job, which then waits.
func (w *watched) deviceIsQuarantined() {
	var job []byte
	w.prometheus.raises(func() {
		w.switchOn("slow-device")
		job = w.submitBlock()
		w.operate("cluster", "quarantine", "add", "device", "worker/0", "--reason", "a drill")
	}, "RppDeviceQuarantined", "RppJobsWait")
	w.expect(w.is(w.leader(), `rpp_cluster_quarantined{kind="device"}`, 1), w.logs(1, "an operator has added a quarantine", "subject=worker/0"))
	w.switchOff("slow-device")
	w.operate("cluster", "quarantine", "lift", "device", "worker/0")
	w.finish(job)
	w.expect(w.is(w.leader(), "rpp_cluster_quarantined", 0))
}

// machineIsInBadShape adds a worker whose GPU has no free memory, whose certificate lasts three hours, and whose
// disk is nearly full. That disk then hangs.
func (w *watched) machineIsInBadShape() {
	var p *instance
	var joined time.Time
	free, _ := w.disk()
	libraries := os.Getenv("LD_LIBRARY_PATH")
	w.t.Setenv("LD_LIBRARY_PATH", testenv.CUDAStandIn(w.t))
	w.t.Setenv("FREE_MIB", "3")
	w.prometheus.raises(func() {
		w.switchOn("short-certificates")
		joined = time.Now()
		p = w.addWorker("ailing", func(c *config.Config) {
			c.Devices.UseGPU, c.Devices.GPUs, c.Devices.GPUSlots = true, []string{"cuda:0"}, 1
			c.Store.MinFree = config.Bytes(free * 0.8)
		})
		w.switchOff("short-certificates")
	}, "RppGPUFailing", "RppCertificateEnding", "RppDiskFilling")
	w.t.Setenv("LD_LIBRARY_PATH", libraries)
	w.prometheus.raises(func() { w.switchOn("hanging-disk") }, "RppNodeUnhealthy")
	end := func(issued time.Time) float64 { return float64(issued.Add(3 * time.Hour).Unix()) }
	w.expect(
		w.is(p, `rpp_cluster_gpu_set_aside{gpu="0"}`, 1), w.logs(1, "a GPU has failed and is set aside"),
		w.within(p, `rpp_cluster_certificate_end_seconds{certificate="node"}`, end(joined), end(time.Now())),
		w.is(p, `rpp_cluster_disk_stalled{store="data"}`, 1), w.logs(1, "the disk is stalled"), w.is(p, "rpp_cluster_node_health", 2),
	)
	w.switchOff("hanging-disk")
	w.expect(w.is(p, "rpp_cluster_disk_stalled", 0), w.logs(1, "the disk completes writes again"))
	w.removeWorker()
}

// votersAreGone kills a follower that has the last copy of a proof, and then the other follower. When they are back,
// no dashboard may count the earlier jobs again.
func (w *watched) votersAreGone() {
	leader, gone := w.leader(), w.followers()
	job, files := w.replicatedProof()
	w.prometheus.raises(func() { gone[0].end(syscall.SIGKILL) }, "RppQuorumAtRisk", "RppKeysMissing")
	w.expect(
		w.is(leader, "rpp_cluster_voters_may_fail", 0),
		w.is(leader, "rpp_cluster_voters_alive", 2), w.logsAtTimes("level=WARN", "failed to heartbeat to"), w.logs(0, "level=ERROR"),
		w.within(leader, `rpp_cluster_key_coverage_ratio{proof="pruning"}`, 0.75, 0.75),
	)
	delete(files, gone[0])
	w.deleteProof(job, files)
	w.expect(w.is(leader, "rpp_cluster_files_missing", 1), w.is(leader, "rpp_cluster_files_lost", 0))
	since := time.Now().Add(time.Second)
	w.prometheus.raises(func() { gone[1].end(syscall.SIGKILL) }, "RppNoLeader")
	w.expect(w.is(leader, "rpp_cluster_raft_leader", 0))
	for _, v := range gone {
		p, err := w.launch(v.slot, v.data, "start")
		w.must(err)
		w.voters[slices.Index(w.voters, v)] = p
	}
	w.await("every node is back", func(s *rppv1.StatusResponse) bool { return s.Health == "healthy" })
	w.expect(w.is(leader, "rpp_cluster_files_missing", 0))
	w.prometheus.cleared()
	time.Sleep(12 * time.Second) // The window of the rate must pass over the restart.
	if again, err := w.prometheus.queryRange("rate(rpp_cluster_jobs_total[10s]) > 0", since.Add(10*time.Second)); err != nil || len(again) > 0 {
		w.t.Errorf("jobs are counted again after a restart: %v (error: %v)", again, err)
	}
}
