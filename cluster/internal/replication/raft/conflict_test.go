package raft_test

import (
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"

	"rpp-node/cluster/internal/replication/raft"
)

// withoutSnapshots fails the test if a leader sends a snapshot.
type withoutSnapshots struct {
	hraft.Transport
	hraft.WithPreVote
	t *testing.T
}

func (w withoutSnapshots) InstallSnapshot(id hraft.ServerID, to hraft.ServerAddress, req *hraft.InstallSnapshotRequest, resp *hraft.InstallSnapshotResponse, data io.Reader) error {
	w.t.Errorf("%s is sent a snapshot, although the leader's log reaches back far enough", id)
	return w.Transport.InstallSnapshot(id, to, req, resp, data)
}

// strand isolates the leader, and gives it entries that are never committed.
func (c *cluster) strand(leader *member, count int) {
	c.t.Helper()
	want := leader.node.LastIndex() + uint64(count)
	c.net.Isolate(address(leader.id))
	var calls sync.WaitGroup
	for i := range count {
		calls.Go(func() { _, _, _ = leader.node.Apply(c.short(), []byte(numbered("stranded", i))) })
	}
	calls.Wait()
	if got := leader.node.LastIndex(); got != want {
		c.t.Fatalf("the isolated leader's log ends at %d, want %d", got, want)
	}
}

// A majority that needs a deposed leader commits soon, however many of its entries must be replaced.
func TestConflictingEntriesAreReplacedQuickly(t *testing.T) {
	const shared, stranded = 100, 500
	const later = stranded + 10
	for name, test := range map[string]struct {
		trailing                       uint64
		compactDeposed, compactCurrent bool
	}{
		"whole logs": {},
		"the follower's log begins at the conflict":   {trailing: 1, compactDeposed: true},
		"the leader's log begins before the conflict": {trailing: later + 5, compactCurrent: true},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				c := newCluster(t, 3, func(c *raft.Config) {
					c.TrailingLogs = test.trailing
					c.Transport = withoutSnapshots{c.Transport, c.Transport.(hraft.WithPreVote), t}
				})
				defer c.close()
				deposed := c.leader()
				for i := range shared {
					c.apply(deposed, numbered("shared", i))
				}
				c.agree()
				if test.compactDeposed {
					c.snapshot(deposed)
				}
				c.strand(deposed, stranded)
				current := c.leader(c.others(deposed)...)
				for i := range later {
					c.apply(current, numbered("later", i))
				}
				// The remaining voter has never sent entries, so its search starts at the end of the log.
				heir := slices.DeleteFunc(c.others(deposed), func(m *member) bool { return m == current })[0]
				time.Sleep(time.Second)
				if test.compactCurrent {
					c.snapshot(heir)
				}
				c.net.Kill(address(current.id))
				_ = current.node.Close()
				current.node = nil

				c.net.Delay(10*time.Millisecond, 10*time.Millisecond)
				c.net.Heal()
				healed := time.Now()
				c.apply(c.leader(heir), "with the deposed leader")
				// One round trip for each entry would take ten seconds.
				if took := time.Since(healed); took > 4*time.Second {
					t.Errorf("the first commit took %v", took)
				}
				got := c.agree()
				kept := slices.ContainsFunc(got, func(entry string) bool { return strings.HasPrefix(entry, "stranded") })
				if len(got) != shared+later+1 || kept {
					t.Errorf("%d entries; some were never committed: %t", len(got), kept)
				}
			})
		})
	}
}
