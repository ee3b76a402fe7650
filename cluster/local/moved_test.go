package local

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/node"
)

// TestAllVotersMove: every voter comes back at another address. One of them that the others are
// told of is enough for a leader, who writes down where all are; whoever calls from a voter's
// directory finds the others when that one is down.
func TestAllVotersMove(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a cluster")
	}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	c, err := Start(ctx, testOptions(t, 3, 0))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	before := c.Addresses()
	home := filepath.Join(c.opt.Dir, "voter-1")
	named := func() []string {
		m, err := node.ReadMembership(identity.OS, node.OperatorDir(home))
		if err != nil {
			t.Fatal(err)
		}
		return slices.Sorted(slices.Values(m.Voters))
	}
	await(ctx, t, "the operator's directory names all voters", func() error {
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
	await(ctx, t, "the leader and the operator's directory know the new addresses", func() error {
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

	c.Kill("voter-1")
	began := time.Now()
	await(ctx, t, "a call from the directory of a voter that is down", func() error {
		o, err := callAt(node.OperatorDir(home))
		if err != nil {
			return err
		}
		defer o.Close()
		_, err = o.Cluster.Status(ctx, connect.NewRequest(&rppv1.StatusRequest{}))
		return err
	})
	if took := time.Since(began); took > 10*time.Second {
		t.Errorf("it took %s", took)
	}
}
