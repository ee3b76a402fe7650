package raft_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/raft"
)

// busy is a transport on which entries for one follower wait until a channel is closed.
type busy struct {
	hraft.Transport
	hraft.WithPreVote
	isBusy func(hraft.ServerID) bool
	free   chan struct{}
}

func (b busy) AppendEntries(id hraft.ServerID, to hraft.ServerAddress, req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) error {
	if len(req.Entries) > 0 && b.isBusy(id) {
		<-b.free
		return errors.New("the entries are lost")
	}
	return b.Transport.AppendEntries(id, to, req, resp)
}

// A leader goes on committing after transfers to a follower that does not catch up.
func TestFailedTransfersStopNoCommands(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var slow atomic.Value
		free := make(chan struct{})
		c := newCluster(t, 3, func(c *raft.Config) {
			isBusy := func(id hraft.ServerID) bool { return slow.Load() == string(id) }
			c.Transport = busy{c.Transport, c.Transport.(hraft.WithPreVote), isBusy, free}
		})
		defer c.close()
		defer close(free)
		l := c.leader()
		heir := c.others(l)[0]
		slow.Store(heir.id)
		for i := range 3 {
			c.apply(l, numbered("e", i))
			if err := l.node.TransferLeadership(short(), heir.id); !fault.Is(err, fault.CodeUnreachable) {
				t.Fatalf("transfer %d: %v", i, err)
			}
			time.Sleep(time.Second)
		}
		c.apply(l, "last")
	})
}

// A command that cannot commit does not hold up the failure of a transfer, after which the leader can resign.
func TestTransferFailsSoonIfNothingCommits(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var blocked atomic.Bool
		free := make(chan struct{})
		c := newCluster(t, 3, func(c *raft.Config) {
			isBusy := func(hraft.ServerID) bool { return blocked.Load() }
			c.Transport = busy{c.Transport, c.Transport.(hraft.WithPreVote), isBusy, free}
		})
		defer c.close()
		defer close(free)
		l := c.leader()
		blocked.Store(true)
		if _, _, err := l.node.Apply(short(), []byte("stuck")); !errors.Is(err, raft.ErrUncertain) {
			t.Fatal(err)
		}
		began := time.Now()
		err := l.node.TransferLeadership(within(10*time.Second), "")
		if took := time.Since(began); !fault.Is(err, fault.CodeUnreachable) || took > 3*electionTimeout {
			t.Errorf("the transfer has ended after %v: %v", took, err)
		}
	})
}
