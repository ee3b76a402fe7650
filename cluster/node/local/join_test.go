package local

import (
	"context"
	"crypto/rand"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/bootstrap"
)

// newToken has an operator make a token.
func (w *world) newToken(ctx context.Context, t *testing.T, req *rppv1.CreateTokenRequest) (identity.Token, string) {
	t.Helper()
	resp, err := w.op.Cluster.CreateToken(ctx, req)
	if err != nil {
		t.Fatal(api.FromError(err))
	}
	k, err := identity.ParseToken(resp.Token)
	if err != nil {
		t.Fatal(err)
	}
	return k, resp.Id
}

var newcomers atomic.Int32

// joining is a newcomer with a directory and an address of its own.
func joining(t *testing.T, k identity.Token, name string) bootstrap.Joining {
	address := fmt.Sprintf("127.0.0.1:%d", newcomers.Add(1))
	return bootstrap.Joining{
		Token: k, Data: filepath.Join(t.TempDir(), "data"), Name: name, APIAddress: address, GossipAddress: address,
		Version: "test", Disk: identity.OS, Now: time.Now, Rand: rand.Reader, Dial: transport.TCP,
	}
}

func joinFault(ctx context.Context, j bootstrap.Joining) error {
	_, err := bootstrap.Join(ctx, j)
	return err
}

// remove takes a member out again.
func (w *world) remove(ctx context.Context, t *testing.T, name string) {
	t.Helper()
	if _, err := w.op.Cluster.Remove(ctx, &rppv1.RemoveRequest{Node: name}); err != nil {
		t.Errorf("removing %s: %v", name, api.FromError(err))
	}
}

// Of a hundred who come with one token at the same time, through any node, one gets in.
func TestTokenRace(t *testing.T) {
	ctx, w := shared(t)
	k, _ := w.newToken(ctx, t, &rppv1.CreateTokenRequest{Role: "worker"})
	const newcomers = 100
	outcomes := make([]error, newcomers)
	all := make([]bootstrap.Joining, newcomers)
	for i := range all {
		all[i] = joining(t, k, fmt.Sprintf("racer-%d", i))
	}
	var race sync.WaitGroup
	for i, j := range all {
		race.Go(func() {
			// All newcomers share one address, so a slow voter can refuse their connections or calls more often than Join tries.
			busy := func() bool {
				return fault.Is(outcomes[i], fault.CodeUnreachable) || fault.Is(outcomes[i], fault.CodeOverload)
			}
			for outcomes[i] = joinFault(ctx, j); busy() && ctx.Err() == nil; {
				outcomes[i] = joinFault(ctx, j)
			}
		})
	}
	race.Wait()
	var winner *bootstrap.Joining
	for i, err := range outcomes {
		if err == nil {
			if winner != nil {
				t.Errorf("%s and %s both got in", winner.Name, all[i].Name)
			}
			winner = &all[i]
			continue
		}
		wantCode(t, all[i].Name, err, fault.CodeTokenSpent)
		if _, err := datadir.ReadMembership(identity.OS, all[i].Data); err != datadir.ErrNotMember {
			t.Errorf("%s has a membership: %v", all[i].Name, err)
		}
	}
	if winner == nil {
		t.Fatal("nobody got in")
	}
	if n := strings.Count(fmt.Sprint(w.status(ctx, t).Members), `name:"racer-`); n != 1 {
		t.Errorf("%d of them are members", n)
	}
	w.remove(ctx, t, winner.Name)
}
