package local

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sort"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/registered"
)

// TestTenantsGate checks that a tenant's own circuits take bounded space, and do not stop the jobs of other tenants.
func TestTenantsGate(t *testing.T) {
	testenv.Gate(t, "gate-tenants")
	var space, work string
	t.Run("circuits that are used once", func(t *testing.T) { space = usedOnce(t) })
	t.Run("the costliest circuits", func(t *testing.T) { work = costliest(t) })
	fmt.Printf("tenants %s %s\n", space, work)
}

// growthMax bounds how much the heap of the nodes may grow during the second half of the circuits.
const growthMax = 32 << 20

// usedOnce proves one job for each of many circuits. The tenant never fetches the proof of its first job until the end.
func usedOnce(t *testing.T) (figures string) {
	count := 10_000
	if testenv.Scale(t) > 1 {
		count = fsm.MaxTenantCircuits + 64
	}
	var ahead atomic.Int64
	_, w := start(t, 1, 1, func(o *Options) {
		o.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
		o.Log = func(string) *slog.Logger { return slog.New(slog.DiscardHandler) } // the journal would fill the heap
	})
	ctx := t.Context()
	w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
	acme := w.validator(ctx, t, "acme")
	first := zeros{name: "first"}.request(t)
	unfetched := must(acme.SubmitCircuit(ctx, first))(t).Job.Id

	prove := func(from, to int) (heap int64) {
		clients, ctx := errgroup.WithContext(ctx)
		clients.SetLimit(6)
		for i := from; i < to && ctx.Err() == nil; i++ {
			r := zeros{name: fmt.Sprint("circuit ", i)}.request(t)
			clients.Go(func() error {
				// An operator registers, because a tenant would have to wait for its rate of ten circuits a second.
				if _, err := w.op.RegisterCircuit(ctx, r.Circuit, "acme", ""); err != nil {
					return err
				}
				return proveDespiteKills(ctx, acme, r)
			})
		}
		if err := clients.Wait(); err != nil {
			t.Fatal(err)
		}
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	half := prove(0, count/2)
	growth := prove(count/2, count) - half
	if _, _, err := finishCircuit(ctx, acme, first.Circuit, unfetched); err != nil {
		t.Errorf("the proof that was not fetched: %v", err)
	}
	circuits := circuitsOf(ctx, t, acme)
	jobs := must(acme.Jobs.List(ctx, &rppv1.ListRequest{Limit: 1000}))(t).Jobs
	state := w.backup(ctx, t).Size
	if len(circuits) != fsm.MaxTenantCircuits || len(jobs) != len(circuits) || state > 512<<10 || growth > growthMax {
		t.Errorf("%d circuits and %d jobs in a state of %d bytes; the heap has grown by %d MiB", len(circuits), len(jobs), state, growth>>20)
	}

	var needed uint64
	for _, c := range circuits {
		needed += c.BodyBytes
	}
	for _, j := range jobs {
		needed += j.ProofBytes
	}
	jumped := time.Now()
	poll.Until(ctx, t, "the voter stores only the registered circuits and their proofs", 2*time.Minute, func() error {
		// The clock keeps running fast, because the first jump does not count for the newest files.
		ahead.Store(int64(3*time.Hour + 300*time.Since(jumped)))
		var page health.NodeStatus
		err := json.Unmarshal([]byte(get(t, "http://"+w.Node("voter-1").HTTPAddress()+"/status/node")), &page)
		if err == nil && page.Node.Disk.Artifacts != needed {
			err = fmt.Errorf("it stores %d bytes, want %d", page.Node.Disk.Artifacts, needed)
		}
		return err
	})
	return fmt.Sprintf("used_once=%d registered=%d retained_jobs=%d state_kib=%d stored_kib=%d heap_growth_mib=%d",
		count, len(circuits), len(jobs), state>>10, needed>>10, growth>>20)
}

// gateCells is the most work of a job in the gate, which takes one core a few minutes.
const gateCells = 1 << 31

// costliestCircuits returns the circuits at the limits. A small gate takes 1/256 of each limit.
func costliestCircuits(t *testing.T) []zeros {
	shift := 0
	if testenv.Scale(t) > 1 {
		shift = 8
	}
	// largest returns the largest number up to most for which the cluster accepts the circuit, within gateCells.
	largest := func(most int, circuit func(int) zeros) int {
		return sort.Search(most, func(n int) bool {
			z := circuit(n + 1)
			_, job, err := registered.PrepareAttached(z.system(t), "loud", z.statement(0), [32]byte{})
			return errors.Is(err, registered.ErrLimit) || job.Cost.Cells > gateCells
		})
	}
	nodes := registered.MaxNodes >> shift
	wide := func(width int) zeros {
		return zeros{name: "verify", logRows: 10, width: width, nodes: nodes, queries: registered.MaxQueries}
	}
	tall := func(logRows int) zeros { return zeros{name: "prove", logRows: logRows, nodes: nodes, scattered: true} }
	grinding := func(logRows int) zeros {
		return zeros{name: "grind", logRows: logRows, grinding: registered.MaxPoWBits - shift - shift/4}
	}
	return []zeros{
		// The most nodes and the most constraints together would leave no bytes for the rest of the definition.
		{name: "decode", nodes: nodes, constraints: (registered.MaxConstraints - 64) >> shift},
		wide(largest(registered.MaxColumns, wide) >> shift),
		grinding(min(largest(20, grinding), 20-shift)),
		tall(min(largest(22, tall), 22-shift)),
	}
}

// costliest has one tenant register and submit each of the costliest circuits again and again. Meanwhile, one tenant proves
// a built-in family, and another tenant proves its own circuit.
func costliest(t *testing.T) (figures string) {
	const quietJobs = 2 // of each of the two tenants
	// With the short leases of the other tests, one stall of the machine would restart a long proof.
	_, w := start(t, 3, 2, func(o *Options) {
		adapt, defaults := o.Adapt, config.Default().Advanced
		o.Adapt = func(name string, c *config.Config) {
			adapt(name, c)
			c.Advanced.Lease, c.Advanced.Heartbeat = defaults.Lease, defaults.Heartbeat
		}
	})
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	if deadline, ok := t.Deadline(); ok { // The work is fixed, so only the timeout of the test bounds its time.
		defer time.AfterFunc(time.Until(deadline)*9/10, stop).Stop()
	}
	began := time.Now()
	w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
	loud, family, own := w.validator(ctx, t, "loud"), w.validator(ctx, t, "family"), w.validator(ctx, t, "own")
	small, costly := zeros{name: "small"}, costliestCircuits(t)
	var accepted, kindsReleased, loudJobs atomic.Int32
	flood, ctx := errgroup.WithContext(ctx)
	for _, z := range costly {
		r := z.request(t)
		r.Name = z.name
		_, job, err := registered.PrepareAttached(z.system(t), "loud", z.statement(0), [32]byte{})
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("%+v has %.0f%% of the most work", z, 100*float64(job.Cost.Cells)/gateCells)
		flood.Go(func() error {
			for round := 0; ; {
				r.Statement = z.statement(round)
				_, err := loud.RegisterCircuit(ctx, r.Circuit, "", r.Name)
				var resp *rppv1.SubmitResponse
				if err == nil {
					resp, err = loud.SubmitCircuit(ctx, r)
				}
				if ctx.Err() == nil && err != nil && (fault.Is(err, fault.CodeOverload) || fault.Of(err).Kind == fault.Unavailable) {
					continue
				}
				if err == nil {
					if round == 0 {
						accepted.Add(1)
					}
					_, _, err = finishCircuit(ctx, loud, r.Circuit, resp.Job.Id)
				}
				if err != nil {
					return fmt.Errorf("the circuit that is costliest to %s: %w", r.Name, err)
				}
				if round++; round == 1 {
					kindsReleased.Add(1)
					t.Logf("the first job of %q was released after %s", r.Name, time.Since(began).Round(time.Second))
				}
				loudJobs.Add(1)
			}
		})
	}
	defer func() { stop(); flood.Wait() }()

	var longest time.Duration
	timed := func(prove func() error) {
		began := time.Now()
		if err := prove(); err != nil {
			t.Fatalf("another tenant's job: %v (%v)", err, context.Cause(ctx))
		}
		longest = max(longest, time.Since(began))
	}
	rounds := 0 // that began after every costly circuit had a job
	for i := 0; rounds < quietJobs || int(kindsReleased.Load()) < len(costly); i++ {
		if int(accepted.Load()) == len(costly) {
			rounds++
		}
		timed(func() error { _, _, err := proofOf(ctx, family, w.witness(t)); return err })
		timed(func() error {
			r := small.request(t)
			r.Statement = small.statement(i)
			return proveDespiteKills(ctx, own, r)
		})
	}
	if q := must(w.op.Cluster.ListQuarantine(ctx, &rppv1.ListQuarantineRequest{}))(t).Entries; len(q) != 0 {
		t.Errorf("quarantined: %v", q)
	}
	return fmt.Sprintf("costly_jobs=%d other_jobs=%d other_longest_s=%.1f", loudJobs.Load(), 2*rounds, longest.Seconds())
}
