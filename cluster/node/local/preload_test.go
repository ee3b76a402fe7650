package local

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/keys"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/circuit"
	"rpp-node/prover/platform/testenv"
)

// firstJobsLoadNoKey checks the effect of a preload that has returned the given coverage: every worker has every key
// in memory, and the first jobs make no device load a key.
func (w *world) firstJobsLoadNoKey(ctx context.Context, t *testing.T, coverage []*rppv1.KeyCoverage) {
	t.Helper()
	for _, k := range coverage {
		if len(k.Loads) != w.opt.Workers {
			t.Errorf("%s/%s: %d workers report the key, want %d", k.Family, k.Variant, len(k.Loads), w.opt.Workers)
		}
		for _, l := range k.Loads {
			if l.State != keys.Loaded {
				t.Errorf("%s/%s is %s on %s: %s", k.Family, k.Variant, l.State, l.Node, l.Reason)
			}
		}
	}
	// With two workers at work, a job may be hedged. The slower device loses its process and its keys if it does not stop in time.
	drain := func(undo bool) {
		if _, err := w.op.Cluster.Drain(ctx, &rppv1.DrainRequest{Node: "worker-2", Undo: undo}); err != nil {
			t.Error(err)
		}
	}
	drain(false)
	defer drain(true)
	waiting := firstJobs()
	for restarts := 0; len(waiting) > 0; restarts++ {
		if restarts > restartsMax {
			t.Fatalf("%d jobs were interrupted", restarts)
		}
		loadsBefore, hitsBefore := w.keyCounts(ctx, t)
		var jobs uint64
		for len(waiting) > 0 && w.provesInOneAttempt(ctx, t, waiting[0]) {
			waiting, jobs = waiting[1:], jobs+1
		}
		interrupted := len(waiting) > 0
		if loads, hits := w.keyCounts(ctx, t); hits < hitsBefore+jobs || !interrupted && !maps.Equal(loads, loadsBefore) {
			t.Errorf("%d jobs found their key %d times, and changed the key loads from %v to %v", jobs, hits-hitsBefore, loadsBefore, loads)
		}
		if interrupted {
			must(w.op.Keys.Preload(ctx, &rppv1.PreloadRequest{Wait: true}))(t)
			waiting[0].seed++
		}
	}
	fmt.Printf("preload keys=%d jobs=%d\n", len(coverage), len(firstJobs()))
}

// restartsMax bounds how often an overloaded machine may interrupt a job. An election or a time limit ends the device's
// process, which loses its keys, so the test preloads them again.
const restartsMax = 4

// firstJob is a sample of a variant.
type firstJob struct {
	family  circuit.Family
	variant string
	size    int
	seed    uint64
}

// firstJobs has every variant in gate-cluster, and otherwise the smallest variant of each family.
func firstJobs() (jobs []firstJob) {
	for _, f := range circuit.Families() {
		variants := slices.Clone(f.Variants)
		if !testenv.InGate() {
			slices.SortFunc(variants, func(a, b circuit.Variant) int { return a.Capacity - b.Capacity })
			variants = variants[:1]
		}
		for _, variant := range variants {
			jobs = append(jobs, firstJob{family: f, variant: variant.Name, size: min(f.DefaultSize, variant.Capacity)})
		}
	}
	return jobs
}

// provesInOneAttempt proves a job, and reports whether it had one lease from one leader.
func (w *world) provesInOneAttempt(ctx context.Context, t *testing.T, j firstJob) bool {
	t.Helper()
	const sessionEnded = `msg="session with the leader ended" node=worker-1`
	v, sessions := w.validator(ctx, t, "acme"), w.log.count(sessionEnded)
	witness := must(j.family.SampleOf(circuit.SampleOptions{Variant: j.variant, Size: j.size, Seed: j.seed, Chain: new(uint64)}))(t)
	job := must(v.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: j.family.Name, Witness: witness.Binary()}))(t).Job
	if job.Spec.Variant != j.variant {
		t.Fatalf("a sample of %s/%s has the variant %s", j.family.Name, j.variant, job.Spec.Variant)
	}
	if _, _, err := finish(ctx, v, job.Id); err != nil {
		t.Fatal(err)
	}
	spans := must(v.Jobs.Get(ctx, &rppv1.GetRequest{Id: job.Id, Timeline: true}))(t).Timeline.GetSpans()
	leases := slices.DeleteFunc(spans, func(s *rppv1.Span) bool { return s.Kind != "lease" })
	if len(leases) == 1 && w.log.count(sessionEnded) == sessions {
		return true
	}
	t.Logf("the job of %s/%s was interrupted: %v", j.family.Name, j.variant, leases)
	return false
}

// keyCounts waits for a new report from every worker. It returns the keys that each has loaded, and the sum of their hits.
func (w *world) keyCounts(ctx context.Context, t *testing.T) (loads map[string]uint64, hits uint64) {
	t.Helper()
	// The first report that arrives may be older than the last job, but a worker begins its next report only afterwards.
	asked, first := w.status(ctx, t).NowMs, map[string]int64{}
	poll.Until(ctx, t, "new reports", waitLimit, func() error {
		loads, hits = map[string]uint64{}, 0
		for _, m := range w.status(ctx, t).Members {
			switch at := m.Prover.GetAtMs(); {
			case at <= asked:
			case first[m.Name] == 0:
				first[m.Name] = at
			case at > first[m.Name]:
				loads[m.Name] = m.Prover.KeyLoads
				hits += m.Prover.KeyHits
			}
		}
		if len(loads) < w.opt.Workers {
			return fmt.Errorf("only %v have reported", loads)
		}
		return nil
	})
	return loads, hits
}
