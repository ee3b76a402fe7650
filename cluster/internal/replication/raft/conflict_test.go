package raft_test

import (
	"errors"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/test/fakenet"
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

// Two stored logs of the voters a, b and c are equal up to this index, and have the term 1 there.
const lastShared = 200

// stored describes a voter's log, and its snapshot if it has one.
type stored struct {
	first, last uint64
	laterTerm   uint64 // of the entries after lastShared
	snapshot    uint64 // always of the history of term 3, which is the committed one
}

func storedCommand(index, term uint64) string { return numbered(numbered("e", int(term)), int(index)) }

func termAt(index, laterTerm uint64) uint64 {
	if index <= lastShared {
		return 1
	}
	return laterTerm
}

// history returns the committed commands up to an index. The first entry is the configuration.
func history(last uint64) (commands []string) {
	for index := uint64(2); index <= last; index++ {
		commands = append(commands, storedCommand(index, termAt(index, 3)))
	}
	return commands
}

// write fills the stores of a member that has not been opened yet.
func (s stored) write(m *member) error {
	var voters hraft.Configuration
	for _, id := range []string{"a", "b", "c"} {
		voters.Servers = append(voters.Servers, hraft.Server{ID: hraft.ServerID(id), Address: hraft.ServerAddress(address(id))})
	}
	var entries []*hraft.Log
	for index := s.first; index <= s.last; index++ {
		term := termAt(index, s.laterTerm)
		entries = append(entries, &hraft.Log{Index: index, Term: term, Data: []byte(storedCommand(index, term))})
	}
	if s.first == 1 {
		entries[0].Type, entries[0].Data = hraft.LogConfiguration, hraft.EncodeConfiguration(voters)
	}
	err := errors.Join(m.store.StoreLogs(entries), m.store.SetUint64([]byte("CurrentTerm"), 3))
	if err != nil || s.snapshot == 0 {
		return err
	}
	sink, err := m.snapshots.Create(hraft.SnapshotVersionMax, s.snapshot, termAt(s.snapshot, 3), voters, 1, new(fakenet.RaftTransport))
	if err != nil {
		return err
	}
	_, err = io.WriteString(sink, "a,b,c\n"+strings.Join(history(s.snapshot), "\n"))
	return errors.Join(err, sink.Close())
}

// Two of three voters commit again, and the follower keeps no entry of its own history.
func TestMajorityWithConflictingStores(t *testing.T) {
	for name, test := range map[string]struct {
		leader, follower stored
		refused          string // a command that neither voter would accept any more
	}{
		"the entries pass the leader's snapshot":    {leader: stored{221, 300, 3, 220}, follower: stored{1, 230, 2, 0}},
		"the entries end with the snapshot":         {leader: stored{221, 300, 3, 220}, follower: stored{1, 220, 2, 0}},
		"the follower has stored the snapshot":      {leader: stored{221, 300, 3, 220}, follower: stored{1, 230, 2, 220}},
		"the search passes the follower's first":    {leader: stored{100, 300, 3, 220}, follower: stored{190, 230, 2, 220}},
		"the follower has compacted shared entries": {leader: stored{1, 300, 3, 0}, follower: stored{191, 230, 2, 190}},
		"a shared entry would be refused today":     {leader: stored{1, 201, 3, 0}, follower: stored{1, 203, 2, 0}, refused: storedCommand(190, 1)},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				leader, follower := newMember("a"), newMember("b")
				if err := errors.Join(test.leader.write(leader), test.follower.write(follower)); err != nil {
					t.Fatal(err)
				}
				c := &cluster{t: t, net: fakenet.NewRaft(1), members: []*member{leader, follower}}
				c.net.Delay(5*time.Millisecond, 5*time.Millisecond)
				if test.refused != "" {
					c.change = refusing(test.refused)
				}
				defer c.close()
				c.open(leader, nil)
				c.open(follower, nil)
				last := c.apply(c.leader(leader), "new")
				if got := c.agree(); !slices.Equal(got, append(history(test.leader.last), "new")) {
					t.Errorf("the voters have applied %d commands of another history", len(got))
				}
				for index := range last {
					var entry hraft.Log
					if follower.store.GetLog(index, &entry) == nil && entry.Term == test.follower.laterTerm {
						t.Fatalf("the follower keeps its entry %d, which it would send as a leader", index)
					}
				}
			})
		})
	}
}
