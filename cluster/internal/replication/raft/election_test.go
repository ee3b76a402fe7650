package raft_test

import (
	"sync/atomic"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/test/fakenet"
)

// retransmitting delays the vote requests to one member, as TCP does if a partition ends before the request's timeout.
type retransmitting struct {
	*fakenet.RaftTransport
	cutOff *atomic.Value // the member's ID
	delay  time.Duration
}

func (r retransmitting) RequestVote(id hraft.ServerID, to hraft.ServerAddress, req *hraft.RequestVoteRequest, resp *hraft.RequestVoteResponse) error {
	if r.cutOff.Load() == string(id) {
		time.Sleep(r.delay)
	}
	return r.RaftTransport.RequestVote(id, to, req, resp)
}

// A vote that arrives long after the end of its election is no sign of slow disks.
func TestLateVoteDoesNotDelayTheNextFailover(t *testing.T) {
	const partition = 2500 * time.Millisecond
	for range 12 {
		bubble(t, func(t *testing.T) {
			var cutOff atomic.Value
			c := newCluster(t, 3, func(conf *raft.Config) {
				conf.Transport = retransmitting{conf.Transport.(*fakenet.RaftTransport), &cutOff, partition}
			})
			defer c.close()
			first := c.leader()
			cutOff.Store(first.id)
			c.net.Isolate(address(first.id))
			heir := c.leader(c.others(first)...)
			cutOff.Store("")
			c.net.Heal()
			time.Sleep(partition + time.Second)
			c.agree()

			// Only the chosen successor can win the next election, because the first leader misses an entry.
			last := c.others(first)[0]
			if last == heir {
				last = c.others(first)[1]
			}
			if err := heir.node.TransferLeadership(short(), last.id); err != nil {
				t.Fatal(err)
			}
			c.leader(last)
			c.agree()
			c.net.Isolate(address(first.id))
			c.apply(last, "missed")
			c.net.Heal()
			c.net.Isolate(address(last.id))
			began := time.Now()
			for !commits(c.others(last), "after") {
				time.Sleep(10 * time.Millisecond)
			}
			if took := time.Since(began); took > 10*electionTimeout {
				t.Errorf("the failover took %s", took)
			}
		})
	}
}
