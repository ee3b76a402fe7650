package raft

import (
	"errors"
	"strings"
	"testing"

	hraft "github.com/hashicorp/raft"
)

// A request is cut where the snapshot ends, unless its terms show another history.
func TestCut(t *testing.T) {
	entries := func(from uint64, terms ...uint64) (list []*hraft.Log) {
		for i, term := range terms {
			list = append(list, &hraft.Log{Index: from + uint64(i), Term: term})
		}
		return list
	}
	for _, c := range []struct {
		name    string
		log     []*hraft.Log // of the follower, whose snapshot ends with entry 10 of term 3
		applied uint64
		request hraft.AppendEntriesRequest
		prev    uint64 // of what reaches the library
		first   uint64 // entry; 0 for none
		commit  uint64
	}{
		{"goes on from the snapshot", entries(11, 3, 3, 3), 10, hraft.AppendEntriesRequest{PrevLogEntry: 10, PrevLogTerm: 3, Entries: entries(11, 3, 3), LeaderCommitIndex: 20}, 0, 11, 12},
		{"begins before it", entries(11, 3, 3, 3), 10, hraft.AppendEntriesRequest{PrevLogEntry: 8, PrevLogTerm: 2, Entries: entries(9, 3, 3, 3), LeaderCommitIndex: 9}, 0, 11, 9},
		{"all of it is held", entries(11, 3, 3, 3), 10, hraft.AppendEntriesRequest{PrevLogEntry: 8, PrevLogTerm: 2, Entries: entries(9, 3, 3), LeaderCommitIndex: 20}, 0, 0, 10},
		{"another history at the snapshot's end", entries(11, 3, 3, 3), 10, hraft.AppendEntriesRequest{PrevLogEntry: 10, PrevLogTerm: 4, Entries: entries(11, 4)}, 10, 11, 0},
		{"another history within", entries(11, 3, 3, 3), 10, hraft.AppendEntriesRequest{PrevLogEntry: 8, PrevLogTerm: 2, Entries: entries(9, 4, 4)}, 8, 9, 0},
		{"ends before it", entries(11, 3, 3, 3), 10, hraft.AppendEntriesRequest{PrevLogEntry: 5, PrevLogTerm: 2, Entries: entries(6, 2, 2)}, 0, 0, 0},
		{"another history before it", entries(11, 3, 3, 3), 10, hraft.AppendEntriesRequest{PrevLogEntry: 5, PrevLogTerm: 2, Entries: entries(6, 2, 4)}, 5, 6, 0},
		{"begins with the first entry", entries(11, 3, 3, 3), 10, hraft.AppendEntriesRequest{Entries: entries(1, 1, 2)}, 0, 0, 0},
		{"the log begins within the request", entries(9, 3, 3, 3), 10, hraft.AppendEntriesRequest{PrevLogEntry: 7, PrevLogTerm: 2, Entries: entries(8, 2, 3, 3, 3, 3), LeaderCommitIndex: 12}, 0, 11, 12},
		{"the snapshot is not applied", entries(11, 3, 3, 3), 7, hraft.AppendEntriesRequest{PrevLogEntry: 10, PrevLogTerm: 3, Entries: entries(11, 3)}, 10, 11, 0},
		{"as a rule", entries(11, 3, 3, 3), 10, hraft.AppendEntriesRequest{PrevLogEntry: 13, PrevLogTerm: 3, Entries: entries(14, 3), LeaderCommitIndex: 13}, 13, 14, 13},
	} {
		logs, snapshots := hraft.NewInmemStore(), hraft.NewInmemSnapshotStore()
		if err := logs.StoreLogs(c.log); err != nil {
			t.Fatal(err)
		}
		sink, err := snapshots.Create(hraft.SnapshotVersionMax, 10, 3, hraft.Configuration{}, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := sink.Close(); err != nil {
			t.Fatal(err)
		}
		b := &bridge{logs: logs, snapshots: snapshots, applied: func() uint64 { return c.applied }}
		got, fits := b.cut(&c.request)
		if fits == strings.HasPrefix(c.name, "another history") {
			t.Errorf("%s: fits is %t", c.name, fits)
		}
		var first uint64
		if len(got.Entries) > 0 {
			first = got.Entries[0].Index
		}
		if got.PrevLogEntry != c.prev || first != c.first || got.LeaderCommitIndex != c.commit {
			t.Errorf("%s: entries from %d after %d, committed %d; want from %d after %d, %d", c.name, first, got.PrevLogEntry, got.LeaderCommitIndex, c.first, c.prev, c.commit)
		}
	}
}

// A snapshot after which the log would have a hole does not reach the library.
func TestSnapshotBehindTheLog(t *testing.T) {
	logs := hraft.NewInmemStore()
	if err := logs.StoreLogs([]*hraft.Log{{Index: 9}, {Index: 10}, {Index: 11}}); err != nil {
		t.Fatal(err)
	}
	b := &bridge{logs: logs, snapshots: hraft.NewInmemSnapshotStore(), applied: func() uint64 { return 10 }}
	for index, want := range map[uint64]bool{7: true, 8: false, 10: false, 50: false} {
		if got := b.behind(&hraft.InstallSnapshotRequest{LastLogIndex: index}); got != want {
			t.Errorf("a snapshot up to %d: behind is %t", index, got)
		}
	}
	answer, state := make(chan hraft.RPCResponse, 1), strings.NewReader("state")
	b.pass(hraft.RPC{Command: &hraft.InstallSnapshotRequest{LastLogIndex: 7}, Reader: state, RespChan: answer})
	if r := <-answer; !errors.Is(r.Error, errBehind) || state.Len() > 0 {
		t.Errorf("%v, with %d bytes unread", r.Error, state.Len())
	}
}
