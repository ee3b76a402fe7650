package node

import (
	"context"
	"crypto/rand"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/network/identity"
)

// behindForward returns an operator who can connect only to one address, behind which target chooses a node.
func (w *world) behindForward(retryFor time.Duration, target func() string) *caller.Caller {
	const entrance = "forward.test:9000"
	dial := w.dialer()
	c, err := caller.Open(caller.Options{
		Dir: w.operatorDir(), Addresses: []string{entrance}, RetryFor: retryFor, Disk: identity.OS, Now: w.now, Rand: rand.Reader,
		Dial: func(ctx context.Context, address string) (net.Conn, error) {
			if address != entrance {
				return nil, &net.OpError{Op: "dial", Err: errors.New("no route")}
			}
			return dial(ctx, w.hosts[target()].api.Address())
		},
	})
	check(w.t, err)
	w.t.Cleanup(c.Close)
	return c
}

func TestOperatorReachesEveryVoterThroughAForward(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 0)
		check(t, w.node("voter-2").commit.CatchUp(ctx))
		c := w.behindForward(0, func() string { return "voter-2" })
		for _, name := range founders {
			page, err := c.Page(ctx, w.node(name).APIAddress(), "/status/node")
			if err != nil || !strings.Contains(string(page), w.node(name).ID().String()) {
				t.Errorf("the page of %s: %v\n%s", name, err, page)
			}
		}
	})
}

func TestCallLeavesAVoterWithoutALeaderBehindALoadBalancer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 0)
		// Raft no longer runs on this voter, but its API does.
		check(t, w.node("voter-3").raft.Close())
		var connections atomic.Int32
		c := w.behindForward(10*time.Second, func() string {
			if connections.Add(1) == 1 {
				return "voter-3"
			}
			return "voter-2"
		})
		_, err := c.Cluster.ListTokens(ctx, &rppv1.ListTokensRequest{})
		if err != nil || connections.Load() < 2 {
			t.Errorf("after %d connections: %v", connections.Load(), err)
		}
	})
}

func TestRetriesOfALongCallAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 2, 0)
		w.kill("voter-1")
		c := w.behindForward(2*time.Second, func() string { return "voter-2" })
		began := time.Now()
		_, err := c.Cluster.Remove(ctx, &rppv1.RemoveRequest{Node: "voter-1"})
		if took := time.Since(began); err == nil || took > 5*time.Second {
			t.Errorf("after %s: %v", took, err)
		}
	})
}
