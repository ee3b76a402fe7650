//go:build linux

package process

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
)

func (h *heavyFleet) drain(worker string, on bool) {
	_, err := h.operator.Cluster.Drain(h.ctx, &rppv1.DrainRequest{Node: worker, Undo: !on})
	h.must(err)
}

// TestJoinGate has a worker join a running proof, with attached traces and with stored traces. The coordinator waits at
// the beginning of several stages, so that the new worker warms up in time.
func TestJoinGate(t *testing.T) {
	testenv.Gate(t, "gate-shards")
	notes := t.TempDir()
	t.Setenv(stopsEnv, notes)
	bin, err := faultyProgram(t.TempDir(), failing)
	if err != nil {
		t.Fatal(err)
	}
	h := newHeavyFleet(t, bin, splitAlways)
	small := shapetest.A
	small.Tables = slices.Clone(small.Tables)
	small.Tables[0].LogRows = 11
	h.useCommand(small)
	h.addWorkers(3, 1<<30)
	attached, waits := h.program, filepath.Join(notes, "waits")
	stopAt := func(stage stark.Stage) { h.must(os.WriteFile(filepath.Join(notes, string(stage)), nil, 0o600)) }
	stopped := func(stage stark.Stage) {
		poll.True(t, "the coordinator waits at the stage "+string(stage), func() bool {
			_, err := os.Stat(filepath.Join(notes, string(stage)))
			return err != nil
		})
	}
	for _, flags := range [][]string{nil, {"--store"}} {
		h.program = func() *exec.Cmd {
			cmd := attached()
			cmd.Args = append(cmd.Args, flags...)
			return cmd
		}
		h.drain("worker-3", true)
		stopAt(stark.StageTrace)
		r := h.prove(func(id []byte) {
			stopped(stark.StageTrace)
			h.drain("worker-3", false)
			poll.True(t, "the third worker has a lease", func() bool { return len(h.leases(id)) == 3 })
			for _, stage := range []stark.Stage{stark.StageQuotient, stark.StageCommit, stark.StageOpen} {
				time.Sleep(2 * time.Second)
				stopAt(stage)
				h.must(os.Remove(waits))
				stopped(stage)
			}
			time.Sleep(2 * time.Second)
			h.must(os.Remove(waits))
		})
		resp, err := h.operator.Jobs.Get(h.ctx, &rppv1.GetRequest{Id: r.id, Timeline: true})
		h.must(err)
		if len(r.leases) != 3 || !slices.ContainsFunc(resp.Timeline.GetSpans(), func(s *rppv1.Span) bool {
			return s.Device == "worker-3/0" && s.Reason == "stolen"
		}) {
			t.Errorf("with the flags %v, the third worker has stolen no shard: %v", flags, resp.Timeline)
		}
	}
	if log, err := os.ReadFile(filepath.Join(h.dir, "worker-3.log")); err != nil || bytes.Contains(log, []byte("traces received")) {
		t.Errorf("the caller has fed the third worker (%v)", err)
	}
	fmt.Printf("join jobs=%d\n", len(h.known))
}
