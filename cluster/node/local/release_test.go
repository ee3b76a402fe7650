package local

import (
	"archive/tar"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/platform/testenv"
	"rpp-node/store"
	"rpp-node/store/audit"
)

// released are the data of clusters that releases have left behind, each made once by
// testdata/make-release-data.sh.
var released = map[string]struct {
	made       time.Time // certificates are judged by a clock that goes on from here
	logVersion uint32    // the version of the log that is in force in the data
}{
	"b6e17a1":  {time.Date(2026, 12, 21, 10, 5, 30, 0, time.UTC), 1},
	"37d3f8c":  {time.Date(2026, 12, 26, 9, 40, 16, 0, time.UTC), 3},
	"21cc05e":  {time.Date(2026, 12, 28, 8, 35, 57, 0, time.UTC), 5},
	"eebaf464": {time.Date(2026, 12, 30, 8, 18, 30, 0, time.UTC), 6},
	"d81e3573": {time.Date(2027, 1, 1, 19, 38, 50, 0, time.UTC), 7},
	"d261b906": {time.Date(2027, 1, 3, 1, 56, 52, 0, time.UTC), 8},
	"0cae0235": {time.Date(2027, 1, 4, 4, 8, 36, 0, time.UTC), 9},
	"204ec010": {time.Date(2027, 1, 5, 16, 26, 29, 0, time.UTC), 10},
	"890df5b1": {time.Date(2027, 1, 9, 22, 48, 27, 0, time.UTC), 11},
}

// unpack writes an archive's files below a directory.
func unpack(t *testing.T, archive, dir string) {
	t.Helper()
	f, err := os.Open(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := zstd.NewReader(f, zstd.WithDecoderMaxWindow(64<<20))
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, filepath.FromSlash(h.Name))
		if h.Typeflag == tar.TypeDir {
			err = os.MkdirAll(path, h.FileInfo().Mode())
		} else {
			var b []byte
			if b, err = io.ReadAll(r); err == nil {
				err = os.WriteFile(path, b, h.FileInfo().Mode())
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// claimSavedPorts waits until no other run of this test uses the ports of a stored cluster, and claims them.
func claimSavedPorts(t *testing.T, dir string) {
	t.Helper()
	for _, file := range must(filepath.Glob(filepath.Join(dir, "*.ports")))(t) {
		var saved config.Listen
		if err := json.Unmarshal(must(os.ReadFile(file))(t), &saved); err != nil {
			t.Fatal(err)
		}
		first := netip.MustParseAddrPort(saved.API)
		if first.Port() < lastPort {
			t.Fatalf("%s names the port %d, which ClaimPorts can give to another test", file, first.Port())
		}
		var claim net.PacketConn
		poll.Until(t.Context(), t, "no other run uses the ports of "+file, time.Hour, func() (err error) {
			claim, err = net.ListenUDP("udp", net.UDPAddrFromAddrPort(first))
			return err
		})
		t.Cleanup(func() { claim.Close() })
	}
}

// What a cluster of a release has stored opens whole: every proof is served, byte for byte,
// and verifies; what was accepted is proved; the audit logs hold; validators and operators
// are who they were; and the cluster goes on, with the log version that its leader has finalised by itself, and with the newest one.
func TestDataOfReleasesOpen(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	for name, release := range released {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			unpack(t, filepath.Join("testdata", name+".tar.zst"), dir)
			for _, node := range []string{"voter-1", "voter-2", "voter-3"} {
				checkAudit(t, filepath.Join(dir, node, "data"))
			}
			if release.logVersion >= fsm.CallsVersion {
				checkTrustRecords(t, dir)
			}
			claimSavedPorts(t, dir)
			began := time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute)
			defer cancel()
			w, err := newWorld(ctx, dir, 3, 1, func(o *Options) {
				o.Cluster, o.Now = "dev", func() time.Time { return release.made.Add(time.Since(began)) }
			})
			if err != nil {
				t.Fatal(err)
			}
			defer w.end()
			if release.logVersion >= fsm.FetchesVersion {
				w.keepsFetches(ctx, t) // The later steps fetch proofs.
				w.keepsCancellation(ctx, t, dir)
			}
			w.serves(ctx, t, dir)
			if release.logVersion >= 3 { // Earlier releases stored none of these.
				w.servesRecords(ctx, t, dir)
				w.endsDualControl(ctx, t)
			}
			if release.logVersion >= fsm.TenantsVersion {
				w.keepsTenants(ctx, t, dir)
				w.keepsGoldilocksJob(ctx, t, dir)
			}
			if release.logVersion >= fsm.CallsVersion {
				w.keepsOutcomes(ctx, t)
				w.refusesRemovedOperator(ctx, t, dir)
			}
			if release.logVersion >= fsm.SettingsVersion {
				w.hasSetting(ctx, t, "store.keep_proofs", "2160h0m0s")
				w.hasSetting(ctx, t, "limits.key_grace", "100h0m0s")
			}
			if release.logVersion >= fsm.OverridesVersion {
				w.hasSetting(ctx, t, "limits.tenant_jobs", "777")
			}
			if name == "204ec010" { // This is the last release that accepted such jobs.
				w.endsSupersededJob(ctx, t, dir)
			}
			w.goesOn(ctx, t)
			if release.logVersion >= fsm.CircuitsVersion {
				w.keepsCircuit(ctx, t, dir)
				w.keepsHistory(ctx, t, dir)
			}
			poll.Until(ctx, t, "every voter has announced what it reads", poll.DefaultLimit, func() error {
				s, err := w.op.Cluster.Status(ctx, &rppv1.StatusRequest{})
				if err == nil && s.LogVersionReadable < fsm.CommandVersion {
					err = fmt.Errorf("version %d", s.LogVersionReadable)
				}
				return err
			})
			var f *rppv1.FinaliseResponse
			poll.Until(ctx, t, "every worker has, too", poll.DefaultLimit, func() (err error) {
				f, err = w.op.Cluster.Finalise(ctx, &rppv1.FinaliseRequest{})
				return err
			})
			if f.Former != fsm.PeerVersionMin || f.LogVersion != fsm.CommandVersion {
				t.Errorf("finalised from %d to %d", f.Former, f.LogVersion)
			}
			w.goesOn(ctx, t)
			if release.logVersion >= fsm.CircuitsVersion {
				w.keepsPool(ctx, t, dir)
			} else {
				w.refusesCircuits(ctx, t)
			}
			w.refusesAggregates(ctx, t)
			for _, node := range w.Names()[:3] { // one by one, from its own disk
				if err := w.Stop(node); err != nil {
					t.Fatal(err)
				}
				if err := w.Restart(ctx, node); err != nil {
					t.Fatal(err)
				}
			}
			if w.log.count(`msg="transferred leadership before shutdown"`) == 0 {
				t.Error("all voters were stopped, and none has handed over")
			}
			w.serves(ctx, t, dir)
			if release.logVersion >= fsm.CallsVersion {
				w.keepsSharedRecords(t)
			}
			if release.logVersion >= fsm.HeavyVersion && testenv.InGate() { // This moves 73 MiB between four nodes.
				w.restoresCircuitInPieces(ctx, t, dir)
			}
		})
	}
}

func checkAudit(t *testing.T, dir string) {
	t.Helper()
	db, err := store.Open(store.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	log, err := audit.New(db, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	if err := log.Verify(1, 0, func(f audit.Fault) bool { t.Errorf("%s: %s", dir, f); return true }); err != nil {
		t.Fatal(err)
	}
}

// serves fails unless every job that was submitted is there, with the proof that its
// validator was given then.
func (w *world) serves(ctx context.Context, t *testing.T, dir string) {
	t.Helper()
	v := w.validator(ctx, t, "acme")
	for _, family := range []string{"transaction", "state", "pruning", "uptime", "consensus"} {
		want, err := os.ReadFile(filepath.Join(dir, "proofs", family+".proof"))
		if err != nil {
			t.Fatal(err)
		}
		j, err := v.Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: family + "-1"})
		if err != nil {
			t.Errorf("%s: %v", family, api.FromError(err))
			continue
		}
		_, got, err := finish(ctx, v, j.Job.Id)
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: another proof than the one that was released: %v", family, err)
			continue
		}
		verifiesStored(ctx, t, v, got)
	}
}

// verifiesStored fails unless a node accepts a stored proof. For a superseded circuit version, only an explicit
// minimum may have that result.
func verifiesStored(ctx context.Context, t *testing.T, v *caller.Caller, file []byte) {
	t.Helper()
	r := must(v.Jobs.Verify(ctx, &rppv1.VerifyRequest{ProofFile: file}))(t)
	if r.Spec.GetWeakness() != "" {
		if r.Accepted || r.Code != string(family.CodeMinVersion) {
			t.Errorf("a superseded version, by default: %v", r)
		}
		r = must(v.Jobs.Verify(ctx, &rppv1.VerifyRequest{ProofFile: file, MinVersion: 1}))(t)
	}
	if !r.Accepted {
		t.Errorf("the proof is refused: %v", r)
	}
}

// endsSupersededJob fails unless the released proof of a superseded circuit version is still served, and the waiting
// job of that version fails although no worker takes it.
func (w *world) endsSupersededJob(ctx context.Context, t *testing.T, dir string) {
	t.Helper()
	v := w.validator(ctx, t, "acme")
	idOf := func(key string) []byte {
		return must(v.Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: key}))(t).Job.Id
	}
	_, file, err := finish(ctx, v, idOf("unsound-1"))
	if err != nil || !bytes.Equal(file, userFile(t, dir, "unsound.proof")) {
		t.Fatalf("the job does not have the proof that was released: %v", err)
	}
	verifiesStored(ctx, t, v, file)
	_, err = submitAggregation(ctx, v, aggregationOf(idOf("unsound-1")))
	wantCode(t, "an aggregation of the proof", err, fault.CodeAggregateInput)

	job := must(watch(ctx, v, idOf("unsound-2")))(t)
	if job.State != rppv1.JobState_JOB_STATE_FAILED || job.Code != string(fault.CodeMinVersion) {
		t.Errorf("the waiting job: %v", job)
	}
}

// servesRecords fails unless the cluster still has the timeline of a job, the recorded load, and
// the validator's registered keys.
func (w *world) servesRecords(ctx context.Context, t *testing.T, dir string) {
	t.Helper()
	v := w.validator(ctx, t, "acme")
	poll.Until(ctx, t, "the stored timeline is served", poll.DefaultLimit, func() error {
		j, err := v.Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: "state-1", Timeline: true})
		if err == nil && !slices.ContainsFunc(j.Timeline.GetSpans(), func(s *rppv1.Span) bool { return s.Kind == "lease" }) {
			err = fmt.Errorf("no lease in %v", j.Timeline)
		}
		return err
	})

	want, err := load.Decode(userFile(t, dir, "load.jsonl"))
	if err != nil || len(want.Jobs) == 0 {
		t.Fatalf("the load that the release exported has no jobs: %v", err)
	}
	poll.Until(ctx, t, "the stored load is served", poll.DefaultLimit, func() error {
		stream, err := w.op.Capacity.ReadLoad(ctx, &rppv1.ReadLoadRequest{})
		if err != nil {
			return err
		}
		defer stream.Close()
		var got load.Recording
		for m, err := range api.Messages(stream) {
			if err != nil {
				return err
			}
			if err := got.Append(m.Lines); err != nil {
				return err
			}
		}
		for _, job := range want.Jobs {
			if !slices.ContainsFunc(got.Jobs, func(j load.Job) bool { return j.AtMS == job.AtMS && j.Key == job.Key }) {
				return fmt.Errorf("the job %s is missing", job.Key)
			}
		}
		return nil
	})

	keys, err := v.Keys.ListValidators(ctx, &rppv1.ListValidatorsRequest{Own: true})
	if err != nil {
		t.Fatal(api.FromError(err))
	}
	if list := keys.Validators; len(list) != 1 || list[0].Epoch != 5 {
		t.Errorf("registered keys: %v, want those of epoch 5", list)
	}
}

// userFile returns a file that the release wrote for its user.
func userFile(t *testing.T, dir, name string) []byte {
	t.Helper()
	return must(os.ReadFile(filepath.Join(dir, "files", name)))(t)
}

// keepsCircuit fails unless the circuit is still registered, its job has the same proof, and a new job is proved.
func (w *world) keepsCircuit(ctx context.Context, t *testing.T, dir string) {
	t.Helper()
	v := w.validator(ctx, t, "acme")
	g := golden{definition: userFile(t, dir, "mine.circuit")}
	g.Circuit = must(caller.NewCircuit(g.definition))(t)
	g.Statement, g.Traces = userFile(t, dir, "mine.statement"), userFile(t, dir, "mine.traces")
	if list := circuitsOf(ctx, t, v); len(list) != 1 || !bytes.Equal(list[0].Fingerprint, g.fingerprint()) {
		t.Errorf("registered circuits: %v, want only %x", list, g.fingerprint())
	}
	job := must(v.Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: "mine-1"}))(t).Job
	if _, got, err := finishCircuit(ctx, v, g.Circuit, job.Id); err != nil || !bytes.Equal(got, userFile(t, dir, "mine.proof")) {
		t.Errorf("the circuit's job does not have the proof that was released: %v", err)
	}
	if _, _, err := circuitProof(ctx, v, g.job(t, 1)); err != nil {
		t.Errorf("a new job of the circuit: %v", err)
	}
}

// keepsTenants fails unless the tenants have their limits, their suspension and their usage, and the waiting job has
// its deadline, its priority and its limit on workers.
func (w *world) keepsTenants(ctx context.Context, t *testing.T, dir string) {
	t.Helper()
	list := must(w.op.Tenants.List(ctx, &rppv1.ListTenantsRequest{}))(t)
	tenants := map[string]*rppv1.Tenant{}
	for _, tenant := range list.Tenants {
		tenants[tenant.Name] = tenant
	}
	if !proto.Equal(tenants["gold"].GetLimits(), &rppv1.TenantLimits{Weight: 3, Jobs: 40, Devices: 2, StoredBytes: 20 << 30}) ||
		tenants["acme"].GetLimits().GetDevices() != 8 || !tenants["late"].GetSuspended() || tenants["late"].SuspendedReason != "unpaid" {
		t.Errorf("the tenants have other settings: %v", list.Tenants)
	}

	var want rppv1.UsageResponse
	if err := protojson.Unmarshal(userFile(t, dir, "usage.json"), &want); err != nil || len(want.Usage) != 1 || want.Usage[0].DeviceMs == 0 {
		t.Fatalf("the usage that the release reported has no device time: %v", err)
	}
	got := must(w.op.Tenants.Usage(ctx, &rppv1.UsageRequest{Tenant: "gold", Period: "total"}))(t)
	if len(got.Usage) != 1 || !proto.Equal(got.Usage[0], want.Usage[0]) {
		t.Errorf("usage: %v, want %v", got.Usage, want.Usage)
	}

	job := must(w.validator(ctx, t, "acme").Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: "pruning-2"}))(t).Job
	if job.Priority != 10 || job.MaxWorkers != 1 || time.UnixMilli(job.DeadlineMs).Sub(w.opt.Now()).Round(time.Hour) != 2*time.Hour {
		t.Errorf("the waiting job has other settings: %v", job)
	}
}

// hasSetting fails unless a setting that only the replicated state has still applies.
func (w *world) hasSetting(ctx context.Context, t *testing.T, key, want string) {
	t.Helper()
	poll.Until(ctx, t, key+" is "+want, poll.DefaultLimit, func() error {
		status, err := w.op.Cluster.Status(ctx, &rppv1.StatusRequest{})
		if err == nil && !slices.ContainsFunc(status.Settings, func(s *rppv1.Setting) bool { return s.Key == key && s.Value == want }) {
			err = fmt.Errorf("the settings are %v", status.Settings)
		}
		return err
	})
}

// keepsGoldilocksJob fails unless the job over Goldilocks has the same proof, and that proof verifies.
func (w *world) keepsGoldilocksJob(ctx context.Context, t *testing.T, dir string) {
	t.Helper()
	v, circuit := w.validator(ctx, t, "gold"), must(caller.NewCircuit(userFile(t, dir, "gold.circuit")))(t)
	job := must(v.Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: "gold-1"}))(t).Job
	_, got, err := finishCircuit(ctx, v, circuit, job.Id)
	if err != nil || job.Spec.Field != "goldilocks" || !bytes.Equal(got, userFile(t, dir, "gold.proof")) {
		t.Errorf("the job over %s does not have the proof that was released: %v", job.Spec.Field, err)
	}
}

// keepsHistory fails unless the history has the same head, and the head verifies. With GATE set, as in `make compat`,
// it also appends a proof, which costs a lift and a join.
func (w *world) keepsHistory(ctx context.Context, t *testing.T, dir string) {
	t.Helper()
	a := &aggregateWorld{world: w, acme: w.validator(ctx, t, "acme")}
	wantHead := func(file []byte, leaves int) {
		t.Helper()
		h, stated := a.history(ctx, t, "main"), must(aggregate.SetOf(0).Verify(file))(t)
		if !bytes.Equal(a.fetch(ctx, t, h.Head.GetId()), file) || int(h.Leaves) != leaves || int(stated.Count) != leaves {
			t.Errorf("the history %v does not have the expected head of %d proofs", h, leaves)
		}
	}
	wantHead(userFile(t, dir, "main.aggregate"), 1)
	if testenv.InGate() {
		job := must(a.acme.Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: "state-1"}))(t).Job
		_, file := a.result(ctx, t, appendTo("main", job.Id))
		wantHead(file, 2)
	}
}

// keepsPool fails unless the pool has its name and its limit, and a worker can join it with the release's token.
func (w *world) keepsPool(ctx context.Context, t *testing.T, dir string) {
	t.Helper()
	token := must(identity.ParseToken(string(bytes.TrimSpace(userFile(t, dir, "pool.token")))))(t)
	worker := joining(t, token, "spot-1")
	worker.Now = w.opt.Now
	if err := joinFault(ctx, worker); err != nil {
		t.Fatalf("joining the pool: %v", err)
	}
	tokens := must(w.op.Cluster.ListTokens(ctx, &rppv1.ListTokensRequest{}))(t).Tokens
	if !slices.ContainsFunc(tokens, func(k *rppv1.Token) bool { return k.Pool == "spot" && k.Limit == 1 && k.Workers == 1 }) {
		t.Errorf("tokens: %v, want the full pool spot", tokens)
	}
	w.remove(ctx, t, worker.Name)
}

// endsDualControl turns dual control off. That needs the request that the release left in its
// snapshot, and the approval that it left in its log.
func (w *world) endsDualControl(ctx context.Context, t *testing.T) {
	t.Helper()
	c, err := w.op.Control.GetControl(ctx, &rppv1.GetControlRequest{})
	if err != nil {
		t.Fatal(api.FromError(err))
	}
	if len(c.Approvers) != 2 {
		t.Errorf("approvers: %q, want two", c.Approvers)
	}
	if _, err := w.op.Control.SetApprovers(ctx, &rppv1.SetApproversRequest{}); err != nil {
		t.Fatalf("the stored approval does not count: %v", api.FromError(err))
	}
}

// goesOn fails unless what was accepted is proved, and something new as well.
func (w *world) goesOn(ctx context.Context, t *testing.T) {
	t.Helper()
	if _, err := w.op.Cluster.Drain(ctx, &rppv1.DrainRequest{Node: "worker-1", Undo: true}); err != nil {
		t.Fatal(api.FromError(err))
	}
	v := w.validator(ctx, t, "acme")
	j, err := v.Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: "pruning-2"})
	if err != nil {
		t.Fatal(api.FromError(err))
	}
	if _, _, err := finish(ctx, v, j.Job.Id); err != nil {
		t.Error(err)
	}
	if _, _, err := proofOf(ctx, v, w.witness(t)); err != nil {
		t.Error(err)
	}
}
