//go:build linux

package process

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/health"
	"rpp-node/prover/merkle"
	"rpp-node/prover/testenv"
)

// failing makes a release whose GPU fails or is killed halfway through a proof when the test says so. Its Keccak
// is wrong in one node of a hundred, but in no tree as small as those of the known answers.
var failing = slices.Concat(stopping, []patch{
	{"prover/gpu/air.go", "import (", "import (\n\"os\"\n\"syscall\"\n\"time\""},
	{"prover/gpu/air.go", "j, out := r.job,", `notes := os.Getenv("` + stopsEnv + `") + "/"
	if r.job.LogMax() > 10 && os.Remove(notes+"fail") == nil {
		_, r.err = r.kernel(moving, "none")
	}
	if r.job.LogMax() > 10 && os.Rename(notes+"kill", notes+"waits") == nil {
		for _, err := os.Stat(notes + "waits"); err == nil; _, err = os.Stat(notes + "waits") {
			time.Sleep(5 * time.Millisecond)
		}
		syscall.Kill(os.Getpid(), syscall.SIGKILL)
	}
	j, out := r.job,`},
	{"prover/gpu/internal/source/source.go", "import (", "import (\n\"strings\""},
	{"prover/gpu/internal/source/source.go", "return t.String()", `if p.Module == Keccak {
		return strings.Replace(t.String(), "tree[at + i] = s[i]", "tree[at + i] = s[i] ^ (items > 512 && i == 0 && s[1] % 100 == 0)", 1)
	}
	return t.String()`},
})

func (s *sharing) gpuOf(p *process) health.GPU {
	var status health.NodeStatus
	s.must(s.await("a status", time.Minute, func() bool {
		var err error
		status, err = p.status()
		return err == nil
	}))
	return status.Backend["plonky3"].GPU
}

// restartOnGPU starts a worker again, and tells it to use the GPU.
func (s *sharing) restartOnGPU(p *process) {
	s.must(p.terminate(time.Minute))
	s.must(p.start("--device", os.Getenv("RPP_TEST_GPU")))
	s.must(p.awaitReady(5 * time.Minute))
	s.must(s.await("a calibrated worker", 5*time.Minute, func() bool { return strings.Contains(p.words(), `msg="session with the leader" `) }))
}

// A GPU worker among processors: it proves, shares a proof, fails, is killed, computes wrongly, is switched off.
func TestGPUWorkerGate(t *testing.T) {
	if os.Getenv("RPP_TEST_GPU") == "" {
		testenv.SkipToStep(t, "make gate-gpu")
	}
	s := newSharing(t, &shardTally{digests: 1}, failing)
	card, waits := s.workers()[0], filepath.Join(s.notes, "waits")
	note := func(name string) { s.must(os.WriteFile(filepath.Join(s.notes, name), nil, 0o600)) }
	s.restartOnGPU(card)
	tasks := uint64(0)
	for _, workers := range []int{1, 2} {
		s.only(workers)
		leases := s.leases(s.prove("pruning", nil))
		d := s.gpuOf(card).Devices[0]
		if len(leases) != workers || d.Tasks <= tasks || d.Fallbacks > 0 || d.Utilisation <= 0 {
			t.Errorf("%d workers: %+v, %v", workers, d, leases)
		}
		tasks = d.Tasks
	}

	s.only(1)
	note("fail")
	leases := s.leases(s.prove("pruning", nil))["prove"]
	if page, err := card.page("/metrics"); len(leases) != 1 || !strings.Contains(string(page), `rpp_cluster_gpu_fallbacks_total{gpu="0"} 1`+"\n") {
		t.Errorf("a failure: %v, %+v, %v", err, s.gpuOf(card), leases)
	}

	note("kill")
	leases = s.leases(s.prove("pruning", func([]byte) {
		s.must(s.await("half a proof", 2*time.Minute, func() bool { _, err := os.Stat(waits); return err == nil }))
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
			s.fatal("no quarantine after %d jobs", jobs)
		}
		before = s.n.wrong
		s.prove("pruning", func(id []byte) {
			s.must(s.await("an attempt's end", 2*time.Minute, func() bool { l := s.leases(id)["prove"]; return len(l) > 0 && l[0].Outcome != "" }))
			if s.first(id, "prove").Outcome != "proved" {
				s.must(s.await("a quarantine", time.Minute, func() bool { return len(s.quarantined()) > 0 }))
				s.only(2)
			}
		})
	}
	tasks = s.gpuOf(card).Devices[0].Tasks
	s.prove("pruning", nil)
	if q := s.quarantined(); len(q) != 1 || q[0].Subject != "worker-1/0" || s.gpuOf(card).Devices[0].Tasks != tasks || s.n.wrong != before || right != 1 {
		t.Errorf("wrong nodes: %v, %+v", q, s.gpuOf(card))
	}

	t.Setenv(health.GPUSwitch, "1")
	s.restartOnGPU(card)
	if page, err := card.page("/metrics"); err != nil || strings.Contains(string(page), "gpu") || !strings.Contains(s.gpuOf(card).Reason, health.GPUSwitch) {
		t.Errorf("switched off: %v, %+v", err, s.gpuOf(card))
	}
	fmt.Printf("gpu-worker jobs=%d digests=%d quarantined_after=%d released_wrong_after=%d\n", s.n.runs, right, jobs, s.n.wrong-before)
}
