package local

import (
	"context"
	"crypto/rand"
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/bootstrap"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/monitoring"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/transport"
	"rpp-node/cluster/worker"
	"rpp-node/prover/circuit"
	"rpp-node/prover/testenv"
	"rpp-node/store"
)

// pace has alerts that wait for minutes come within seconds.
const pace = monitoring.Pace(30)

// watched is a cluster that a real Prometheus scrapes.
type watched struct {
	*world
	ctx        context.Context
	t          *testing.T
	ahead      atomic.Int64 // how far the cluster's clock is ahead of the machine's clock
	root       *identity.CA
	prometheus *prometheus
	caller     *caller.Caller
	full       bool // the worker's disk has little head-room
}

// TestMonitoringGate has a real Prometheus scrape a real cluster, with the configuration of
// deploy/prometheus. Every panel of every dashboard has data; then what alerts are for
// happens, and every alert fires and clears.
func TestMonitoringGate(t *testing.T) {
	testenv.Gate(t, "gate-monitoring")
	findPrometheus(t)
	w := newWatched(t)
	panels := w.panels()
	w.proverFails()
	w.familyIsFrozen()
	w.deviceIsQuarantined()
	w.workerIsGone()
	w.votersAreGone()
	w.prometheus.cleared(w.ctx, t)
	alerts := monitoring.Alerts(pace)
	for _, a := range alerts {
		if !w.prometheus.fired[a.Name] {
			t.Errorf("%s has not fired", a.Name)
		}
	}
	fmt.Printf("monitoring panels=%d empty=0 alerts=%d fired=%d cleared=%[3]d\n", panels, len(alerts), len(w.prometheus.fired))
}

// newWatched makes a cluster whose issuers have a month left, and whose nodes' certificates
// have three hours: it was founded long ago, and its clock is behind that of Prometheus.
func newWatched(t *testing.T) *watched {
	w := &watched{t: t, full: true}
	var cancel context.CancelFunc
	w.ctx, cancel = context.WithTimeout(t.Context(), 8*time.Minute)
	t.Cleanup(cancel)
	dir := t.TempDir()
	begin := func(voters, workers int) {
		var err error
		if w.world, err = newWorld(w.ctx, dir, voters, workers, w.adapt); err != nil {
			t.Fatal(err)
		}
	}
	const behind = 21 * time.Hour
	w.ahead.Store(-int64((2*365 - 30) * 24 * time.Hour))
	begin(1, 0)
	sealed, err := identity.ParseSealedRoot(w.sealed)
	if err != nil {
		t.Fatal(err)
	}
	if w.root, err = sealed.Open(passphrase, w.now, rand.Reader); err != nil {
		t.Fatal(err)
	}
	w.ahead.Store(-int64(behind))
	poll.Until(w.ctx, t, "the operator is let in again", time.Minute, func() error {
		_, err := caller.Readmit(w.ctx, filepath.Join(dir, "voter-1"), caller.Options{
			Addresses: w.Addresses(), Disk: identity.OS, Now: w.now, Rand: rand.Reader, Dial: transport.TCP,
		})
		return err
	})
	w.end()

	begin(3, 1)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(lastLines(w.log.String(), 60))
		}
		w.end()
	})
	must(bootstrap.Join(w.ctx, bootstrap.Joining{
		Token: must(w.token(w.ctx, identity.Auditor, ""))(t), Data: filepath.Join(dir, "prometheus"),
		Version: "test", Disk: identity.OS, Now: w.now, Rand: rand.Reader, Dial: transport.TCP,
	}))(t)
	w.caller = w.world.validator(w.ctx, t, "acme")
	if _, err := w.op.Keys.Preload(w.ctx, connect.NewRequest(&rppv1.PreloadRequest{Families: []string{"consensus"}})); err != nil {
		t.Fatal(err)
	}
	var targets []string
	for _, name := range w.names {
		targets = append(targets, w.Node(name).APIAddress())
	}
	w.prometheus = startPrometheus(w.ctx, t, filepath.Join(dir, "prometheus"), targets)
	w.prometheus.other.SetFiles(0, 1) // A test of cluster/node shows that a real loss sets this gauge.
	w.prometheus.fires(w.ctx, t, "RppTamperedProofAccepted", "RppVerifiersDisagree", "RppGPUFailing", "RppFilesLost")
	w.prometheus.other.SetFiles(0, 0)
	w.prometheus.other.SetGPUAside("0", false)
	return w
}

// adapt gives the cluster its clock, and the worker a disk that is nearly full.
func (w *watched) adapt(o *Options) {
	o.Now = w.now
	usual := o.Adapt
	o.Adapt = func(name string, c *config.Config) {
		usual(name, c)
		c.Store.MinFree, c.Store.MinFreeShare = 1<<20, 0.0001
		if name == "worker-1" && w.full {
			free, err := freeSpace(o.Dir)
			if err != nil {
				w.t.Fatal(err)
			}
			c.Store.MinFree = config.Bytes(free / 5 * 4)
		}
	}
}

// freeSpace is what the disk below a folder has.
func freeSpace(dir string) (uint64, error) {
	db, err := store.Open(store.Options{Dir: filepath.Join(dir, "measured")})
	if err != nil {
		return 0, err
	}
	defer db.Close()
	s, err := db.Space()
	return s.FreeBytes, err
}

// submit submits a consensus proof that nobody has asked for.
func (w *watched) submit() []byte {
	w.t.Helper()
	resp, err := w.trySubmit()
	if err != nil {
		w.t.Fatal(err)
	}
	return resp.Msg.Job.Id
}

func (w *watched) trySubmit() (*connect.Response[rppv1.SubmitResponse], error) {
	w.t.Helper()
	f, err := circuit.ByName("consensus")
	if err != nil {
		w.t.Fatal(err)
	}
	sample, err := f.Sample(f.DefaultSize, w.nonce.Add(1))
	if err != nil {
		w.t.Fatal(err)
	}
	return w.caller.Jobs.Submit(w.ctx, connect.NewRequest(&rppv1.SubmitRequest{Family: f.Name, Witness: sample.Binary()}))
}

func (w *watched) finish(job []byte) {
	w.t.Helper()
	if _, _, err := finish(w.ctx, w.caller, job); err != nil {
		w.t.Fatal(err)
	}
}

// panels has proofs made until every panel has data, and returns how many panels there are.
func (w *watched) panels() int {
	w.t.Helper()
	queries, panels := readBoards(w.t)
	until := time.Now().Add(time.Minute)
	for {
		w.finish(w.submit())
		queries = slices.DeleteFunc(queries, func(q panelQuery) bool { return w.prometheus.hasData(w.ctx, w.t, q.expr) })
		if len(queries) == 0 {
			return panels
		}
		if time.Now().After(until) {
			for _, q := range queries {
				w.t.Errorf("%s has no data: %s", q.panel, q.expr)
			}
			w.t.FailNow()
		}
	}
}

// proverFails has a device crash, and the next attempt take longer than a proof may.
func (w *watched) proverFails() {
	w.t.Helper()
	next, crashed := make(chan struct{}), false
	w.rules.set(func(string, *worker.Task, *worker.Result) error {
		if !crashed { // one device calls, one task at a time
			crashed = true
			return crash()
		}
		time.Sleep(6 * time.Second) // that is how long it takes
		<-next
		return nil
	})
	job := w.submit()
	w.prometheus.fires(w.ctx, w.t, "RppProverFailing", "RppDiskFilling", "RppCertificateEnding")
	close(next)
	w.finish(job)
	w.rules.set(nil)
	w.prometheus.fires(w.ctx, w.t, "RppProvingSlow")
}

// familyIsFrozen has an incident freeze a family, whose next job is refused.
func (w *watched) familyIsFrozen() {
	w.t.Helper()
	w.asOperator("freezing the family", func(ctx context.Context, o *caller.Caller) error {
		_, err := o.Incidents.Contain(ctx, connect.NewRequest(&rppv1.ContainRequest{Id: "drill", Family: "consensus", SinceMs: w.now().UnixMilli(), Reason: "a drill"}))
		return err
	})
	if _, err := w.trySubmit(); err == nil {
		w.t.Fatal("a job of a frozen family was accepted")
	}
	w.prometheus.fires(w.ctx, w.t, "RppFamilyFrozen", "RppSubmissionsRefused")
	w.asOperator("lifting the incident", func(ctx context.Context, o *caller.Caller) error {
		_, err := o.Incidents.Lift(ctx, connect.NewRequest(&rppv1.LiftRequest{Id: "drill"}))
		return err
	})
}

// deviceIsQuarantined has an operator quarantine the only device for a while.
func (w *watched) deviceIsQuarantined() {
	w.t.Helper()
	w.asOperator("quarantining the device", func(ctx context.Context, o *caller.Caller) error {
		_, err := o.Incidents.Quarantine(ctx, connect.NewRequest(&rppv1.QuarantineRequest{Kind: "device", Subject: "worker-1/0", Reason: "a drill"}))
		return err
	})
	w.prometheus.fires(w.ctx, w.t, "RppDeviceQuarantined")
	w.asOperator("lifting the quarantine", func(ctx context.Context, o *caller.Caller) error {
		_, err := o.Cluster.LiftQuarantine(ctx, connect.NewRequest(&rppv1.LiftQuarantineRequest{Kind: "device", Subject: "worker-1/0"}))
		return err
	})
}

// workerIsGone ends the only worker while it proves, and the job waits for 21 hours. The
// worker comes back with more disk, and all nodes renew their certificates.
func (w *watched) workerIsGone() {
	w.t.Helper()
	w.rules.set(func(string, *worker.Task, *worker.Result) error {
		for w.Node("worker-1") != nil {
			time.Sleep(time.Millisecond)
		}
		return crash()
	})
	job := w.submit()
	w.Kill("worker-1")
	w.rules.set(nil)
	w.ahead.Store(0)
	w.prometheus.fires(w.ctx, w.t, "RppJobsWait", "RppNodeUnreachable")
	w.prometheus.fires(w.ctx, w.t, "RppClusterUnhealthy", "RppClusterDegraded", "RppTooFewWorkers")
	w.full = false
	w.restart("worker-1")
	w.finish(job)
}

// votersAreGone has the root sign the leader's issuer anew. The two others go down, one after
// the other, and follow it when they are back.
func (w *watched) votersAreGone() {
	w.t.Helper()
	w.asOperator("signing the issuer", func(ctx context.Context, o *caller.Caller) error {
		_, err := caller.SignIssuer(ctx, o, w.root)
		return err
	})
	leader := w.leaderName(w.ctx, w.t)
	others := slices.DeleteFunc(slices.Clone(w.names[:w.opt.Voters]), func(name string) bool { return name == leader })
	w.Kill(others[0])
	w.prometheus.fires(w.ctx, w.t, "RppQuorumAtRisk", "RppKeysMissing") // A worker that is gone does not count for keys; a voter does.
	w.Kill(others[1])
	w.prometheus.fires(w.ctx, w.t, "RppNoLeader")
	w.prometheus.fires(w.ctx, w.t, "RppNodeUnhealthy")
	w.restart(others...)
	if err := w.AwaitAll(w.ctx); err != nil {
		w.t.Fatal(err)
	}
}

func (w *watched) now() time.Time { return time.Now().Add(time.Duration(w.ahead.Load())) }

func (w *watched) restart(names ...string) {
	w.t.Helper()
	for _, name := range names {
		if err := w.Restart(w.ctx, name); err != nil {
			w.t.Fatal(err)
		}
	}
}

// asOperator makes a call that must succeed within the time of a few elections.
func (w *watched) asOperator(what string, call func(context.Context, *caller.Caller) error) {
	w.t.Helper()
	poll.Until(w.ctx, w.t, what, 40*time.Second, func() error { return call(w.ctx, w.op) })
}
