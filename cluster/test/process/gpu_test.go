//go:build linux

package process

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/monitor/health"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
)

// failing makes a release whose GPU fails, pauses or is killed halfway through a proof when the test says so. Its Keccak
// is wrong in one node of a hundred, but in no tree as small as those of the known answers. A GPU that is
// set aside is tested again when the test says so. Every proof of the tenant "joined" can be joined, and its coordinator is
// slow until a GPU has taken a shard over. No other proof that a GPU begins alone can be joined, so that it takes turns however
// slow the machine is.
var failing = slices.Concat(stopping, []patch{
	{"prover/gpu/internal/steps/quotient.go", "import (", "import (\n\"os\"\n\"syscall\"\n\"time\""},
	{"prover/gpu/internal/steps/quotient.go", "shards shardRange, keep bool) {\n\tj := r.job\n\tfor at", `shards shardRange, keep bool) {
	notes := os.Getenv("` + stopsEnv + `") + "/"
	if r.job.LogMax() > 10 && os.Remove(notes+"fail") == nil {
		_, r.Err = r.Kernel(moving, "none")
	}
	if r.job.LogMax() > 10 && os.Rename(notes+"pause", notes+"paused") == nil {
		for _, err := os.Stat(notes + "paused"); err == nil; _, err = os.Stat(notes + "paused") {
			time.Sleep(5 * time.Millisecond)
		}
	}
	if r.job.LogMax() > 10 && os.Rename(notes+"kill", notes+"waits") == nil {
		for _, err := os.Stat(notes + "waits"); err == nil; _, err = os.Stat(notes + "waits") {
			time.Sleep(5 * time.Millisecond)
		}
		syscall.Kill(os.Getpid(), syscall.SIGKILL)
	}
	j := r.job
	for at`},
	{"scheduler/group.go", "d.predictRunTime(j) >= joinableTimeMin", `(j.Tenant == "joined" || !d.usesGPU() && d.predictRunTime(j) >= joinableTimeMin)`},
	{"cluster/worker/device/participant.go", "defer closeListener()", `defer closeListener()
	step := g.Listener.OnResult
	g.Listener.OnResult = func() {
		_ = os.Rename(notes+"crawl", notes+"crawls")
		for range 200 {
			if _, err := os.Stat(notes + "crawls"); err == nil {
				time.Sleep(5 * time.Millisecond)
			}
		}
		step()
	}`},
	{"prover/gpu/internal/steps/run.go", "import (", "import (\n\"os\""},
	{"prover/gpu/internal/steps/run.go", "r.Counts.Tasks++", `if r.Counts.Tasks++; r.job.Plan.Even && r.Counts.Tasks > 1 { // the first task only warms it up
		_ = os.Remove(os.Getenv("` + stopsEnv + `") + "/crawls")
	}`},
	{"cluster/worker/child/shared_gpu.go", "after: time.After", `after: func(time.Duration) <-chan time.Time {
		over := make(chan time.Time)
		go func() {
			for os.Remove(os.Getenv("` + stopsEnv + `")+"/retest") != nil {
				time.Sleep(50 * time.Millisecond)
			}
			close(over)
		}()
		return over
	}`},
	{"prover/gpu/internal/steps/programs.go", "import (", "import (\n\"os\"\n\"strings\""},
	{"prover/gpu/internal/steps/programs.go", "return t.String()", `if p.module == keccakModule && os.Getenv("FREE_MIB") == "" { // the stand-in runs the committed PTX
		before, after, found := strings.Cut(t.String(), "storeDigest(tree, node, s)")
		if !found {
			panic("the kernel nodes has changed")
		}
		return before + "s[0] ^= items > 512 && s[1] % 100 == 0, storeDigest(tree, node, s)" + after
	}
	return t.String()`},
})

func (s *sharing) gpuOf(p *process) health.GPU {
	var status health.NodeStatus
	s.must(s.await("a status", func() bool {
		var err error
		status, err = p.status()
		return err == nil
	}))
	return status.Backend["plonky3"].GPU
}

// restartOnGPU starts a worker again, and tells it to use a GPU.
func (s *sharing) restartOnGPU(p *process, gpu string) {
	s.must(p.terminate())
	s.must(p.start("--device", gpu))
	s.must(p.awaitReady())
	s.must(s.await("a calibrated worker", func() bool { return strings.Contains(p.words(), `msg="session with the leader" `) }))
}

// metricsOf returns a node's metrics. On a busy machine, a single request can time out.
func (s *sharing) metricsOf(p *process) string {
	var page []byte
	s.must(s.await("the node's metrics", func() bool {
		var err error
		page, err = p.page("/metrics")
		return err == nil
	}))
	return string(page)
}

// awaitAside waits until the node, its metrics and the cluster all say that its GPU is set aside, or all say that it is
// not. The findings must name the GPU.
func (s *sharing) awaitAside(p *process, aside bool) {
	d := s.gpuOf(p).Devices[0]
	names := func(f health.Finding) bool {
		return f.Cause == health.GPUFailing && f.Level == health.Degraded && strings.Contains(f.Reason, d.Kind) && strings.Contains(f.Reason, d.UUID)
	}
	s.must(s.await(fmt.Sprint("reports that the GPU is set aside: ", aside), func() bool {
		var own health.Health
		page, err := p.page("/health")
		metrics, _ := p.page("/metrics")
		cluster, unknown := s.clusterStatus()
		return err == nil && unknown == nil && json.Unmarshal(page, &own) == nil && slices.ContainsFunc(own.Findings, names) == aside &&
			slices.ContainsFunc(health.FromMessages(cluster.Findings), names) == aside &&
			strings.Contains(string(metrics), `rpp_cluster_gpu_set_aside{gpu="0"} 1`) == aside
	}))
}

// cpuTicks is the CPU time of a process and of all children that it has had, in clock ticks.
func cpuTicks(pid int) (ticks int) {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:])); len(fields) > 14 {
		for _, f := range fields[11:15] { // utime, stime, cutime, cstime
			n, _ := strconv.Atoi(f)
			ticks += n
		}
	}
	for _, child := range childrenOf(pid) {
		ticks += cpuTicks(child)
	}
	return ticks
}

// useBusyGPU restarts a worker on a GPU whose memory another program holds: the known answers fit, but no proof does.
func (s *sharing) useBusyGPU(p *process) {
	libraries := os.Getenv("LD_LIBRARY_PATH")
	s.t.Setenv("LD_LIBRARY_PATH", testenv.CUDAStandIn(s.t))
	s.t.Setenv("FREE_MIB", "3")
	s.restartOnGPU(p, "cuda:0")
	s.t.Setenv("LD_LIBRARY_PATH", libraries)
	s.must(os.Unsetenv("FREE_MIB"))
	s.awaitAside(p, true)
}

// proveOn has one worker make proofs without replacing its device process.
func (s *sharing) proveOn(p *process, jobs int) {
	s.only(0)
	s.drain(p, true)
	devices := p.children()
	for range jobs {
		s.prove("pruning", nil)
	}
	if now := p.children(); !slices.Equal(now, devices) {
		s.t.Errorf("the worker's processes were %v, and are now %v", devices, now)
	}
}

// checkBusyGPU checks that a GPU which is set aside costs a job nothing: no job tries the GPU, or restarts the device.
func (s *sharing) checkBusyGPU(p *process) {
	s.useBusyGPU(p)
	s.proveOn(p, testenv.Scaled(s.t, 100))
	if d := s.gpuOf(p).Devices[0]; d.UUID == "" || d.PCI == "" || d.SetAside == "" || d.Fallbacks > 0 {
		s.t.Errorf("a busy GPU: %+v", d)
	}
}

// joinCPU lets a GPU worker join a proof that the second worker has begun alone on its CPU. It returns the GPU's tasks.
func (s *sharing) joinCPU(p *process, c *noiseCircuit, want []byte) (tasks uint64) {
	s.only(2)
	_, err := s.operator().Cluster.Drain(s.t.Context(), &rppv1.DrainRequest{Node: p.name})
	s.must(err)
	s.must(os.WriteFile(filepath.Join(s.notes, "crawl"), nil, 0o600))
	crawls := func() bool { _, err := os.Stat(filepath.Join(s.notes, "crawls")); return err == nil }
	before, proof := s.gpuOf(p).Devices[0], s.submitCircuit(c, "joined", caller.Stored)
	s.must(s.await("a proof on the CPU", crawls))
	s.only(2)
	if !bytes.Equal(proof(), want) {
		s.t.Error("a proof that a GPU has joined differs from the whole proof")
	}
	s.must(s.await("the GPU's report", func() bool { return crawls() || s.gpuOf(p).Devices[0].Tasks > before.Tasks }))
	d := s.gpuOf(p).Devices[0]
	if crawls() || d.Fallbacks > 0 {
		s.t.Fatalf("the GPU has not shared the proof of a CPU: %+v", d)
	}
	return d.Tasks - before.Tasks
}

// A GPU worker among CPU workers: its GPU is busy; then it proves a user's circuit in two slots, joins a CPU's proof, proves a
// family, shares a proof, fails, returns, is killed, computes wrongly, and is switched off.
func TestGPUWorkerGate(t *testing.T) {
	gpu := os.Getenv("RPP_TEST_GPU")
	if gpu == "" {
		testenv.SkipToStep(t, "make gate-gpu")
	}
	s := newSharing(t, &shardTally{digests: 1})
	gpuWorker, waits := s.workers()[0], filepath.Join(s.notes, "waits")
	note := func(name string) { s.must(os.WriteFile(filepath.Join(s.notes, name), nil, 0o600)) }
	s.only(1)
	noise := newNoiseCircuit(t, turnLogRows, merkle.Poseidon2)
	onCPU := s.submitCircuit(noise, "cpu", caller.Stored)()
	s.checkBusyGPU(gpuWorker)
	s.twoSlots(gpuWorker, gpu, noise, onCPU)
	s.restartOnGPU(gpuWorker, gpu)
	joined := s.joinCPU(gpuWorker, noise, onCPU)
	tasks := s.gpuOf(gpuWorker).Devices[0].Tasks
	for _, workers := range []int{1, 2} {
		s.only(workers)
		leases := s.leases(s.prove("pruning", nil))
		d := s.gpuOf(gpuWorker).Devices[0]
		if len(leases) != workers || d.Tasks <= tasks || d.Fallbacks > 0 || d.Utilisation <= 0 {
			t.Errorf("%d workers: %+v, %v", workers, d, leases)
		}
		tasks = d.Tasks
	}
	counted := s.metricsOf(gpuWorker)
	if !strings.Contains(counted, fmt.Sprintf(`rpp_cluster_gpu_tasks_total{gpu="0"} %d`+"\n", tasks)) ||
		!regexp.MustCompile(`rpp_cluster_gpu_utilisation_ratio\{gpu="0"\} (0\.|[1-9])`).MatchString(counted) {
		t.Errorf("the metrics do not show the GPU's %d tasks and its utilisation: %s", tasks, regexp.MustCompile(`(?m)^rpp_cluster_gpu.*`).FindAllString(counted, -1))
	}

	s.only(1)
	note("fail")
	leases := s.leases(s.prove("pruning", nil))["prove"]
	// The worker opens a new session when it sets the GPU aside, so the timeline may show the lease once for each session.
	survived := len(leases) > 0 && len(leases) <= 2 && !strings.HasPrefix(leases[0].Outcome, "crashed") && leases[len(leases)-1].Outcome == "proved"
	if !survived || !strings.Contains(s.metricsOf(gpuWorker), `rpp_cluster_gpu_fallbacks_total{gpu="0"} 1`+"\n") {
		t.Errorf("a failure: %+v, %v", s.gpuOf(gpuWorker), leases)
	}
	if lines := strings.Count(gpuWorker.words(), "the device has fallen back to the CPU"); lines != 1 {
		t.Errorf("%d log lines are about the failure, want 1", lines)
	}
	s.awaitAside(gpuWorker, true)
	note("retest")
	s.awaitAside(gpuWorker, false)

	note("kill")
	leases = s.leases(s.prove("pruning", func([]byte) {
		s.must(s.await("half a proof", func() bool { _, err := os.Stat(waits); return err == nil }))
		s.only(2)
		s.must(os.Remove(waits))
	}))["prove"]
	if len(leases) != 2 || !strings.HasPrefix(leases[0].Outcome, "crashed") || leases[1].Device != "worker-2/0" || len(s.quarantined()) > 0 {
		t.Errorf("a kill: %v; in quarantine %v", leases, s.quarantined())
	}

	s.only(1)
	jobs, before, right := 0, s.n.wrong, s.n.digests
	for s.hash = merkle.Keccak; len(s.quarantined()) == 0; jobs++ {
		if jobs == 20 {
			s.t.Fatalf("no quarantine after %d jobs", jobs)
		}
		before = s.n.wrong
		s.prove("pruning", func(id []byte) {
			s.must(s.await("an attempt's end", func() bool { l := s.leases(id)["prove"]; return len(l) > 0 && l[0].Outcome != "" }))
			if s.first(id, "prove").Outcome != "proved" {
				s.must(s.await("a quarantine", func() bool { return len(s.quarantined()) > 0 }))
				s.only(2)
			}
		})
	}
	tasks = s.gpuOf(gpuWorker).Devices[0].Tasks
	s.prove("pruning", nil)
	if q := s.quarantined(); len(q) != 1 || q[0].Subject != "worker-1/"+cmp.Or(s.gpuOf(gpuWorker).Devices[0].UUID, "0") || s.gpuOf(gpuWorker).Devices[0].Tasks != tasks || s.n.wrong != before || right != 1 {
		t.Errorf("wrong nodes: %v, %+v", q, s.gpuOf(gpuWorker))
	}

	t.Setenv(health.GPUSwitch, "1")
	s.restartOnGPU(gpuWorker, gpu)
	if strings.Contains(s.metricsOf(gpuWorker), "gpu") || !strings.Contains(s.gpuOf(gpuWorker).Reason, health.GPUSwitch) {
		t.Errorf("switched off: %+v", s.gpuOf(gpuWorker))
	}
	fmt.Printf("gpu-worker jobs=%d digests=%d quarantined_after=%d released_wrong_after=%d joined_tasks=%d\n",
		s.n.runs, right, jobs, s.n.wrong-before, joined)
}
