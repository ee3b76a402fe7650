package node

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
)

func (w *world) remove(name string) {
	w.t.Helper()
	_, err := w.op.Cluster.Remove(w.t.Context(), &rppv1.RemoveRequest{Node: name})
	check(w.t, err)
}

// hasLeft returns an error unless the replicated state records the shutdown of a worker.
func (w *world) hasLeft(name string) error {
	members := w.status().Members
	for _, m := range members {
		if m.Name == name && m.Liveness == "left" && m.ApiAddress == "" {
			return nil
		}
	}
	return fmt.Errorf("the status is %v", members)
}

// A drained node gets nothing new, until that is taken back.
func TestDrain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 2)
		v := w.validator("acme")
		drain := func(undo bool) {
			t.Helper()
			if _, err := w.op.Cluster.Drain(ctx, &rppv1.DrainRequest{Node: "worker-1", Undo: undo}); err != nil {
				t.Fatal(api.FromError(err))
			}
		}
		drain(false)
		for range 3 {
			j, _ := w.release(ctx, v, w.witness())
			if w.log.count("device=worker-1/0 job="+hex.EncodeToString(j.Id)) > 0 {
				t.Errorf("a drained device proved job %x", j.Id[:6])
			}
		}
		for _, m := range w.status().Members {
			if m.Draining != (m.Name == "worker-1") {
				t.Errorf("%s: draining %v", m.Name, m.Draining)
			}
		}
		drain(true)
		drain(true) // twice is as once
		_, err := w.op.Cluster.Drain(ctx, &rppv1.DrainRequest{Node: "nobody"})
		wantCode(t, "a node that there is not", api.FromError(err), fault.CodeNoMember)
	})
}

// A worker that has shut down blocks neither keys, nor its name, nor its address, and a
// restart of the voter does not forget that it left.
func TestWorkerThatLeftBlocksNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 2)
		address := w.node("worker-2").APIAddress()
		w.stop("worker-2")
		left := func() error { return w.hasLeft("worker-2") }
		poll.Until(ctx, t, "the worker has left", time.Minute, left)
		if _, err := w.op.Keys.Preload(ctx, &rppv1.PreloadRequest{Families: []string{"pruning"}, Wait: true}); err != nil {
			t.Errorf("preload: %v", err)
		}
		if _, err := w.op.Cluster.RotateGossipKey(ctx, &rppv1.RotateGossipKeyRequest{}); err != nil {
			t.Errorf("rotating the gossip key: %v", err)
		}
		w.kill("voter-1")
		w.open("voter-1")
		w.leader()
		poll.Until(ctx, t, "the restarted voter knows that the worker has left", time.Minute, left)

		k, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "worker"})
		wantCode(t, "the name of a living worker", join(ctx, w.joining(k, "worker-1")), fault.CodeField)
		j := w.joining(k, "worker-2")
		j.APIAddress = address
		if err := join(ctx, j); err != nil {
			t.Errorf("joining with the name and the address of the worker that left: %v", err)
		}
	})
}

// A report that was on its way during a worker's shutdown can arrive after the announcements of that shutdown.
func TestLateReportDoesNotUndoAShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		time.Sleep(10 * time.Second)
		worker := w.node("worker-1")
		late := &internalv1.ReportRequest{
			CommandVersion: fsm.CommandVersion, Instance: worker.services.reporter.Instance[:],
			ApiAddress: worker.APIAddress(), GossipAddress: w.config("worker-1").Listen.Gossip,
		}
		w.stop("worker-1")
		_, err := w.callAt(w.data("worker-1")).Peer.Report(ctx, late)
		check(t, err)
		time.Sleep(30 * time.Second)
		check(t, w.hasLeft("worker-1"))
	})
}

func TestPoolOfWorkers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 0)
		k, id := w.newToken(&rppv1.CreateTokenRequest{Role: "worker", Pool: "spot", Limit: 2, TtlMs: (90 * 24 * time.Hour).Milliseconds()})
		first, second, third := w.joining(k, "first"), w.joining(k, "second"), w.joining(k, "third")
		if err := errors.Join(join(ctx, first), join(ctx, second)); err != nil {
			t.Fatal(err)
		}
		worker := w.callAt(first.Data)
		if _, err := worker.Peer.Report(ctx, &internalv1.ReportRequest{CommandVersion: fsm.CommandVersion, Instance: w.instance(), Leaving: true}); err != nil {
			t.Fatal(err)
		}
		if err := join(ctx, third); err != nil {
			t.Fatalf("joining a full pool in which a worker has left: %v", err)
		}
		poll.Until(ctx, t, "the open connection of the removed worker ends", time.Minute, func() error {
			short, cancel := context.WithTimeout(ctx, time.Second) // the client asks again after a refusal
			defer cancel()
			if _, err := worker.Cluster.Status(short, &rppv1.StatusRequest{}); err == nil {
				return errors.New("its call is answered")
			}
			if w.log.count(string(fault.CodeRetired)) == 0 {
				return errors.New("no handshake was refused")
			}
			return nil
		})

		w.remove("third")
		first.Again = true
		if err := join(ctx, first); err != nil {
			t.Errorf("the retired worker joins again: %v", err)
		}
		third.Again = true
		wantCode(t, "a worker that the operator removed", join(ctx, third), fault.CodeRevoked)
		if _, err := w.op.Cluster.RevokeToken(ctx, &rppv1.RevokeTokenRequest{Id: id}); err != nil {
			t.Fatal(err)
		}
		wantCode(t, "a revoked pool token", join(ctx, w.joining(k, "fourth")), fault.CodeToken)

		for name, req := range map[string]*rppv1.CreateTokenRequest{
			"a pool of voters":      {Role: "voter", Pool: "spot", Limit: 1},
			"no limit":              {Role: "worker", Pool: "spot"},
			"no pool":               {Role: "worker", Limit: 1},
			"a name with a space":   {Role: "worker", Pool: "a b", Limit: 1},
			"valid for three years": {Role: "worker", Pool: "spot", Limit: 1, TtlMs: (3 * 365 * 24 * time.Hour).Milliseconds()},
		} {
			_, err := w.op.Cluster.CreateToken(ctx, req)
			wantCode(t, name, api.FromError(err), fault.CodeField)
		}
	})
}

// A cluster that this release founds has its version of the log in force from the start, so
// there is nothing to finalise.
func TestFoundedClusterIsFinalised(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 2)
		s, err := w.op.Cluster.Status(ctx, &rppv1.StatusRequest{})
		if err != nil {
			t.Fatal(api.FromError(err))
		}
		if s.LogVersion != fsm.CommandVersion {
			t.Errorf("version %d of the log is in force, want %d", s.LogVersion, fsm.CommandVersion)
		}
		f, err := w.op.Cluster.Finalise(ctx, &rppv1.FinaliseRequest{})
		if err != nil {
			t.Fatal(api.FromError(err))
		}
		if f.LogVersion != fsm.CommandVersion || f.Former != fsm.CommandVersion {
			t.Errorf("finalised from %d to %d", f.Former, f.LogVersion)
		}
	})
}

// TestFinaliseNamesWhoIsLeftBehind: a worker that has not said what it knows is of any release.
func TestFinaliseNamesWhoIsLeftBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 1, 0)
		n := w.leader()
		if err := n.services.members.LeavesBehind(fsm.CommandVersion); err != nil {
			t.Errorf("without a worker: %v", err)
		}
		key := fsm.SPKI(make([]byte, 32))
		worker := fsm.NodeIDOf(key)
		if _, err := n.commit.ProposeAs(t.Context(), "test", &fsm.PutMember{NodeID: worker, Name: "w1", Role: fsm.RoleWorker, PublicKey: key}); err != nil {
			t.Fatal(err)
		}
		if err := n.services.members.LeavesBehind(fsm.CommandVersion); !fault.Is(err, fault.CodeNotFinalised) || !strings.Contains(err.Error(), "w1: ") || !strings.Contains(err.Error(), "--force") {
			t.Errorf("with a worker that may be old: %v", err)
		}
	})
}

// The leader removes a pool worker that has been silent for the configured time, but keeps any other worker.
func TestSilentPoolWorkerIsRetired(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const timeout = time.Minute
		ctx, w := start(t, 1, 0, func(c *config.Config) { c.Limits.PoolTimeout = config.Duration(timeout) })
		pool, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "worker", Pool: "spot", Limit: 1})
		single, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "worker"})
		check(t, errors.Join(join(ctx, w.joining(pool, "pooled")), join(ctx, w.joining(single, "permanent"))))
		time.Sleep(timeout - 5*time.Second)
		if workers := w.leader().view.Workers(); len(workers) != 2 {
			t.Errorf("before the timeout, the workers are %v", workers)
		}
		time.Sleep(10 * time.Second)
		if workers := w.leader().view.Workers(); len(workers) != 1 || workers[0].Name != "permanent" {
			t.Errorf("after the timeout, the workers are %v", workers)
		}
	})
}
