package gossip_test

import (
	"context"
	"errors"
	"net/netip"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/internal/membership/gossip"
)

func TestAdvertisedNameIsResolvedAgain(t *testing.T) {
	for name, first := range map[string][]netip.Addr{"stale": {netip.MustParseAddr("192.0.2.9")}, "missing": nil} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, 3)
				defer c.close()
				var record atomic.Pointer[[]netip.Addr]
				record.Store(&first)
				n := c.open(3, func(conf *gossip.Config) {
					conf.Advertise = "voter.example:7946"
					conf.Resolve = func(context.Context, string) ([]netip.Addr, error) {
						if ips := *record.Load(); ips != nil {
							return ips, nil
						}
						return nil, errors.New("no such host")
					}
				})
				c.join(n)
				time.Sleep(20 * time.Second)
				// Its liveness alternates meanwhile, because it refutes each suspicion that it learns of.
				if m, _ := c.nodes[0].Member(n.id); first != nil && m.Address != "192.0.2.9:7946" {
					t.Fatalf("the node is known at %q, not at the stale address", m.Address)
				}
				record.Store(&[]netip.Addr{netip.MustParseAddrPort(n.trans.Address()).Addr()})
				well := func() bool {
					for _, other := range c.nodes {
						if m, _ := other.Member(n.id); m.Address != n.trans.Address() || other.count(gossip.Alive) != len(c.nodes) {
							return false
						}
					}
					return true
				}
				c.until("all see each other at the right address", 40*time.Second, well)
				if time.Sleep(time.Minute); !well() {
					t.Errorf("it did not last: %v", c.nodes[0].Members())
				}
			})
		})
	}
}
