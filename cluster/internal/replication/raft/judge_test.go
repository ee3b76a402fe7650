package raft_test

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"

	"rpp-node/cluster/internal/replication/raft"
)

// refusing has members accept nothing that contains a word.
func refusing(word string) func(*raft.Config) {
	return func(c *raft.Config) {
		c.Accept = func(b []byte) error {
			if strings.Contains(string(b), word) {
				return errors.New("not at this time")
			}
			return nil
		}
	}
}

// What a leader proposes and nobody else would is never committed, and another member leads.
func TestLeaderIsDoubted(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := newCluster(t, 3, refusing("lie"))
		defer c.close()
		l := c.leader()
		c.apply(l, "before")
		term := l.node.Term()
		if _, _, err := l.node.Apply(short(), []byte("lie")); !errors.Is(err, raft.ErrUncertain) {
			t.Errorf("the leader's command: %v", err)
		}
		next := c.leader(c.others(l)...)
		if next.node.Term() <= term {
			t.Error("the same leader")
		}
		c.apply(next, "after")
		if got := c.agree(); !slices.Equal(got, []string{"before", "after"}) {
			t.Errorf("committed: %q", got)
		}
		if f := l.node.Fault(); f != nil {
			t.Error(f)
		}
	})
}

// One member that doubts what the majority accepts, such as one whose clock is behind, holds
// nobody up, and goes on by itself once it no longer does.
func TestOneDoubts(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var wrong atomic.Value // who
		wrong.Store("")
		c := newCluster(t, 3, func(conf *raft.Config) {
			id := conf.ID
			conf.Accept = func([]byte) error {
				if wrong.Load() == id {
					return errors.New("not at this time")
				}
				return nil
			}
		})
		defer c.close()
		l := c.leader()
		b := c.others(l)[0]
		wrong.Store(b.id)
		for i := range 10 {
			c.apply(l, numbered("e", i))
			time.Sleep(time.Second)
		}
		if l != c.leader(c.others(b)...) {
			t.Error("another leader")
		}
		wrong.Store("")
		time.Sleep(10 * time.Second)
		if got := c.agree(); len(got) != 10 {
			t.Errorf("%d entries", len(got))
		}
	})
}

// What is committed is taken, whatever a member thinks of it: it was away, or its clock was
// another's.
func TestCommittedIsNotJudged(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := newCluster(t, 3, nil)
		defer c.close()
		l := c.leader()
		away := c.others(l)[0]
		c.net.Isolate(address(away.id))
		c.apply(l, "lie")
		_ = away.node.Close()
		c.change = refusing("lie")
		c.net.Heal()
		c.open(away, nil)
		time.Sleep(5 * time.Second)
		if got := c.agree(); len(got) != 1 {
			t.Errorf("committed: %q", got)
		}
	})
}

// kept counts the snapshots that a store was told to keep.
type kept struct {
	hraft.SnapshotStore
	count atomic.Int64
}

type keptSink struct {
	hraft.SnapshotSink
	in *kept
}

func (k *kept) Create(v hraft.SnapshotVersion, index, term uint64, c hraft.Configuration, at uint64, t hraft.Transport) (hraft.SnapshotSink, error) {
	s, err := k.SnapshotStore.Create(v, index, term, c, at, t)
	return keptSink{s, k}, err
}

func (s keptSink) Close() error {
	s.in.count.Add(1)
	return s.SnapshotSink.Close()
}

// A snapshot that a member could not restore never takes the place of what it has.
func TestSnapshotIsInspected(t *testing.T) {
	bubble(t, func(t *testing.T) {
		stores := map[string]*kept{}
		c := newCluster(t, 3, func(conf *raft.Config) {
			conf.TrailingLogs = 1
			stores[conf.ID] = &kept{SnapshotStore: conf.Snapshots}
			conf.Snapshots = stores[conf.ID]
			conf.CheckSnapshot = func(r io.Reader) error {
				b, err := io.ReadAll(r)
				if err == nil && bytes.Contains(b, []byte("lie")) {
					err = errors.New("no log leads there")
				}
				return err
			}
		})
		defer c.close()
		l := c.leader()
		late := c.others(l)[0]
		c.apply(l, "before")
		c.agree()
		c.net.Isolate(address(late.id))
		for i := range 5 {
			c.apply(l, numbered("lie", i))
		}
		c.snapshot(l)
		c.net.Heal()
		time.Sleep(5 * time.Second)
		if n, f := stores[late.id].count.Load(), late.node.Fault(); n > 0 || f != nil || len(late.machine.all()) != 1 {
			t.Errorf("%d snapshots kept, %d entries, fault %v", n, len(late.machine.all()), f)
		}
	})
}
