package raft

import (
	"errors"
	"io"
	"sync"

	hraft "github.com/hashicorp/raft"
)

// bridge is a transport that has a follower take entries that follow its snapshot.
//
// The library looks for the entry before those that a leader sends in the log alone, unless
// it is the last of all. A follower that was sent a snapshot and the entries behind it, and
// whose answer was lost, has that entry in no log: it would refuse the same entries until
// the leader's next snapshot, which never comes if the leader has no majority without it.
//
// So a request is cut where the newest snapshot ends, and what is left is sent on without an
// entry before it, which the library takes for one that fits. It does fit, because the snapshot
// is committed.
//
// A snapshot that the follower does not need is acknowledged and discarded. The library would
// take the Machine and the membership back to it.
type bridge struct {
	*contacts
	logs      hraft.LogStore
	snapshots hraft.SnapshotStore
	applied   func() uint64 // the last entry that this member has applied; set by serve
	term      func() uint64 // set by serve
	judge     *judge
	check     func(io.Reader) error // of snapshots; nil: none

	entriesMax uint64 // in one message

	requests chan hraft.RPC
	once     sync.Once
	faulted  <-chan struct{}
	closed   chan struct{}
	passing  sync.WaitGroup
}

func newBridge(c *contacts, conf *Config, faulted <-chan struct{}) *bridge {
	doubt := func(err error) {
		conf.Log.Error("this voter refuses to acknowledge the leader's entries", "error", err)
	}
	holds := func(l *hraft.Log) bool { return hasEntry(conf.Logs, Position{l.Term, l.Index}) }
	return &bridge{
		contacts: c, logs: conf.Logs, snapshots: conf.Snapshots,
		judge: &judge{accept: conf.Accept, fresh: conf.AcceptFresh, holds: holds, note: doubt, now: conf.Now, rest: 10 * conf.HeartbeatTimeout},
		check: conf.CheckSnapshot, entriesMax: uint64(conf.AppendEntriesMax), requests: make(chan hraft.RPC), faulted: faulted, closed: make(chan struct{}),
	}
}

func hasEntry(logs hraft.LogStore, entry Position) bool {
	var own hraft.Log
	return logs.GetLog(entry.Index, &own) == nil && own.Term == entry.Term
}

// Consumer implements the library's Transport.
func (b *bridge) Consumer() <-chan hraft.RPC { return b.requests }

// serve begins to pass requests on. They wait until the library has restored its snapshot, because they are judged by
// the member's state and term. The goroutine has ended when Close returns.
func (b *bridge) serve(r *hraft.Raft) {
	b.applied = r.AppliedIndex
	b.term = r.CurrentTerm
	from := b.contacts.Consumer()
	b.passing.Go(func() {
		for {
			select {
			case request := <-from:
				if !b.pass(request) {
					return
				}
			case <-b.closed:
				return
			}
		}
	})
}

// pass hands a request to the library. It waits for the end of an installation, because what
// comes next is judged by the newest snapshot.
func (b *bridge) pass(r hraft.RPC) (open bool) {
	var done chan hraft.RPCResponse
	answer := r.RespChan
	switch c := r.Command.(type) {
	case *hraft.AppendEntriesRequest:
		if b.judge.refuses(c) {
			r.Respond(nil, errDoubted)
			return true
		}
		short, fits := b.cut(c)
		if !fits && c.Term >= b.term() { // A deposed leader learns the term from the library's refusal.
			r.Respond(nil, errLoneRestore)
			return true
		}
		r.Command = short
	case *hraft.RequestPreVoteRequest:
		known := *c
		b.asKnownVoter(&known.RPCHeader)
		r.Command = &known
	case *hraft.RequestVoteRequest:
		known := *c
		b.asKnownVoter(&known.RPCHeader)
		r.Command = &known
	case *hraft.TimeoutNowRequest:
		if b.stall.disk.Stalled() {
			r.Respond(nil, errStalled)
			return true
		}
	case *hraft.InstallSnapshotRequest:
		if b.answerUnneeded(r, c) {
			return true
		}
		done = make(chan hraft.RPCResponse, 1)
		r.RespChan = done
		if b.check != nil {
			i := inspect(r.Reader, b.check)
			r.Reader = i
			defer i.end(io.ErrUnexpectedEOF)
		}
	}
	if !b.forward(r) {
		return false
	}
	if done == nil {
		return true
	}
	select {
	case resp := <-done:
		answer <- resp // has a capacity of one
		return true
	case <-b.closed:
		return false
	}
}

// forward gives a request to the library's main loop. It returns false after Close or a fault, which may have ended
// that loop.
func (b *bridge) forward(r hraft.RPC) bool {
	select {
	case b.requests <- r:
		return true
	case <-b.faulted:
		return false
	case <-b.closed:
		return false
	}
}

// cut returns a request without what the newest snapshot holds, and that commits nothing
// behind its own entries: what follows them in the log of a follower may be another leader's.
// fits is false if the request contradicts the snapshot.
func (b *bridge) cut(a *hraft.AppendEntriesRequest) (_ *hraft.AppendEntriesRequest, fits bool) {
	short := *a
	short.LeaderCommitIndex = min(a.LeaderCommitIndex, a.PrevLogEntry+uint64(len(a.Entries)))
	last, err := b.logs.LastIndex()
	if err != nil || last != 0 && a.PrevLogEntry >= last {
		return &short, true // as a rule
	}
	snapshot, ok := b.appliedSnapshot()
	if !ok {
		return &short, true
	}
	before, rest := Position{a.PrevLogTerm, a.PrevLogEntry}, a.Entries
	for len(rest) > 0 && rest[0].Index <= snapshot.Index {
		before = Position{rest[0].Term, rest[0].Index}
		rest = rest[1:]
	}
	if !snapshot.includes(before) {
		return &short, before.Index > snapshot.Index
	}
	short.PrevLogEntry, short.PrevLogTerm = 0, 0
	short.Entries = rest
	return &short, true
}

// errLoneRestore makes the leader pause. After an ordinary refusal, it would search for a common entry without end.
var errLoneRestore = errors.New("this member has restored a backup that no majority has received; repeat the restore")

// appliedSnapshot returns the end of the newest snapshot, if the Machine has got that far.
func (b *bridge) appliedSnapshot() (end Position, ok bool) {
	newest, err := newestSnapshot(b.snapshots)
	if err != nil || newest == nil || b.applied() < newest.Index {
		return end, false
	}
	return positionOf(newest), true
}

// answerUnneeded answers a request for a snapshot that must not be installed, and reports whether it did.
func (b *bridge) answerUnneeded(r hraft.RPC, s *hraft.InstallSnapshotRequest) bool {
	end := Position{s.LastLogTerm, s.LastLogIndex}
	snapshot, ok := b.appliedSnapshot()
	known := ok && snapshot.includes(end) || hasEntry(b.logs, end)
	if !known && !b.behind(s) {
		return false
	}
	_, _ = io.Copy(io.Discard, r.Reader) // the leader reads the answer once it has sent all
	if !known {
		r.Respond(nil, errBehind)
		return true
	}
	term := b.term()
	r.Respond(&hraft.InstallSnapshotResponse{Term: term, Success: s.Term >= term}, nil)
	return true
}

var errBehind = errors.New("the snapshot ends before this member's log begins")

// behind says whether a snapshot would take this member back to where its log does not go on. The
// library would install it, and panic over the next entry.
func (b *bridge) behind(s *hraft.InstallSnapshotRequest) bool {
	first, err := b.logs.FirstIndex()
	return err == nil && s.LastLogIndex < b.applied() && (first == 0 || first > s.LastLogIndex+1)
}

// Close implements the library's WithClose.
func (b *bridge) Close() error {
	b.once.Do(func() { close(b.closed) })
	b.passing.Wait()
	return b.contacts.Close()
}
