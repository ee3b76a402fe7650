package api

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// crowd opens the clients of one identity, each with its own connections, as processes have.
type crowd struct {
	*slowCluster
	own *identity.Credential
}

func withLimits(t *testing.T, limits transport.Limits, test func(*testing.T, crowd)) {
	overSlowLinks(t, func(t *testing.T, c *slowCluster) {
		c.limits = limits
		c.leader, c.follower = c.node(identity.Voter), c.node(identity.Voter)
		c.lead(c.leader)
		test(t, crowd{c, c.credential(identity.Validator, "acme")})
	})
}

func (c crowd) process(queue bool, nodes ...*node) *Client {
	dialer := transport.NewDialer(transport.DialerConfig{Base: c.dial, Verifier: c.verifier, Credentials: fixed{c.own}})
	c.t.Cleanup(dialer.CloseAll)
	config := ClientConfig{HTTP: dialer.HTTPClient(nil), StallLimit: testLimit, Queue: queue}
	for _, n := range nodes {
		config.Addresses = append(config.Addresses, n.address)
	}
	return NewClient(config)
}

// occupy opens a connection that stays open for the given time.
func (c crowd) occupy(n *node, d time.Duration) {
	client := c.process(false, n)
	ended := time.Now().Add(d)
	if err := listOnce(client); err != nil {
		c.t.Fatal(err)
	}
	ctx := c.t.Context()
	go func() {
		defer client.CloseIdleConnections()
		for time.Now().Before(ended) && ctx.Err() == nil {
			listOnce(client)
			select {
			case <-time.After(10 * time.Second):
			case <-ctx.Done():
			}
		}
	}()
}

func listOnce(c *Client) error {
	_, err := c.Jobs.List(context.Background(), &rppv1.ListRequest{})
	return err
}

func TestCallsWaitAtTheirOwnConnectionLimit(t *testing.T) {
	calls := map[string]func(*Client) error{
		"small call": listOnce,
		"upload":     func(c *Client) error { return submitBytes(c, 2<<20) },
		"stream": func(c *Client) error {
			return c.Stream(context.Background(), string(identity.HealthWatch), func(ctx context.Context) error {
				stream, err := c.Health.calls.CallServerStream(ctx, healthWatchSpec, new(rppv1.ListRequest))
				if err != nil {
					return err
				}
				defer stream.Close()
				return stream.Receive(new(rppv1.CoverageRequest))
			})
		},
	}
	for scope, limits := range map[string]transport.Limits{"caller": {ConnectionsPerPeer: 1}, "tenant": {Connections: 4}} {
		for name, call := range calls {
			withLimits(t, limits, func(t *testing.T, c crowd) {
				c.occupy(c.leader, time.Minute)
				began := time.Now()
				err := call(c.process(false, c.leader))
				if !fault.Is(err, fault.CodeOverload) || !strings.Contains(err.Error(), "this "+scope+" already has 1 open connections") {
					t.Errorf("%s without a queue, at the limit of the %s: %v", name, scope, err)
				}
				if err := call(c.process(true, c.leader)); err != nil || time.Since(began) < time.Minute {
					t.Errorf("%s at the limit of the %s: %v after %s", name, scope, err, time.Since(began))
				}
			})
		}
	}
}

func TestWaitAtTheConnectionLimitEnds(t *testing.T) {
	withLimits(t, transport.Limits{ConnectionsPerPeer: 1}, func(t *testing.T, c crowd) {
		c.occupy(c.leader, time.Hour)
		began := time.Now()
		wantFault(t, listOnce(c.process(true, c.leader)), fault.CodeOverload)
		if took := time.Since(began); took < ownLimitWaitMax || took > ownLimitWaitMax+testLimit.After {
			t.Errorf("the call has waited for %s", took)
		}
	})
}

func TestCallMovesFromAFullVoter(t *testing.T) {
	for name, limits := range map[string]transport.Limits{"caller": {ConnectionsPerPeer: 1}, "node": {Connections: 2}} {
		withLimits(t, limits, func(t *testing.T, c crowd) {
			c.own = c.credential(identity.Operator, "")
			for range max(limits.Connections, 1) {
				c.occupy(c.follower, time.Hour)
			}
			synctest.Wait()
			began := time.Now()
			if err := listOnce(c.process(true, c.follower, c.leader)); err != nil || time.Since(began) >= time.Second {
				t.Errorf("at the limit of the %s: %v after %s", name, err, time.Since(began))
			}
		})
	}
}
