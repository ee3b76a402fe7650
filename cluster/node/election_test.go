package node

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/load"
)

func (w *world) transferLeadership(ctx context.Context) {
	w.t.Helper()
	_, err := w.op.Cluster.TransferLeadership(ctx, &rppv1.TransferLeadershipRequest{})
	check(w.t, err)
}

// Reports are not replicated, so a new leader has none at first.
func TestKeysAreKnownRightAfterAnElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		preload := func(wait bool) []*rppv1.KeyCoverage {
			resp, err := w.op.Keys.Preload(ctx, &rppv1.PreloadRequest{Families: []string{"transaction"}, Wait: wait})
			check(t, err)
			return resp.Keys
		}
		coverage := func() []*rppv1.KeyCoverage {
			resp, err := w.op.Keys.Coverage(ctx, &rppv1.CoverageRequest{})
			check(t, err)
			return resp.Keys
		}
		want := func(call string, list []*rppv1.KeyCoverage, onWorker string) {
			t.Helper()
			for node, state := range map[string]string{"voter-1": "ready", "voter-2": "ready", "voter-3": "ready", "worker-1": onWorker} {
				if got := list[0].Nodes[node]; got != state {
					t.Errorf("%s: the key on %s is %q, want %q", call, node, got, state)
				}
			}
		}
		const reportsExpire = time.Minute
		preload(true)
		w.transferLeadership(ctx)
		want("Coverage", coverage(), "ready")

		time.Sleep(reportsExpire)
		w.transferLeadership(ctx)
		want("Preload", preload(false), "ready")

		time.Sleep(reportsExpire)
		w.kill("worker-1")
		w.transferLeadership(ctx)
		want("Coverage with a killed worker", coverage(), "unknown")
	})
}

func TestDrainKnowsTheJobsRightAfterAnElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		for range 5 {
			w.transferLeadership(ctx)
			resp, err := w.leader().services.members.Drain(ctx, api.Caller{}, &rppv1.DrainRequest{Node: "worker-1"})
			check(t, err)
			if resp.Unknown != "" {
				t.Fatalf("the worker's jobs are unknown: %s", resp.Unknown)
			}
		}
	})
}

// A call can reach the service of a leader that has just been deposed. Its state may lack accepted jobs.
func TestDeposedLeaderWritesNoBackup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 0)
		deposed := w.leader()
		w.transferLeadership(ctx)
		err := deposed.services.backups.Backup(ctx, api.Caller{}, &rppv1.BackupRequest{}, func(*rppv1.BackupResponse) error {
			t.Error("the deposed leader has sent a part of a backup")
			return nil
		})
		wantCode(t, "the backup", err, fault.CodeNoLeader)
	})
}

// recording reads the load records of the present leader.
func (w *world) recording(ctx context.Context) *load.Recording {
	w.t.Helper()
	stream, err := w.callAt(w.operatorDir(), w.hosts[w.leader().Name()].api.Address()).
		Capacity.ReadLoad(ctx, &rppv1.ReadLoadRequest{Own: true})
	check(w.t, err)
	defer stream.Close()
	r := &load.Recording{}
	for m, err := range api.Messages(stream) {
		check(w.t, err)
		check(w.t, r.Append(m.Lines))
	}
	return r
}

// A job begins at once, and the leader is killed while the job runs.
func TestFiguresOfARunningJobAfterAnElection(t *testing.T) {
	const before, after = 2 * time.Minute, time.Minute
	for name, c := range map[string]struct {
		restartWorker       bool
		leastBusy, mostWait time.Duration
	}{
		"the new leader adopts the job":       {leastBusy: before + after - time.Second},
		"the new leader grants the job again": {restartWorker: true, leastBusy: after * 3 / 4, mostWait: after / 4},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, w := start(t, 3, 1)
				tenant := w.validator("acme")
				letGo := w.held()
				resp, err := submit(ctx, tenant, w.witness(), "")
				check(t, err)
				time.Sleep(before)
				if c.restartWorker { // It dies first, because killing the leader can outlast the election and the job's adoption.
					w.kill("worker-1")
				}
				w.kill(w.leader().Name())
				if c.restartWorker {
					w.open("worker-1")
				}
				w.leader()
				time.Sleep(after)
				if got := w.status().Capacity.Utilisation; got < 0.9 {
					t.Errorf("the utilisation during the proof is %v", got)
				}

				letGo()
				w.proof(ctx, tenant, resp.Job.Id)
				time.Sleep(after)
				status := w.status()
				if got := status.Capacity.Utilisation; got < 0.4 || got > 0.55 {
					t.Errorf("the utilisation is %v, want about a half", got)
				}
				for _, class := range status.Queue.Classes {
					if class.WaitP99Ms > float64(c.mostWait.Milliseconds()) {
						t.Errorf("the queue wait is %v ms, want at most %v", class.WaitP99Ms, c.mostWait)
					}
				}
				jobs := w.recording(ctx).Jobs
				if len(jobs) != 1 || len(jobs[0].Attempts) != 1 || jobs[0].Attempts[0].Wall.Duration() < c.leastBusy {
					t.Errorf("the recording has %+v, want one attempt of at least %v", jobs, c.leastBusy)
				}
			})
		})
	}
}
