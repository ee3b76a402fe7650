package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"rpp-node/cluster/test/poll"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/prover/usercircuit/shapetest"
)

// Jobs that one program has accepted are proved after the voters have changed to the other program. Their circuit has a key
// that a small worker holds only in a leaner form.
func TestUpgradeOfPlansGate(t *testing.T) {
	testenv.Gate(t, "gate-upgrade")
	release := lastRelease(t)
	old, today := build(t, release), build(t, "")
	r := &roll{t: t, dir: t.TempDir(), group: testenv.ProcessGroup(t), nodes: map[string]*exec.Cmd{}}
	r.found(old)
	r.run(old, "circuits", "enable", "--data", "a")
	r.storeHidingTraces(old, today)
	steps := []struct {
		name                   string
		accepts, leads, proves string
		small                  bool
	}{
		{"old-record-old-worker", old, today, old, false},
		{"new-record-old-leader", today, old, today, false},
		{"old-record-small-worker", old, today, today, true},
	}
	for i, step := range steps {
		smallBytes := r.writeWideKey(step.name, 16+i)
		submit := []string{
			"submit", "--as", "me", "--circuit", step.name + ".circuit", "--statement", step.name + ".statement",
			"--traces", step.name + ".traces", "--idempotency-key", step.name, "--retry", "--timeout", "5m",
		}
		r.run(step.accepts, "circuits", "register", step.name+".circuit", "--as", "me")
		worker := r.nodes["w"].Process
		r.must(worker.Signal(syscall.SIGSTOP)) // The leader still counts on the worker, which cannot prove the job.
		r.run(step.accepts, append(submit, "--detach")...)
		r.must(worker.Kill())
		_ = r.nodes["w"].Wait() // It reports the signal.

		for _, name := range []string{"b", "c", "a"} {
			r.stop(name)
			r.start(step.leads, name)
		}
		if step.small {
			r.workerFlags = []string{"--devices", "1", "--memory", fmt.Sprint(smallBytes, "B")}
		}
		r.start(step.proves, "w")
		r.run(step.accepts, append(submit, "-o", step.name+".proof")...)
		r.run(old, "verify", step.name+".proof", "--circuit", step.name+".circuit", "--statement", step.name+".statement")
	}
	fmt.Printf("upgrade-plans release=%s jobs=%d\n", release, len(steps))
}

// storeHidingTraces checks that a caller's consent to stored traces reaches a leader of either program, also through a
// voter of the other program.
func (r *roll) storeHidingTraces(old, today string) {
	r.run(today, "circuits", "sample", "secret", "--hiding")
	for _, name := range []string{"b", "w"} { // Today's leader gives a hiding job only to today's worker.
		r.stop(name)
		r.start(today, name)
	}
	r.whole(old)
	for _, route := range []struct{ leader, through string }{{"b", "a"}, {"a", "b"}} {
		poll.Until(r.t.Context(), r.t, route.leader+" leads", poll.DefaultLimit, func() error {
			return r.command(today, "cluster", "transfer", route.leader, "--data", "a").Run()
		})
		r.run(today, "submit", "secret", "--store", "--as", "me", "--api", hostOf(route.through)+":7400", "--retry", "--timeout", "2m", "-o", route.leader+".proof")
	}
	r.stop("w")
	r.start(old, "w")
	r.whole(old)
}

func (r *roll) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// writeWideKey writes the files of a job. It returns a size of a device that holds the job only without an ordinary key.
func (r *roll) writeWideKey(name string, width int) (memoryBytes int64) {
	shape := shapetest.Copy{LogRows: 15, Width: width, PrepWidth: 128, LogBlowup: 4}
	s, statement := shape.System(r.t), definition.EncodeStatement(shape.Statement())
	s.PrepCap = engine.CommitSystem(s, nil, func() {})
	var traces bytes.Buffer
	stem := filepath.Join(r.dir, name)
	job, err := registered.Estimate(s, statement)
	r.must(errors.Join(err, definition.WriteTraces(&traces, []matrix.Matrix{shape.Trace()})))
	r.must(errors.Join(
		os.WriteFile(stem+".circuit", definition.Encode(s), 0o600),
		os.WriteFile(stem+".statement", statement, 0o600),
		os.WriteFile(stem+".traces", traces.Bytes(), 0o600),
	))
	return job.FrugalBytes * 2 / 3
}
