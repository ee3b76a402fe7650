package raft_test

import (
	"errors"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	hraft "github.com/hashicorp/raft"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/test/fakenet"
)

// mute loses the answers to entries that follow a snapshot.
type mute struct {
	hraft.Transport
	hraft.WithPreVote
	lose atomic.Int64 // how many more
}

func (m *mute) InstallSnapshot(id hraft.ServerID, to hraft.ServerAddress, req *hraft.InstallSnapshotRequest, resp *hraft.InstallSnapshotResponse, data io.Reader) error {
	m.lose.Store(1)
	return m.Transport.InstallSnapshot(id, to, req, resp, data)
}

func (m *mute) AppendEntries(id hraft.ServerID, to hraft.ServerAddress, req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) error {
	err := m.Transport.AppendEntries(id, to, req, resp)
	if err == nil && len(req.Entries) > 0 && m.lose.Add(-1) == 0 {
		return errors.New("the answer is lost")
	}
	return err
}

// A follower that has a snapshot and entries behind it, of which the leader has not heard,
// goes on from there.
func TestEntriesAfterSnapshot(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := newCluster(t, 3, func(c *raft.Config) {
			c.TrailingLogs = 1
			c.Transport = &mute{Transport: c.Transport, WithPreVote: c.Transport.(hraft.WithPreVote)}
		})
		defer c.close()
		l := c.leader()
		late, other := c.others(l)[0], c.others(l)[1]
		c.net.Isolate(address(late.id))
		for i := range 20 {
			c.apply(l, numbered("before", i))
		}
		c.snapshot(l)
		for i := range 5 {
			c.apply(l, numbered("after", i))
		}
		c.net.Heal()
		time.Sleep(time.Second)
		c.net.Isolate(address(other.id))
		time.Sleep(time.Second)
		c.apply(c.leader(l, late), "with a majority of two")
		c.net.Heal()
		if got := c.agree(); len(got) != 26 {
			t.Errorf("%d entries", len(got))
		}
	})
}

// deaf loses a follower's answers to entries.
type deaf struct {
	hraft.Transport
	hraft.WithPreVote
	to *atomic.Value // the follower's id
}

func (d deaf) AppendEntries(id hraft.ServerID, to hraft.ServerAddress, req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) error {
	err := d.Transport.AppendEntries(id, to, req, resp)
	if len(req.Entries) > 0 && d.to.Load() == string(id) {
		return errors.New("the answer is lost")
	}
	return err
}

// A follower that has compacted entries of which the leader has not heard that it has them is not
// taken back to the leader's older snapshot.
func TestFollowerAheadOfTheLeadersSnapshot(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var to atomic.Value
		c := newCluster(t, 3, func(c *raft.Config) {
			c.TrailingLogs = 10
			c.Transport = deaf{c.Transport, c.Transport.(hraft.WithPreVote), &to}
		})
		defer c.close()
		l := c.leader()
		ahead := c.others(l)[0]
		apply := func(what string, n int) {
			for i := range n {
				c.apply(l, numbered(what, i))
			}
			c.agree()
		}
		apply("heard", 20)
		to.Store(ahead.id)
		c.snapshot(l)
		apply("unheard", 30)
		c.snapshot(ahead)
		to.Store("")
		time.Sleep(30 * time.Second)
		apply("after", 1)
		if got := c.agree(); len(got) != 51 {
			t.Errorf("%d entries", len(got))
		}
	})
}

// replacing is a store of snapshots of which only the newest can be read.
type replacing struct{ hraft.SnapshotStore }

type replaceable struct {
	io.ReadCloser
	id   string
	from replacing
}

func (r replacing) Open(id string) (*hraft.SnapshotMeta, io.ReadCloser, error) {
	meta, rc, err := r.SnapshotStore.Open(id)
	return meta, replaceable{rc, id, r}, err
}

func (r replaceable) Read(p []byte) (int, error) {
	if list, err := r.from.List(); err != nil || list[0].ID != r.id {
		return 0, errors.New("it has been replaced by a newer one")
	}
	return r.ReadCloser.Read(p)
}

// A leader whose follower is away for long goes on making snapshots, and sends it the last.
func TestSnapshotsWhileAway(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := newCluster(t, 3, func(c *raft.Config) {
			c.TrailingLogs, c.Snapshots = 1, replacing{c.Snapshots}
		})
		defer c.close()
		l := c.leader()
		away := c.others(l)[0]
		c.net.Isolate(address(away.id))
		for i := range 60 {
			c.apply(l, numbered("e", i))
			c.apply(l, numbered("f", i))
			c.snapshot(l)
			time.Sleep(time.Second)
		}
		c.net.Heal()
		time.Sleep(2 * time.Second)
		if got := c.agree(); len(got) != 120 {
			t.Errorf("%d entries", len(got))
		}
		if err := l.node.Fault(); err != nil {
			t.Error(err)
		}
	})
}

// A follower acknowledges a snapshot that it does not need and the entries after it, and keeps its state and its members.
func TestUnneededSnapshot(t *testing.T) {
	for _, ownSnapshot := range []uint64{0, 280} {
		bubble(t, func(t *testing.T) {
			follower := newMember("b")
			first := max(1, ownSnapshot)
			if err := (stored{first, 300, 3, ownSnapshot}).write(follower); err != nil {
				t.Fatal(err)
			}
			c := &cluster{t: t, net: fakenet.NewRaft(1), members: []*member{follower}}
			defer c.close()
			c.open(follower, nil)
			leader := c.net.Transport(address("a"))
			to := hraft.ServerAddress(address("b"))
			commit := func(index uint64) {
				var resp hraft.AppendEntriesResponse
				req := &hraft.AppendEntriesRequest{RPCHeader: headerOfA, Term: 3, PrevLogEntry: index, PrevLogTerm: 3, LeaderCommitIndex: index}
				if err := leader.AppendEntries("b", to, req, &resp); err != nil || !resp.Success {
					t.Errorf("the follower refuses to go on from entry %d: %v", index, err)
				}
			}
			commit(300)
			if resp, err := c.offerSnapshot(3, 210); err != nil || !resp.Success {
				t.Errorf("the follower refuses the snapshot: %v", err)
			}
			commit(210)
			synctest.Wait()
			if got := follower.machine.all(); !slices.Equal(got, history(300)) || len(follower.node.Servers()) != 3 {
				t.Errorf("the follower has gone back to %d commands and the members %v", len(got), follower.node.Servers())
			}
		})
	}
}

// A follower cannot judge a snapshot while it is still restoring its own, so the request waits for the end of its start.
func TestSnapshotDuringTheStart(t *testing.T) {
	for name, test := range map[string]struct {
		first, leaderTerm uint64
		acknowledged      bool
	}{
		"older than the follower's log": {first: 280, leaderTerm: 3, acknowledged: true},
		"from a deposed leader":         {first: 1, leaderTerm: 2},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				follower := newMember("b")
				if err := (stored{test.first, 300, 3, 280}).write(follower); err != nil {
					t.Fatal(err)
				}
				c := &cluster{t: t, net: fakenet.NewRaft(1), members: []*member{follower}}
				c.net.Timeout(3 * time.Second)
				c.change = func(conf *raft.Config) { conf.Machine = slowRestore{conf.Machine, time.Second, new(int)} }
				defer c.close()
				var resp hraft.InstallSnapshotResponse
				answered := make(chan error)
				go func() {
					time.Sleep(time.Second / 2)
					var err error
					resp, err = c.offerSnapshot(test.leaderTerm, 150)
					answered <- err
				}()
				c.open(follower, nil)
				if err := <-answered; err != nil || resp.Success != test.acknowledged || resp.Term != 3 {
					t.Errorf("the follower answers with success=%t in term %d: %v", resp.Success, resp.Term, err)
				}
				if got := follower.machine.all(); !slices.Equal(got, history(280)) || len(follower.node.Servers()) != 3 {
					t.Errorf("the follower has gone back to %d commands and the members %v", len(got), follower.node.Servers())
				}
			})
		})
	}
}

// counted counts the messages with entries.
type counted struct {
	hraft.Transport
	hraft.WithPreVote
	messages *atomic.Int64
}

func (c counted) AppendEntries(id hraft.ServerID, to hraft.ServerAddress, req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) error {
	if len(req.Entries) > 0 {
		c.messages.Add(1)
	}
	return c.Transport.AppendEntries(id, to, req, resp)
}

// verbatim is a state that can be written more than once.
type verbatim string

func (v verbatim) WriteTo(w io.Writer) (int64, error) { return strings.NewReader(string(v)).WriteTo(w) }

// A deposed leader that alone has restored a backup takes no entries, is not flooded with them, and follows the next restore.
func TestRestoreThatNoMajorityHas(t *testing.T) {
	const backup = verbatim("a,b,c\nbackup")
	for _, restart := range []bool{false, true} {
		bubble(t, func(t *testing.T) {
			var messages atomic.Int64
			c := newCluster(t, 3, func(c *raft.Config) {
				c.Transport = counted{c.Transport, c.Transport.(hraft.WithPreVote), &messages}
			})
			defer c.close()
			c.net.Delay(5*time.Millisecond, 5*time.Millisecond)
			deposed := c.leader()
			for i := range 100 { // more than one message holds
				c.apply(deposed, numbered("before", i))
			}
			c.agree()
			c.net.Isolate(address(deposed.id))
			if err := deposed.node.Restore(short(), 1, backup); !errors.Is(err, raft.ErrUncertain) {
				t.Fatal(err)
			}
			if restart {
				_ = deposed.node.Close()
				c.open(deposed, nil)
			}
			next := c.leader(c.others(deposed)...)
			c.apply(next, "after")
			messages.Store(0)
			c.net.Heal()
			time.Sleep(5 * time.Second)
			if got := deposed.machine.all(); !slices.Equal(got, []string{"backup"}) || messages.Load() > 20 {
				t.Errorf("restart=%t: the deposed leader has %q after %d messages", restart, got, messages.Load())
			}
			if err := next.node.Restore(short(), 1, backup); err != nil {
				t.Fatal(err)
			}
			if err := deposed.node.WaitApplied(within(catchUpTime), c.apply(next, "restored")); err != nil {
				t.Fatal(err)
			}
			if got := c.agree(); !slices.Equal(got, []string{"backup", "restored"}) {
				t.Errorf("the voters have %q", got)
			}
		})
	}
}

var headerOfA = hraft.RPCHeader{ProtocolVersion: hraft.ProtocolVersionMax, ID: []byte("a"), Addr: []byte(address("a"))}

// offerSnapshot sends b a snapshot of the committed history, as the leader a would. The snapshot names no members.
func (c *cluster) offerSnapshot(term, index uint64) (resp hraft.InstallSnapshotResponse, err error) {
	state := "a,b,c\n" + strings.Join(history(index), "\n")
	err = c.net.Transport("sender").InstallSnapshot("b", hraft.ServerAddress(address("b")), &hraft.InstallSnapshotRequest{
		RPCHeader: headerOfA, SnapshotVersion: hraft.SnapshotVersionMax, Term: term, LastLogIndex: index, LastLogTerm: termAt(index, 3),
		Configuration: hraft.EncodeConfiguration(hraft.Configuration{}), Size: int64(len(state)),
	}, &resp, strings.NewReader(state))
	return resp, err
}
