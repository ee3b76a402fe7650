//go:build linux

package process

import (
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/goldilocks/definition"
	"rpp-node/prover/goldilocks/engine"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
)

// TestLargeKeyGate has a Rust program prove shape H twice on four workers, none of which could prove it alone in normal
// mode. During the first proof, a helper is killed and a new worker joins.
func TestLargeKeyGate(t *testing.T) {
	testenv.Gate(t, "gate-shards")
	const logRows, workers, workerBytes, voterBytes = 17, 4, 3584 << 20, 512 << 20
	if !testenv.FullSize(t) {
		fmt.Println("large-key needs the full size")
		return
	}
	shape := shapetest.H.WithLogRows(logRows)
	s := shape.Body(t)
	if whole := (engine.Dimensions{Sys: s, Statement: shape.Statement(), Workers: 1, Keys: engine.KeyDivided}).Footprint(engine.Mode{}); whole.Peak <= workerBytes {
		t.Fatalf("one worker can hold the %d MiB of the whole proof", whole.Peak>>20)
	}
	h := newHeavyFleet(t, program(t))
	h.useRustProgram("shape-h", []string{"-p", "rpp-p3-conformance", "--bin", "shape-h", "--no-default-features", "--features", "speed,parallel"},
		"--log-rows", fmt.Sprint(logRows))
	h.addWorkers(workers, workerBytes)

	first := h.prove(func(id []byte) {
		var helpers []*rppv1.Span
		working := func() bool {
			helpers = named(h.leases(id), "help")
			return len(helpers) == workers-1 && h.percentDone(id) >= 3
		}
		if !poll.Holds(10*time.Minute, working) {
			t.Fatalf("the proof does not progress on %d workers: %v", workers, h.leases(id))
		}
		h.workerOf(helpers[0]).end(syscall.SIGKILL)
		h.addWorkers(1, workerBytes)
	})
	joined := func(l *rppv1.Span) bool {
		return h.workerOf(l).name == fmt.Sprint("worker-", workers+1) && l.Outcome == "helped"
	}
	if len(named(first.leases, "conduct")) != 1 || !slices.ContainsFunc(first.leases, joined) {
		t.Errorf("want one attempt, which the new worker has joined: %v", first.leases)
	}

	second := h.prove(nil)
	if traces := definition.TracesBytes(s, []int{logRows}); second.sent > traces+traces/10 {
		t.Errorf("the second proof has sent %d bytes, but its traces have %d", second.sent, traces)
	}
	var voters int64
	for _, v := range h.voters {
		voters = max(voters, h.figure(v, "status", "VmHWM")<<10)
	}
	if voters > voterBytes {
		t.Errorf("a voter has used %d MiB", voters>>20)
	}
	fmt.Printf("large-key first_sent_mib=%d second_sent_mib=%d voter_mib=%d worker_mib=%d\n", first.sent>>20, second.sent>>20, voters>>20, h.peakBytes(second)>>20)
}

func (h *heavyFleet) percentDone(id []byte) uint32 {
	resp, err := h.operator.Jobs.Get(h.ctx, &rppv1.GetRequest{Id: id})
	h.must(err)
	return resp.Job.GetProgress().GetPercent()
}
