package raft_test

import (
	"context"
	"sync"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/test/fakenet"
)

// late keeps answers of b back, as a slow network does.
type late struct {
	*fakenet.RaftTransport

	mu   sync.Mutex
	gate chan struct{} // under mu; nil: open
	held chan struct{} // told of each answer that waits
}

func (l *late) AppendEntries(id hraft.ServerID, to hraft.ServerAddress, req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) error {
	err := l.RaftTransport.AppendEntries(id, to, req, resp)
	l.mu.Lock()
	gate := l.gate
	l.mu.Unlock()
	if gate != nil && id == "b" {
		select {
		case l.held <- struct{}{}:
		default:
		}
		<-gate
	}
	return err
}

func (l *late) hold() (letGo func()) {
	gate := make(chan struct{})
	l.mu.Lock()
	defer l.mu.Unlock()
	l.gate = gate
	return sync.OnceFunc(func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.gate = nil
		close(gate)
	})
}

// An answer to a heartbeat that was sent before a read says nothing about the time since: a
// leader that has been replaced meanwhile must not serve the read by it.
func TestReadAfterOldHeartbeat(t *testing.T) { bubble(t, readAfterOldHeartbeat) }

func readAfterOldHeartbeat(t *testing.T) {
	transports := map[string]*late{}
	c := newCluster(t, 3, func(conf *raft.Config) {
		l := &late{RaftTransport: conf.Transport.(*fakenet.RaftTransport), held: make(chan struct{}, 1)}
		transports[conf.ID], conf.Transport = l, l
	})
	defer c.close()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	nodes := map[string]*member{}
	for _, m := range c.members {
		nodes[m.id] = m
	}
	a, next := nodes["a"].node, nodes["c"].node
	for a.State() != raft.Leader {
		for _, m := range c.members {
			_ = m.node.TransferLeadership(ctx, "a")
		}
		if ctx.Err() != nil {
			t.Fatal("a does not lead")
		}
		time.Sleep(10 * time.Millisecond)
	}
	if _, _, err := a.Apply(ctx, []byte("first")); err != nil {
		t.Fatal(err)
	}
	if err := a.ReadBarrier(ctx); err != nil {
		t.Fatal(err)
	}

	time.Sleep(300 * time.Millisecond) // c has all, and a knows

	letGo := transports["a"].hold()
	defer letGo()
	<-transports["a"].held
	c.net.Cut(address("c"), address("a"))
	campaign := &hraft.TimeoutNowRequest{RPCHeader: hraft.RPCHeader{ProtocolVersion: hraft.ProtocolVersionMax}}
	go transports["a"].TimeoutNow("c", hraft.ServerAddress(address("c")), campaign, new(hraft.TimeoutNowResponse))
	for next.State() != raft.Leader && ctx.Err() == nil {
		time.Sleep(100 * time.Microsecond)
	}
	if _, _, err := next.Apply(ctx, []byte("second")); err != nil {
		t.Fatal(err)
	}
	read := make(chan error, 1)
	go func() { read <- a.ReadBarrier(ctx) }()
	time.Sleep(5 * time.Millisecond)
	letGo()
	if err := <-read; err == nil && len(nodes["a"].machine.all()) < 2 {
		t.Error("a serves a read without what was acknowledged before it")
	}
	c.net.Heal()
}

// Many reads at once share their heartbeats, and one voter that is gone holds up none.
func TestManyReads(t *testing.T) { bubble(t, manyReads) }

func manyReads(t *testing.T) {
	c := newCluster(t, 3, nil)
	defer c.close()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	leader := c.leader()
	for _, m := range c.members {
		if m != leader {
			c.net.Kill(address(m.id))
			break
		}
	}
	var reads sync.WaitGroup
	for range 200 {
		reads.Go(func() {
			if err := leader.node.ReadBarrier(ctx); err != nil {
				t.Error(err)
			}
		})
	}
	reads.Wait()
}
