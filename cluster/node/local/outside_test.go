package local

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/test/poll"
)

// A worker and a validator reach the cluster only through a load balancer that never picks the
// leader. Nobody can connect to the worker, and gossip does not reach it.
func TestWorkerBehindNATAndLoadBalancer(t *testing.T) {
	const balancer, name = "balancer.test:443", "worker-1"
	var cluster atomic.Pointer[Cluster]
	var turn atomic.Uint64
	outside := func(ctx context.Context, address string) (net.Conn, error) {
		if address != balancer {
			return nil, errors.New("no route to host")
		}
		c := cluster.Load()
		leader := c.Leader()
		followers := slices.DeleteFunc(c.Addresses(), func(a string) bool { return leader != nil && a == leader.APIAddress() })
		return transport.TCP(ctx, followers[turn.Add(1)%uint64(len(followers))])
	}
	ports, claim, err := ClaimPorts()
	if err != nil {
		t.Fatal(err)
	}
	defer claim.Close()
	ctx, w := start(t, 3, 0, func(o *Options) {
		o.Dial = func(ctx context.Context, from, address string) (net.Conn, error) {
			if from == name || address == ports.API {
				return outside(ctx, address)
			}
			return transport.TCP(ctx, address)
		}
	})
	cluster.Store(w.Cluster)
	join := func(role identity.Role, tenant string, j bootstrap.Joining) {
		t.Helper()
		var err error
		if j.Token, err = w.token(ctx, role, tenant); err == nil {
			j.Version, j.Disk, j.Now, j.Rand, j.Dial, j.Peers = "test", identity.OS, time.Now, rand.Reader, outside, []string{balancer}
			_, err = bootstrap.Join(ctx, j)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	home := filepath.Join(w.opt.Dir, name)
	join(identity.Worker, "", bootstrap.Joining{Data: home, Name: name, APIAddress: ports.API, GossipAddress: ports.Gossip})
	// The worker advertises gossip at its API port, where no gossip is answered.
	ports.AdvertiseGossip = ports.API
	b, _ := json.Marshal(ports)
	if err := os.WriteFile(home+".ports", b, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := w.Restart(ctx, name); err != nil {
		t.Fatal(err)
	}
	defer w.Kill(name)

	me := w.validatorDir("acme")
	join(identity.Validator, "acme", bootstrap.Joining{Data: me})
	validator, err := caller.Open(caller.Options{Dir: me, WaitOnOverload: true, Disk: identity.OS, Now: time.Now, Rand: rand.Reader, Dial: outside})
	if err != nil {
		t.Fatal(err)
	}
	defer validator.Close()

	healthy := func() error {
		for _, voter := range w.Names() {
			s, err := w.Node(voter).ClusterStatus(ctx)
			if err != nil {
				return err
			}
			i := slices.IndexFunc(s.Members, func(m *rppv1.Member) bool { return m.Name == name })
			if i < 0 || s.Health != "healthy" || s.Members[i].Liveness != "alive" || !s.Members[i].Session || !s.Members[i].OutboundOnly {
				return fmt.Errorf("%s says %s %v, members %v", voter, s.Health, s.Reasons, s.Members)
			}
		}
		return nil
	}
	poll.Until(ctx, t, "a healthy cluster", waitLimit, healthy)
	if _, _, err := proofOf(ctx, validator, w.witness(t)); err != nil {
		t.Fatal(err)
	}

	keyFile := func(node string) string {
		b, _ := os.ReadFile(filepath.Join(w.opt.Dir, node, "secrets", "gossip.keys"))
		return string(b)
	}
	before := keyFile(name)
	if _, err := w.op.Cluster.RotateGossipKey(ctx, &rppv1.RotateGossipKeyRequest{}); err != nil {
		t.Fatal(err)
	}
	poll.Until(ctx, t, "the new gossip key on the worker", waitLimit, func() error {
		if now := keyFile(name); now == before || now != keyFile("voter-1") {
			return errors.New("it has another key")
		}
		return nil
	})
	poll.Until(ctx, t, "a healthy cluster after the rotation", waitLimit, healthy)

	// The validator follows a change of the voters.
	leaving := "voter-3"
	if w.leaderName(ctx, t) == leaving {
		leaving = "voter-2"
	}
	if _, err := w.op.Cluster.Remove(ctx, &rppv1.RemoveRequest{Node: leaving}); err != nil {
		t.Fatal(err)
	}
	w.Kill(leaving)
	poll.Until(ctx, t, "the present voters in the validator's directory", waitLimit, func() error {
		if _, err := validator.Jobs.List(ctx, &rppv1.ListRequest{}); err != nil {
			return err
		}
		m, err := datadir.ReadMembership(identity.OS, me)
		if err == nil && !slices.Equal(slices.Sorted(slices.Values(m.Voters)), slices.Sorted(slices.Values(w.Addresses()))) {
			err = fmt.Errorf("%v, want %v", m.Voters, w.Addresses())
		}
		return err
	})
}
