//go:build linux

package process

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/test/splitmemory"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
)

func TestParticipant(t *testing.T) { splitmemory.Participate(t) }

// splitAlways lets the scheduler split a job of any size, and assume a fast network. The scheduler still leaves out
// workers that are too slow to help.
func splitAlways(c *config.Config) { c.Limits.SplitCells, c.Limits.SplitMbit = 0, 1_000_000 }

// TestHeavySplitGate checks the memory and the upload of a split of shape A among 16 participants.
func TestHeavySplitGate(t *testing.T) {
	testenv.Gate(t, "gate-heavy")
	const mostMemory, mostSent = 0.3, 1.1
	circuit, statement, traces := shapetest.A.Files(t)
	a := splitmemory.NewJob(t, circuit, statement, traces)
	checkReservedMemory(t, a, a.Peaks(16))

	bin, err := faultyProgram(t.TempDir(), equalRates)
	if err != nil {
		t.Fatal(err)
	}
	h := newHeavyFleet(t, bin, splitAlways)
	h.useRust()
	h.addWorkers(1, 5<<30)
	wholeBytes := h.peakBytes(h.prove(nil))
	h.stopWorkers()
	h.addWorkers(16, 1<<30)
	r := h.prove(nil)
	if len(r.leases) != 16 {
		t.Fatalf("%d participants: %s", len(r.leases), r.leases[0].Reason)
	}
	memory, sent := float64(h.peakBytes(r))/float64(wholeBytes), float64(r.sent)/float64(a.WitnessBytes)
	fmt.Printf("split-heavy memory16=%.2f sent=%.2f\n", memory, sent)
	above := func(value, limit float64) bool { return math.Round(100*value) > math.Round(100*limit) }
	if above(memory, mostMemory) || above(sent, mostSent) || sent < 1 {
		t.Errorf("want at most memory16=%v, and sent from 1 to %v", mostMemory, mostSent)
	}
}

// checkReservedMemory compares the peaks of a run with what the scheduler reserves.
func checkReservedMemory(t *testing.T, job *splitmemory.Job, peaks []int64) {
	m := job.Split
	reserved := m.SeatBytes + int64((m.Blocks+len(peaks)-1)/len(peaks))*m.BlockBytes
	for i, peak := range peaks {
		if peak > reserved {
			t.Errorf("participant %d has used %d MiB, but %d MiB are reserved", i, peak>>20, reserved>>20)
		}
	}
}

// TestHeavyFaultsGate splits a hiding job, and kills a helper, the coordinator and the leader in turn. Then a helper corrupts
// its shard. At full size, a Rust program proves shape A on 16 workers, none of which could prove it alone.
func TestHeavyFaultsGate(t *testing.T) {
	testenv.Gate(t, "gate-shards")
	notes := t.TempDir()
	t.Setenv(stopsEnv, notes)
	bin, err := faultyProgram(t.TempDir(), failing)
	if err != nil {
		t.Fatal(err)
	}
	h, workers := newHeavyFleet(t, bin, splitAlways), 16
	if testenv.FullSize(t) {
		h.useRust()
	} else {
		small := shapetest.A
		small.Tables, workers = slices.Clone(small.Tables), 6
		small.Tables[0].LogRows = 12
		h.useCommand(small)
	}
	h.addWorkers(workers, 1<<30)

	// kill proves a job whose coordinator waits at a stage until a node has been killed.
	kill := func(stage stark.Stage, choose func(leases []*rppv1.Span) *instance) (r heavyRun, victim *instance) {
		h.must(os.WriteFile(filepath.Join(notes, string(stage)), nil, 0o600))
		r = h.prove(func(id []byte) {
			waits := filepath.Join(notes, "waits")
			if !poll.Holds(10*time.Minute, func() bool { _, err := os.Stat(waits); return err == nil }) {
				t.Fatalf("no coordinator has reached the stage %s: %v", stage, h.leases(id))
			}
			// After an election, which a busy machine can cause, the new leader hears of the participants one by one.
			var leases []*rppv1.Span
			if !poll.Holds(2*time.Minute, func() bool { leases = h.leases(id); return len(leases) == workers }) {
				t.Fatalf("%d participants: %v", len(leases), leases)
			}
			victim = choose(leases)
			victim.end(syscall.SIGKILL)
			if slices.Contains(h.voters, victim) { // or the next leader would hear of some reports only
				if !poll.Holds(2*time.Minute, func() bool { return len(h.leases(id)) == workers }) {
					t.Fatalf("the new leader does not have the group: %v", h.leases(id))
				}
			}
			// The coordinator holds its proof back, because a helper's report is not recorded after the release.
			holds := filepath.Join(notes, "holds")
			h.must(os.WriteFile(holds, nil, 0o600))
			h.must(os.Remove(waits))
			runs := func(l *rppv1.Span) bool { return l.Outcome == "" }
			helped := func(l *rppv1.Span) bool { return l.Outcome == "helped" }
			if !poll.Holds(10*time.Minute, func() bool {
				leases = named(h.leases(id), "help")
				return slices.ContainsFunc(leases, helped) && !slices.ContainsFunc(leases, runs)
			}) {
				t.Fatalf("the helpers have not reported: %v", leases)
			}
			h.must(os.Remove(holds))
		})
		if len(named(r.leases, "prove")) > 0 {
			t.Errorf("%s was killed, and the proof started again: %v", victim.name, r.leases)
		}
		return r, victim
	}

	r, victim := kill(stark.StageCommit, func(leases []*rppv1.Span) *instance { return h.workerOf(named(leases, "help")[1]) })
	if len(named(r.leases, "conduct")) != 1 { // Idle workers may have joined meanwhile.
		t.Errorf("a helper was killed, and the proof started again: %v", r.leases)
	}
	h.launchWorker(victim.slot, victim.data)

	r, victim = kill(stark.StageOpen, func(leases []*rppv1.Span) *instance { return h.workerOf(named(leases, "conduct")[0]) })
	kept := slices.DeleteFunc(slices.Clone(r.leases), func(l *rppv1.Span) bool { return l.RowsKept == 0 })
	if len(named(r.leases, "conduct")) != 2 || len(kept) != workers-1 {
		t.Errorf("the coordinator was killed, and %d participants have kept their rows: %v", len(kept), r.leases)
	}
	h.launchWorker(victim.slot, victim.data)

	r, _ = kill(stark.StageQuotient, func([]*rppv1.Span) *instance {
		leader := having(h.await("a leader", func(*rppv1.StatusResponse) bool { return true }), func(m *rppv1.Member) bool { return m.RaftState == "leader" })
		return h.voters[slices.IndexFunc(h.voters, func(v *instance) bool { return slices.Contains(leader, v.name) })]
	})
	if len(named(r.leases, "conduct")) != 1 {
		t.Errorf("the leader was killed, and the proof started again: %v", r.leases)
	}

	// The first helper that finds this note changes a cell, and names its worker in another note.
	h.must(os.WriteFile(filepath.Join(notes, "lie"), nil, 0o600))
	h.prove(nil)
	liar, err := os.ReadFile(filepath.Join(notes, "liar"))
	h.must(err)
	quarantine, err := h.operator.Cluster.ListQuarantine(h.ctx, &rppv1.ListQuarantineRequest{})
	h.must(err)
	var blamed []string
	for _, e := range quarantine.Entries {
		blamed = append(blamed, e.Subject)
	}
	if len(blamed) != 1 || strconv.Itoa(h.workers[filepath.Dir(blamed[0])].cmd.Process.Pid) != string(liar) {
		t.Errorf("the quarantine has %v, but the corrupt helper's worker has the process ID %s", blamed, liar)
	}
	fmt.Printf("heavy-faults workers=%d kills=3 corrupt=1 blamed=%d\n", workers, len(blamed))
}
