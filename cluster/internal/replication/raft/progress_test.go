package raft_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/internal/replication/raft"
)

// slowRestore is a Machine that takes long to restore a snapshot.
type slowRestore struct {
	raft.Machine
	takes    time.Duration
	restores *int
}

func (s slowRestore) Restore(r io.Reader) error {
	*s.restores++
	time.Sleep(s.takes)
	return s.Machine.Restore(r)
}

// lagging is a cluster on streams, with a follower that is down and has missed 600 kB of commands.
type lagging struct {
	*cluster
	leading, late *member
	restores      int
}

const missedCommands = 10

func newLagging(t *testing.T, restoreTime time.Duration) *lagging {
	l := &lagging{cluster: &cluster{t: t}}
	l.change = func(conf *raft.Config) {
		conf.Transport, conf.Stream = nil, l.net.Stream(conf.Address)
		conf.Machine = slowRestore{conf.Machine, restoreTime, &l.restores}
		conf.TrailingLogs = 1
	}
	l.boot(3)
	l.leading = l.leader()
	l.late = l.others(l.leading)[0]
	_ = l.late.node.Close()
	for range missedCommands {
		l.apply(l.leading, strings.Repeat("x", 60_000))
	}
	return l
}

// A transfer that advances may take any time, and is made once.
func TestSlowTransfersEnd(t *testing.T) {
	for name, test := range map[string]struct {
		bytesPerSecond int
		restoreTime    time.Duration
		snapshots      int
	}{
		"a snapshot on a slow link":    {bytesPerSecond: 16_000, snapshots: 1},
		"a slow restore":               {restoreTime: 40 * time.Second, snapshots: 1},
		"large entries on a slow link": {bytesPerSecond: 16_000},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				l := newLagging(t, test.restoreTime)
				defer l.close()
				if test.snapshots > 0 {
					l.snapshot(l.leading)
				}
				last := l.apply(l.leading, "last")
				l.net.Rate(test.bytesPerSecond)
				l.open(l.late, nil)
				if err := l.late.node.WaitApplied(within(50*time.Second), last); err != nil {
					t.Fatalf("the follower has applied entry %d of %d", l.late.node.AppliedIndex(), last)
				}
				// The leader sends the next entry only if it has waited for the answer.
				if err := l.late.node.WaitApplied(short(), l.apply(l.leading, "next")); err != nil {
					t.Error("the follower does not get the next entry")
				}
				if l.restores != test.snapshots {
					t.Errorf("the follower has restored %d snapshots, want %d", l.restores, test.snapshots)
				}
			})
		})
	}
}

// A snapshot that stops arriving does not keep its receiver from electing the next leader.
func TestStalledSnapshotEnds(t *testing.T) {
	bubble(t, func(t *testing.T) {
		l := newLagging(t, 0)
		defer l.close()
		l.snapshot(l.leading)
		l.net.Rate(16_000)
		l.open(l.late, nil)
		time.Sleep(10 * time.Second)
		l.net.Rate(0)
		l.net.Isolate(address(l.leading.id))
		l.apply(l.leader(l.others(l.leading)...), "without the first leader")
	})
}
