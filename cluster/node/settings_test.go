package node

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/monitor/health"
	"rpp-node/prover/platform/testenv"
)

// files stands for the configuration files of a test's voters, by name.
type files struct{ sync.Map }

func (f *files) read(c *config.Config) {
	if edit, ok := f.Load(c.Node.Name); ok {
		edit.(func(*config.Config))(c)
	}
}

// edit changes the files of some voters, and restarts those voters one by one.
func (f *files) edit(w *world, edit func(*config.Config), voters ...string) {
	for _, name := range voters {
		f.Store(name, edit)
		w.stop(name)
		w.open(name)
		w.leader()
		time.Sleep(5 * time.Second)
	}
}

func keepProofs(d time.Duration) func(*config.Config) {
	return func(c *config.Config) { c.Store.KeepProofs = config.Duration(d) }
}

// finding returns the cluster's first finding of a cause, or nil.
func (w *world) finding(cause health.Cause) *rppv1.HealthFinding {
	for _, f := range w.status().Findings {
		if f.Cause == string(cause) {
			return f
		}
	}
	return nil
}

func (w *world) wantFinding(cause health.Cause, level health.Level, words ...string) {
	w.t.Helper()
	f := w.finding(cause)
	text := f.GetReason() + " " + f.GetRemedy()
	if f.GetLevel() != level.String() || slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) }) {
		w.t.Errorf("want a finding %s of the level %s with %q, but the findings are %v", cause, level, words, w.status().Findings)
	}
}

// keptProof releases a proof, and returns a function that reports whether the cluster still has its job.
func (w *world) keptProof(ctx context.Context) (kept func() bool) {
	tenant := w.validator("acme")
	job, _ := w.release(ctx, tenant, w.witness())
	time.Sleep(2 * time.Minute)
	return func() bool {
		time.Sleep(3 * expirePause)
		_, err := tenant.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: job.Id})
		if !fault.Is(err, fault.CodeNoJob) {
			check(w.t, err)
		}
		return err == nil
	}
}

func TestEditedFilesChangeNoSetting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var f files
		ctx, w := start(t, 3, 1, f.read)
		kept := w.keptProof(ctx)
		f.edit(w, keepProofs(90*24*time.Hour), "voter-2")
		w.wantFinding(health.SettingsDiffer, health.Healthy, "is 720h0m0s", "voter-2 has 2160h0m0s", "settings set store.keep_proofs 2160h0m0s")
		f.edit(w, keepProofs(time.Minute), "voter-1", "voter-2", "voter-3")
		w.lead(ctx, "voter-2")
		if !kept() {
			t.Fatal("an edit has deleted a proof")
		}
		w.wantSetting(settings.KeepProofs, "720h0m0s", settings.FromDefault)
		w.wantFinding(health.SettingsDiffer, health.Healthy, "settings set store.keep_proofs 1m0s")

		check(t, w.trySetting(&rppv1.SetSettingRequest{Key: settings.KeepProofs, Value: "1m0s", Confirm: true}))
		if kept() || w.finding(health.SettingsDiffer) != nil {
			t.Errorf("the command of the note does not apply: %v", w.status().Settings[0])
		}
		for _, name := range w.names[:3] {
			if count := w.audited(w.node(name), "settings.change"); count != 1 {
				t.Errorf("%s has audited %d changes, want 1", name, count)
			}
		}
	})
}

func TestRemovalOfAVoterShortensNothing(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		var f files
		ctx, w := start(t, 3, 1, f.read)
		f.edit(w, keepProofs(time.Minute), "voter-1", "voter-2")
		kept := w.keptProof(ctx)
		w.lead(ctx, "voter-1")
		_, err := w.op.Cluster.Remove(ctx, &rppv1.RemoveRequest{Node: "voter-3"})
		check(t, err)
		w.kill("voter-3")
		f.edit(w, keepProofs(time.Minute), "voter-1", "voter-2") // a restart with unchanged files
		if !kept() {
			t.Fatal("the removal of the voter with the longest retention has deleted a proof")
		}
		w.wantFinding(health.SettingsDiffer, health.Healthy, "cluster settings set store.keep_proofs 1m0s")
	})
}

// The new leader is alone with its own values, because the voter with the cluster's values is down.
func TestElectionKeepsEverySetting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var f files
		for _, name := range []string{"voter-2", "voter-3"} {
			f.Store(name, func(c *config.Config) {
				c.Limits = config.Limits{
					QueueJobs: 1, TenantJobs: 1, QueueWait: config.Duration(time.Second), Bodies: c.Limits.Bodies, SplitMax: 1, SplitMbit: 1,
					PoolTimeout: config.Duration(10 * time.Second),
				}
				c.Devices.TimeLimit, c.Devices.CircuitTimeLimit = config.Duration(time.Second), config.Duration(time.Second)
				c.Advanced.Lease, c.Advanced.Heartbeat = config.Duration(6*time.Second), config.Duration(2*time.Second)
			})
		}
		ctx, w := start(t, 3, 0, f.read)
		w.validator("acme").Close()
		before := w.status().Settings
		for _, name := range w.names {
			w.kill(name)
		}
		w.open("voter-2")
		w.open("voter-3")
		w.leader()
		time.Sleep(time.Minute)
		for i, s := range w.status().Settings {
			if s.Value != before[i].Value {
				t.Errorf("%s has changed from %s to %s", s.Key, before[i].Value, s.Value)
			}
		}
		for _, key := range []string{"a", "b"} {
			if _, err := submit(ctx, w.callAt(w.data("acme"), w.leader().APIAddress()), w.witness(), key); err != nil {
				t.Errorf("the leader refuses a job by its own limits: %v", err)
			}
		}
		rotated, err := w.op.Keys.Rotate(ctx, &rppv1.RotateRequest{Family: "pruning"})
		check(t, err)
		if grace := rotated.GraceUntilMs - rotated.RotatedMs; grace < (59 * time.Minute).Milliseconds() {
			t.Errorf("the former keys have a grace of %d ms", grace)
		}
	})
}

func TestRunningLeaderAppliesACommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1, func(c *config.Config) { c.Limits.TenantJobs = 1 })
		defer w.held()()
		w.validator("acme").Close()
		tenant := w.callAt(w.data("acme"), w.node("voter-1").APIAddress())
		_, err := submit(ctx, tenant, w.witness(), "first")
		check(t, err)
		second := w.witness()
		if _, err := submit(ctx, tenant, second, "second"); err == nil {
			t.Fatal("the limit of one job does not apply")
		}
		term := w.status().Term
		w.mustSet("limits.tenant_jobs", "2")
		w.mustSet("advanced.heartbeat", "200ms")
		time.Sleep(5 * time.Second)
		if _, err := submit(ctx, tenant, second, "second"); err != nil || w.status().Term != term {
			t.Errorf("the higher limit needs an election: %v", err)
		}
		if !w.leader().Connected(ctx, "worker-1") || w.log.count(`msg="worker joined"`) != 2 {
			t.Error("the worker has not opened one new session, which tells it the new heartbeat")
		}
	})
}
