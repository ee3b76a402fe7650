package node

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/worker"
)

func (w *world) trySetting(req *rppv1.SetSettingRequest) error {
	_, err := w.op.Cluster.SetSetting(w.t.Context(), req)
	return err
}

func (w *world) mustSet(key, value string) {
	w.t.Helper()
	check(w.t, w.trySetting(&rppv1.SetSettingRequest{Key: key, Value: value}))
}

func (w *world) wantSetting(key, value, origin string) {
	w.t.Helper()
	for _, s := range w.status().Settings {
		if s.Key == key && (s.Value != value || s.Origin != origin) {
			w.t.Errorf("want %s from the origin %s, but the setting is %v", value, origin, s)
		}
	}
}

func TestSetValueLastsUntilAResetGivesTheDefault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const key = "limits.tenant_jobs"
		var f files
		ctx, w := start(t, 3, 1, f.read)
		defer w.held()()
		w.validator("acme").Close()
		w.mustSet(key, "1")
		another := func(idempotencyKey string) error {
			_, err := submit(ctx, w.callAt(w.data("acme"), w.leader().APIAddress()), w.witness(), idempotencyKey)
			return err
		}
		check(t, another("first"))
		wantCode(t, "a second job", another("second"), fault.CodeTenantQuota)
		if f := w.finding(health.SettingsDiffer); f != nil {
			t.Errorf("the defaults in the files cause the note %v", f)
		}

		_, err := w.op.Cluster.Snapshot(ctx, &rppv1.SnapshotRequest{})
		check(t, err)
		f.edit(w, func(c *config.Config) { c.Limits.TenantJobs = 7 }, "voter-1", "voter-2", "voter-3")
		w.wantSetting(key, "1", settings.FromCommand)
		w.wantFinding(health.SettingsDiffer, health.Healthy, "voter-2 has 7", "settings set "+key+" 7")
		wantCode(t, "a second job after the restarts", another("second"), fault.CodeTenantQuota)

		check(t, w.trySetting(&rppv1.SetSettingRequest{Key: key, ToDefault: true}))
		check(t, another("second"))
		w.wantSetting(key, "1000", settings.FromDefault)
	})
}

func TestSetDeletesProofsOnlyAfterAConfirmation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1, keepProofs(time.Minute))
		w.mustSet(settings.KeepProofs, "90d")
		kept := w.keptProof(ctx)
		w.mustSet(settings.KeepProofs, "2d")
		for want, req := range map[string]*rppv1.SetSettingRequest{
			"1 proof within an hour": {Key: settings.KeepProofs, Value: "30m"},
			"1 proof at once":        {Key: settings.KeepProofs, Value: "1m"},
		} {
			if err := w.trySetting(req); !fault.Is(err, fault.CodeUnconfirmed) || !strings.Contains(err.Error(), want) {
				t.Errorf("%v gives %v, want %q", req, err, want)
			}
		}
		check(t, w.trySetting(&rppv1.SetSettingRequest{Key: settings.KeepProofs, Value: "1m", Confirm: true, DryRun: true}))
		if !kept() {
			t.Fatal("a refusal or a dry run has deleted a proof")
		}
		check(t, w.trySetting(&rppv1.SetSettingRequest{Key: settings.KeepProofs, Value: "1m", Confirm: true}))
		if kept() {
			t.Error("the confirmed retention deletes nothing")
		}
	})
}

func TestHigherFloorRefusesNewJobsAndLetsAcceptedJobsFinish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		tenant, letGo := w.validator("acme"), w.held()
		witness := w.witness()
		accepted, err := submit(ctx, tenant, witness, "before")
		check(t, err)
		w.mustSet(settings.SecurityFloor, "120")
		w.add("voter-4") // It has never had the lower floor.
		w.lead(ctx, "voter-2")
		_, err = submit(ctx, tenant, w.witness(), "after")
		wantCode(t, "a job below the floor", err, fault.CodeFloor)
		if again, err := submit(ctx, tenant, witness, "before"); err != nil || !again.Existing {
			t.Errorf("a repeated submission gives %v, %v", again, err)
		}
		letGo()
		file := w.proof(ctx, tenant, accepted.Job.Id)
		time.Sleep(5 * time.Second)
		for _, name := range w.names {
			verdict, err := w.callAt(w.data("acme"), w.node(name).APIAddress()).Jobs.Verify(ctx, &rppv1.VerifyRequest{ProofFile: file})
			if check(t, err); !strings.Contains(verdict.Code, "below-floor") {
				t.Errorf("%s judges a file below the floor as %v", name, verdict)
			}
		}
		if floor := w.node("voter-4").policy.LowestFloor(); floor != 100 {
			t.Errorf("a new voter verifies earlier jobs against %v bits", floor)
		}
	})
}

func TestLowerFloorAdmitsTheProfileThatAnEarlierUserNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		tenant := w.validator("acme")
		w.mustSet(settings.SecurityFloor, "0")
		resp, err := tenant.Submit(ctx, &rppv1.SubmitRequest{Family: "pruning", Profile: "fast", Witness: w.witness()})
		check(t, err)
		job, err := watch(ctx, tenant, resp.Job.Id)
		check(t, err)
		_, err = tenant.FetchProof(ctx, job, 0)
		check(t, err)
		_, err = w.callAt(w.data("acme")).FetchProof(ctx, job, 0)
		wantCode(t, "a client that has not named the profile", err, fault.CodeFloor)
	})
}

func TestDangerousSettingsNeedApproval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 0)
		var approvers []string
		for range fsm.ApprovalsNeeded {
			token, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "auditor"})
			j := w.joining(token, "")
			check(t, join(ctx, j))
			approvers = append(approvers, w.callAt(j.Data).Identity.ID.String())
		}
		_, err := w.op.Control.SetApprovers(ctx, &rppv1.SetApproversRequest{Approvers: approvers})
		check(t, err)
		for key, safer := range map[string]string{settings.SecurityFloor: "110", settings.KeepProofs: "90d"} {
			w.mustSet(key, safer)
			wantCode(t, "a reset of "+key, w.trySetting(&rppv1.SetSettingRequest{Key: key, ToDefault: true, Confirm: true}), fault.CodeApproval)
		}
		w.wantSetting(settings.SecurityFloor, "110", settings.FromCommand)
		w.mustSet("limits.tenant_jobs", "5")
	})
}

func TestSetTimeLimitOutranksTheWorkersFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		var limit atomic.Int64
		w.setRule(func(_ context.Context, _ string, task *worker.Task) (*worker.Result, error) {
			limit.Store(int64(task.TimeLimit))
			return nil, nil
		})
		w.mustSet("devices.time_limit", "3h")
		time.Sleep(5 * time.Second)
		w.release(ctx, w.validator("acme"), w.witness())
		if got := time.Duration(limit.Load()); got != 3*time.Hour {
			t.Errorf("the device has a time limit of %v", got)
		}
	})
}

func TestDefaultStorageLimitDoesNotDependOnTheLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var f files
		f.Store("voter-2", func(c *config.Config) { c.Store.Quota = 64 << 20 })
		f.Store("voter-3", func(c *config.Config) { c.Store.MinFreeShare = 0.8 })
		ctx, w := start(t, 3, 0, f.read)
		limits := func() (list []uint64) {
			for _, name := range w.names {
				w.lead(ctx, name)
				time.Sleep(5 * time.Second)
				list = append(list, w.leader().replica.Allowance("acme").LimitBytes>>20)
			}
			return list
		}
		if got := limits(); got[0] < 1024 || got[1] != got[0] || got[2] != got[0] {
			t.Errorf("the leaders allow %v MiB", got)
		}
		w.mustSet(settings.Quota, "1000MiB")
		if got := limits(); got[0] != 900 || got[1] != 900 || got[2] != 900 {
			t.Errorf("with a quota of 1000 MiB, the leaders allow %v MiB", got)
		}
		if got := w.node("voter-2").stores.Artifacts.Usage().QuotaBytes; got != 1000<<20 {
			t.Errorf("the store of a voter with its own quota may hold %d bytes", got)
		}
	})
}

func TestRetentionThatCannotBeKeptIsReportedBeforeAProofGoes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1, keepProofs(2555*24*time.Hour))
		w.wantFinding(health.RetentionLimited, health.Healthy, "at most 366d", "voter-1 has 61320h0m0s")
		configure := &fsm.Configure{}
		w.leader().machine.View(func(s *fsm.State) { configure.Configuration = s.Configuration() })
		configure.FinishedJobsMax = 5
		_, err := w.leader().commit.ProposeAs(ctx, "test", configure)
		check(t, err)
		kept := w.keptProof(ctx)
		w.wantFinding(health.RetentionLimited, health.Healthy, "at most 5 finished jobs, and has 1", "after about 10m0s")
		if !kept() {
			t.Error("the proof is gone")
		}
	})
}
