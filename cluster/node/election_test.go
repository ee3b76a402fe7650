package node

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

func (w *world) transferLeadership(ctx context.Context) {
	w.t.Helper()
	_, err := w.op.Cluster.TransferLeadership(ctx, connect.NewRequest(&rppv1.TransferLeadershipRequest{}))
	check(w.t, err)
}

// Reports are not replicated, so a new leader has none at first.
func TestKeysAreKnownRightAfterAnElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		preload := func(wait bool) []*rppv1.KeyCoverage {
			resp, err := w.op.Keys.Preload(ctx, connect.NewRequest(&rppv1.PreloadRequest{Families: []string{"transaction"}, Wait: wait}))
			check(t, err)
			return resp.Msg.Keys
		}
		coverage := func() []*rppv1.KeyCoverage {
			resp, err := w.op.Keys.Coverage(ctx, connect.NewRequest(&rppv1.CoverageRequest{}))
			check(t, err)
			return resp.Msg.Keys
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
