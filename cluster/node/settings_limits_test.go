package node

import (
	"bytes"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/monitor/health"
	"rpp-node/store/artifact"
)

// warningOf returns the warning of a dry run.
func (w *world) warningOf(key, value string) string {
	w.t.Helper()
	resp, err := w.op.Cluster.SetSetting(w.t.Context(), &rppv1.SetSettingRequest{Key: key, Value: value, DryRun: true})
	check(w.t, err)
	return resp.Setting.Shortfall
}

func TestFloorThatRefusesJobsIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		tenant := w.validator("acme")
		if got := w.warningOf(settings.SecurityFloor, "104"); got != "" {
			t.Errorf("a floor that every family reaches gives the warning %q", got)
		}
		if got := w.warningOf(settings.SecurityFloor, "120"); !strings.Contains(got, "pruning") {
			t.Errorf("the warning is %q", got)
		}
		w.mustSet(settings.SecurityFloor, "120")
		_, err := submit(ctx, tenant, w.witness(), "refused")
		wantCode(t, "a job below the floor", err, fault.CodeFloor)
		w.wantFinding(health.SettingTooStrict, health.Degraded, "pruning", "settings reset "+settings.SecurityFloor)

		check(t, w.trySetting(&rppv1.SetSettingRequest{Key: settings.SecurityFloor, ToDefault: true}))
		w.release(ctx, tenant, w.witness())
		if f := w.finding(health.SettingTooStrict); f != nil {
			t.Errorf("after the reset, status has %v", f)
		}
	})
}

func TestQuotaThatRefusesJobsIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		tenant := w.validator("acme")
		for i := range 66 {
			_, err := w.leader().stores.Artifacts.Put(artifact.Proof, bytes.Repeat([]byte{byte(i)}, 1<<20))
			check(t, err)
		}
		for quota, want := range map[string]string{"64MiB": "all jobs are refused", "72MiB": "jobs may be refused", "1GiB": ""} {
			if got := w.warningOf(settings.Quota, quota); !strings.HasPrefix(got, want) || want == "" && got != "" {
				t.Errorf("a quota of %s gives the warning %q, want %q", quota, got, want)
			}
		}
		w.mustSet(settings.Quota, "64MiB")
		time.Sleep(time.Second)
		_, err := submit(ctx, tenant, w.witness(), "refused")
		wantCode(t, "a job beyond the quota", err, fault.CodeDiskFull)
		w.wantFinding(health.SettingTooStrict, health.Degraded, "all jobs are refused", "settings set "+settings.Quota)

		w.mustSet(settings.Quota, "1GiB")
		time.Sleep(time.Second)
		w.release(ctx, tenant, w.witness())
	})
}

func TestWorkersServeWithTheLongestHeartbeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const heartbeat = "advanced.heartbeat"
		ctx, w := start(t, 1, 1)
		tenant := w.validator("acme")
		w.mustSet("advanced.lease", "1h")
		wantCode(t, "an interval that workers refuse", w.trySetting(&rppv1.SetSettingRequest{Key: heartbeat, Value: "20m"}), fault.CodeField)
		w.mustSet(heartbeat, settings.Named(heartbeat).MaxText())
		for range 10 {
			time.Sleep(7 * time.Second)
			if s := w.status(); s.Health != health.Healthy.String() {
				t.Fatalf("the cluster is %s: %q", s.Health, s.Reasons)
			}
		}
		w.release(ctx, tenant, w.witness())
	})
}
