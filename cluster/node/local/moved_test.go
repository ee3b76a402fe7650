package local

import (
	"context"
	"crypto/rand"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

// TestAllVotersMove: every voter comes back at another address. One of them that the others are
// told of is enough for a leader, who writes down where all are; whoever calls from a voter's
// directory finds the others when that one is down.
func TestAllVotersMove(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	ctx, cancel := context.WithTimeout(t.Context(), testLimit)
	defer cancel()
	c, err := Start(ctx, testOptions(t, 3, 0))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	before := c.Addresses()
	home := filepath.Join(c.opt.Dir, "voter-1")
	named := func() []string {
		m, err := datadir.ReadMembership(identity.OS, datadir.OperatorDir(home))
		if err != nil {
			t.Fatal(err)
		}
		return slices.Sorted(slices.Values(m.Voters))
	}
	poll.Until(ctx, t, "the operator's directory names all voters", waitLimit, func() error {
		if got := named(); !slices.Equal(got, slices.Sorted(slices.Values(before))) {
			return fault.New(fault.CodeNoMember, "it names %q", got)
		}
		return nil
	})

	names := slices.Clone(c.Names())
	for _, name := range names {
		c.Kill(name)
		if err := os.Remove(filepath.Join(c.opt.Dir, name+".ports")); err != nil {
			t.Fatal(err)
		}
	}
	k := c.config("voter-2")
	if err := c.keepPorts("voter-2", &k); err != nil {
		t.Fatal(err)
	}
	c.opt.Peers = []string{k.Listen.API}
	for _, name := range names {
		if err := c.Restart(ctx, name); err != nil {
			t.Fatal(err)
		}
	}
	after := slices.Sorted(slices.Values(c.Addresses()))
	poll.Until(ctx, t, "the leader and the operator's directory know the new addresses", waitLimit, func() error {
		n := c.Leader()
		if n == nil {
			return fault.New(fault.CodeNoLeader, "nobody leads")
		}
		s, err := n.ClusterStatus(ctx)
		if err != nil {
			return err
		}
		var listed []string
		for _, m := range s.Members {
			listed = append(listed, m.ApiAddress)
		}
		slices.Sort(listed)
		if got := named(); !slices.Equal(listed, after) || !slices.Equal(got, after) {
			return fault.New(fault.CodeNoMember, "the leader lists %q, the directory %q, want %q", listed, got, after)
		}
		return nil
	})

	// The call must move on to another voter at once, instead of trying the stopped voter again.
	down := c.Node("voter-1").APIAddress()
	c.Kill("voter-1")
	var mu sync.Mutex
	var dialled []string // guarded by mu
	o, err := caller.Open(caller.Options{
		Dir: datadir.OperatorDir(home), WaitOnOverload: true, Disk: identity.OS, Now: time.Now, Rand: rand.Reader,
		Dial: func(ctx context.Context, address string) (net.Conn, error) {
			mu.Lock()
			dialled = append(dialled, address)
			mu.Unlock()
			return transport.TCP(ctx, address)
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer o.Close()
	if _, err := o.Cluster.Status(ctx, &rppv1.StatusRequest{}); err != nil {
		t.Errorf("a call from the directory of a voter that is down: %v", err)
	}
	mu.Lock()
	defer mu.Unlock()
	if i := slices.IndexFunc(dialled, func(address string) bool { return address != down }); i < 0 || i > 1 {
		t.Errorf("%s is down, and the caller dialled %q", down, dialled)
	}
}
