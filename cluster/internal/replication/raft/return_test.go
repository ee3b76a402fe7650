package raft_test

import (
	"sync/atomic"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/prover/platform/testenv"
)

// A follower that was away for long, and is there when another one goes, is as good as one
// that was never away: the majority that sees each other commits within a fail-over.
func TestReturn(t *testing.T) {
	testenv.Long(t)
	for _, away := range []time.Duration{time.Second, 7 * time.Second, time.Minute, 5 * time.Minute} {
		t.Run(away.String(), func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				c := newCluster(t, 3, nil)
				defer c.close()
				c.net.Delay(200*time.Microsecond, 2*time.Millisecond)
				l := c.leader()
				returns, stays := c.others(l)[0], c.others(l)[1]
				c.net.Isolate(address(returns.id))
				for start := time.Now(); time.Since(start) < away; time.Sleep(50 * time.Millisecond) {
					c.apply(l, "without it")
				}
				c.net.Heal()
				time.Sleep(500 * time.Millisecond)
				c.net.Isolate(address(stays.id))
				start := time.Now()
				for !commits(c.others(stays), "with it") {
					time.Sleep(2 * time.Millisecond)
				}
				if took := time.Since(start); took > time.Second {
					t.Errorf("the first command took %v", took)
				}
			})
		})
	}
}

// attempts counts what is sent to a member.
type attempts struct {
	hraft.Transport
	hraft.WithPreVote
	to    hraft.ServerID
	count atomic.Int64
}

func (a *attempts) AppendEntries(id hraft.ServerID, to hraft.ServerAddress, req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) error {
	if id == a.to {
		a.count.Add(1)
	}
	return a.Transport.AppendEntries(id, to, req, resp)
}

// Who is silent and is removed, or whose leader steps down, is left alone.
func TestSilentIsLeft(t *testing.T) {
	bubble(t, func(t *testing.T) {
		sent := map[string]*attempts{}
		c := newCluster(t, 5, func(c *raft.Config) {
			a := &attempts{Transport: c.Transport, WithPreVote: c.Transport.(hraft.WithPreVote), to: "e"}
			c.Transport, sent[c.ID] = a, a
		})
		defer c.close()
		quiet := func(m *member, why string) {
			t.Helper()
			time.Sleep(5 * time.Second)
			before := sent[m.id].count.Load()
			time.Sleep(5 * time.Second)
			if n := sent[m.id].count.Load() - before; n != 0 {
				t.Errorf("%s: %d messages to a member that is gone", why, n)
			}
		}
		if c.leader().id == "e" {
			if err := c.leader().node.TransferLeadership(short(), ""); err != nil {
				t.Fatal(err)
			}
		}
		l := c.leader(c.members[:4]...)
		c.net.Isolate(address("e"))
		time.Sleep(time.Minute)
		if err := l.node.TransferLeadership(short(), ""); err != nil {
			t.Fatal(err)
		}
		quiet(l, "after a transfer")
		l = c.leader(c.others(l)...)
		time.Sleep(time.Minute)
		if err := l.node.Remove(short(), "e"); err != nil {
			t.Fatal(err)
		}
		quiet(l, "after its removal")
	})
}
