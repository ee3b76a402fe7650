//go:build linux

package process

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
)

// TestOutageGate stops all voters during a long proof, and then has a consensus job pause that proof. The test makes
// the proof long by stopping its process, so that the result does not depend on the machine's speed. That process
// continues when the worker ends the pause.
func TestOutageGate(t *testing.T) {
	testenv.Gate(t, "gate-tenants")
	outage := 15 * time.Second // more than a lease
	if testenv.FullSize(t) {
		outage = time.Minute
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	f := newFleet(ctx, t)
	circuit, user, base := newNoiseCircuit(t, 8, merkle.Keccak), filepath.Join(f.dir, "user"), filepath.Join(f.dir, "job")
	f.must(f.join(f.token(&rppv1.CreateTokenRequest{Role: "validator", Tenant: "acme"}), user, "user", ""))
	_, err := f.operator.Circuits.Configure(ctx, &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: true}})
	f.must(err)
	s, data := f.newSlot("worker"), filepath.Join(f.dir, "worker")
	f.must(f.configure(s, data))
	worker, err := f.launch(s, data, "worker", "--join", f.token(&rppv1.CreateTokenRequest{Role: "worker"}))
	f.must(err)
	run := func(args ...string) {
		t.Helper()
		cmd := exec.CommandContext(ctx, program(t), args...)
		cmd.ExtraFiles = []*os.File{circuit.traces}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%q: %v\n%s\nthe worker: %s", args, err, out, worker.lastWords())
		}
	}
	submit := []string{"submit", "--as", user, "--retry"}
	long := slices.Concat(submit, []string{"--circuit", base + ".circuit", "--statement", base + ".statement", "--traces", "/dev/fd/3"})
	f.must(os.WriteFile(base+".circuit", circuit.definition, 0o600))
	f.must(os.WriteFile(base+".statement", circuit.statement(1), 0o600))
	run("witness", "sample", "--family", "consensus", "--size", "4", "--seed", "1", "--chain-id", "0", "-o", base+".json")

	device := childrenOf(worker.cmd.Process.Pid)
	if len(device) != 1 {
		t.Fatalf("the worker has the processes %v", device)
	}
	f.must(syscall.Kill(device[0], syscall.SIGSTOP))
	run(long...)
	running := func(s *rppv1.StatusResponse) bool { return s.Queue.GetRunning() == 1 }
	f.await("the proof runs", running)
	time.Sleep(2 * time.Second) // The worker downloads the inputs, and no state says when it has them.

	for _, v := range f.voters {
		v.end(syscall.SIGKILL)
	}
	time.Sleep(outage)
	var started sync.WaitGroup
	for i, v := range f.voters {
		started.Go(func() {
			var err error
			if f.voters[i], err = f.launch(v.slot, v.data, "start"); err != nil {
				t.Error(err)
			}
		})
	}
	if started.Wait(); t.Failed() {
		t.FailNow()
	}
	f.await("the new leader adopts the proof", running)

	run(slices.Concat(submit, []string{"--witness", base + ".json", "-o", base + ".consensus"})...)
	run(append(long, "-o", base+".proof")...)
	poll.True(t, "only the first device process is left", func() bool { return slices.Equal(childrenOf(worker.cmd.Process.Pid), device) })
	log, err := os.ReadFile(data + ".log")
	f.must(err)
	attempts, pauses := 0, strings.Count(string(log), "part paused")
	for line := range strings.Lines(string(log)) { // The worker logs the end of each attempt with its family.
		if strings.Contains(line, "fingerprint") && strings.Contains(line, "registered") {
			attempts++
		}
	}
	if attempts != 1 || pauses != 1 {
		t.Errorf("want one attempt and one pause:\n%s", worker.lastWords())
	}
	fmt.Printf("outage voters=%d stopped_s=%.0f attempts=%d pauses=%d\n", len(f.voters), outage.Seconds(), attempts, pauses)
}
