package local

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/test/poll"
)

// A worker that has shut down blocks neither keys, nor its name, nor its address, and a
// restart of the voter does not forget that it left.
func TestWorkerThatLeftBlocksNothing(t *testing.T) {
	ctx, w := start(t, 1, 2)
	address := w.Node("worker-2").APIAddress()
	if err := w.Stop("worker-2"); err != nil {
		t.Fatal(err)
	}
	left := func() error {
		for _, m := range w.status(ctx, t).Members {
			if m.Name == "worker-2" && m.Liveness == "left" && m.ApiAddress == "" {
				return nil
			}
		}
		return fmt.Errorf("the status is %v", w.status(ctx, t).Members)
	}
	poll.Until(ctx, t, "the worker has left", time.Minute, left)
	if _, err := w.op.Keys.Preload(ctx, connect.NewRequest(&rppv1.PreloadRequest{Families: []string{"pruning"}, Wait: true})); err != nil {
		t.Errorf("preload: %v", err)
	}
	if _, err := w.op.Cluster.RotateGossipKey(ctx, connect.NewRequest(&rppv1.RotateGossipKeyRequest{})); err != nil {
		t.Errorf("rotating the gossip key: %v", err)
	}
	w.Kill("voter-1")
	if err := w.Restart(ctx, "voter-1"); err != nil {
		t.Fatal(err)
	}
	w.leaderName(ctx, t)
	poll.Until(ctx, t, "the restarted voter knows that the worker has left", time.Minute, left)

	k, _ := w.newToken(ctx, t, &rppv1.CreateTokenRequest{Role: "worker"})
	wantCode(t, "the name of a living worker", joinFault(ctx, joining(t, k, "worker-1")), fault.CodeField)
	j := joining(t, k, "worker-2")
	j.APIAddress = address
	if err := joinFault(ctx, j); err != nil {
		t.Errorf("joining with the name and the address of the worker that left: %v", err)
	}
}

func TestPoolOfWorkers(t *testing.T) {
	ctx, w := start(t, 1, 0)
	k, id := w.newToken(ctx, t, &rppv1.CreateTokenRequest{Role: "worker", Pool: "spot", Limit: 2, TtlMs: (90 * 24 * time.Hour).Milliseconds()})
	first, second, third := joining(t, k, "first"), joining(t, k, "second"), joining(t, k, "third")
	if err := errors.Join(joinFault(ctx, first), joinFault(ctx, second)); err != nil {
		t.Fatal(err)
	}
	worker := w.callAt(t, first.Data, w.Addresses()...)
	if _, err := worker.Peer.Report(ctx, connect.NewRequest(&internalv1.ReportRequest{Leaving: true})); err != nil {
		t.Fatal(err)
	}
	if err := joinFault(ctx, third); err != nil {
		t.Fatalf("joining a full pool in which a worker has left: %v", err)
	}
	poll.Until(ctx, t, "the open connection of the removed worker ends", time.Minute, func() error {
		short, cancel := context.WithTimeout(ctx, time.Second) // the client asks again after a refusal
		defer cancel()
		if _, err := worker.Cluster.Status(short, connect.NewRequest(&rppv1.StatusRequest{})); err == nil {
			return errors.New("its call is answered")
		}
		if w.log.count(string(fault.CodeRetired)) == 0 {
			return errors.New("no handshake was refused")
		}
		return nil
	})

	w.remove(ctx, t, "third")
	first.Again = true
	if err := joinFault(ctx, first); err != nil {
		t.Errorf("the retired worker joins again: %v", err)
	}
	third.Again = true
	wantCode(t, "a worker that the operator removed", joinFault(ctx, third), fault.CodeRevoked)
	if _, err := w.op.Cluster.RevokeToken(ctx, connect.NewRequest(&rppv1.RevokeTokenRequest{Id: id})); err != nil {
		t.Fatal(err)
	}
	wantCode(t, "a revoked pool token", joinFault(ctx, joining(t, k, "fourth")), fault.CodeToken)

	for name, req := range map[string]*rppv1.CreateTokenRequest{
		"a pool of voters":      {Role: "voter", Pool: "spot", Limit: 1},
		"no limit":              {Role: "worker", Pool: "spot"},
		"no pool":               {Role: "worker", Limit: 1},
		"a name with a space":   {Role: "worker", Pool: "a b", Limit: 1},
		"valid for three years": {Role: "worker", Pool: "spot", Limit: 1, TtlMs: (3 * 365 * 24 * time.Hour).Milliseconds()},
	} {
		_, err := w.op.Cluster.CreateToken(ctx, connect.NewRequest(req))
		wantCode(t, name, api.FromError(err), fault.CodeField)
	}
}

// Neither a removed operator nor a token from before dual control lets anybody in.
func TestTokensEndWithTheirAuthority(t *testing.T) {
	ctx, w := start(t, 1, 0)
	var people []*caller.Caller
	for range 3 {
		k, _ := w.newToken(ctx, t, &rppv1.CreateTokenRequest{Role: "operator"})
		j := joining(t, k, "")
		if err := joinFault(ctx, j); err != nil {
			t.Fatal(err)
		}
		people = append(people, w.callAt(t, j.Data, w.Addresses()...))
	}
	made, err := people[0].Cluster.CreateToken(ctx, connect.NewRequest(&rppv1.CreateTokenRequest{Role: "operator"}))
	if err != nil {
		t.Fatal(err)
	}
	removed, err := w.op.Cluster.Remove(ctx, connect.NewRequest(&rppv1.RemoveRequest{Node: people[0].Identity.ID.String()}))
	if err != nil || !slices.Equal(removed.Msg.RevokedTokens, []string{made.Msg.Id}) {
		t.Fatalf("removing the operator: %v, %v", removed, err)
	}
	own, err := identity.ParseToken(made.Msg.Token)
	if err != nil {
		t.Fatal(err)
	}
	wantCode(t, "the token of a removed operator", joinFault(ctx, joining(t, own, "")), fault.CodeToken)

	voter, _ := w.newToken(ctx, t, &rppv1.CreateTokenRequest{Role: "voter"})
	worker, _ := w.newToken(ctx, t, &rppv1.CreateTokenRequest{Role: "worker"})
	approvers := []string{people[1].Identity.ID.String(), people[2].Identity.ID.String()}
	if _, err := w.op.Control.SetApprovers(ctx, connect.NewRequest(&rppv1.SetApproversRequest{Approvers: approvers})); err != nil {
		t.Fatal(err)
	}
	wantCode(t, "a voter's token from before dual control", joinFault(ctx, joining(t, voter, "late")), fault.CodeToken)
	if err := joinFault(ctx, joining(t, worker, "w")); err != nil {
		t.Errorf("a worker's token needs no approval: %v", err)
	}
}
