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
// entry before it, which the library takes for one that fits. It does fit if the request
// shows that the leader has the snapshot's last entry, of the same term: then all before it
// are equal too (Ongaro and Ousterhout, Raft, section 5.3).
type bridge struct {
	*contacts
	logs      hraft.LogStore
	snapshots hraft.SnapshotStore
	applied   func() uint64 // the last entry that this member has applied
	judge     *judge
	check     func(io.Reader) error // of snapshots; nil: none

	entriesMax uint64 // in one message

	requests chan hraft.RPC
	once     sync.Once
	closed   chan struct{}
	passing  sync.WaitGroup
}

func newBridge(c *contacts, conf *Config) *bridge {
	applied := func() uint64 {
		if r := c.raft.Load(); r != nil {
			return r.AppliedIndex()
		}
		return 0 // it has just begun
	}
	doubt := func(err error) {
		conf.Log.Error("this voter refuses to acknowledge the leader's entries", "error", err)
	}
	holds := func(l *hraft.Log) bool {
		var own hraft.Log
		return conf.Logs.GetLog(l.Index, &own) == nil && own.Term == l.Term
	}
	return &bridge{
		contacts: c, logs: conf.Logs, snapshots: conf.Snapshots, applied: applied,
		judge: &judge{accept: conf.Accept, fresh: conf.AcceptFresh, holds: holds, note: doubt, now: conf.Now, rest: 10 * conf.HeartbeatTimeout},
		check: conf.CheckSnapshot, entriesMax: uint64(conf.AppendEntriesMax), requests: make(chan hraft.RPC), closed: make(chan struct{}),
	}
}

// SetHeartbeatHandler implements the library's Transport: heartbeats do not pass through
// Consumer.
func (b *bridge) SetHeartbeatHandler(handle func(hraft.RPC)) {
	if handle == nil {
		b.contacts.SetHeartbeatHandler(nil)
		return
	}
	b.contacts.SetHeartbeatHandler(func(r hraft.RPC) {
		switch a, ok := r.Command.(*hraft.AppendEntriesRequest); {
		case !ok:
			handle(r)
		case b.judge.refuses(a):
			r.Respond(nil, errDoubted)
		default:
			b.answerHeartbeat(r, a, handle)
		}
	})
}

// Consumer implements the library's Transport, which asks for it once. Its goroutine has
// ended when Close returns.
func (b *bridge) Consumer() <-chan hraft.RPC {
	from := b.contacts.Consumer()
	b.passing.Go(func() {
		for {
			select {
			case r := <-from:
				if !b.pass(r) {
					return
				}
			case <-b.closed:
				return
			}
		}
	})
	return b.requests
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
		r.Command = b.cut(c)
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
		if b.behind(c) {
			_, _ = io.Copy(io.Discard, r.Reader) // the leader reads the answer once it has sent all
			r.Respond(nil, errBehind)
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
	select {
	case b.requests <- r:
	case <-b.closed:
		return false
	}
	if done == nil {
		return true
	}
	select {
	case resp := <-done:
		b.dropContradicted()
		answer <- resp // has a capacity of one
		return true
	case <-b.closed:
		return false
	}
}

// cut returns a request without what the newest snapshot holds, and that commits nothing
// behind its own entries: what follows them in the log of a follower may be another leader's.
func (b *bridge) cut(a *hraft.AppendEntriesRequest) *hraft.AppendEntriesRequest {
	short := *a
	short.LeaderCommitIndex = min(a.LeaderCommitIndex, a.PrevLogEntry+uint64(len(a.Entries)))
	last, err := b.logs.LastIndex()
	if err != nil || a.PrevLogEntry == 0 || last != 0 && a.PrevLogEntry >= last {
		return &short // as a rule
	}
	list, err := b.snapshots.List() // the newest first
	if err != nil || len(list) == 0 || !b.covers(a, list[0]) {
		return &short
	}
	short.PrevLogEntry, short.PrevLogTerm = 0, 0
	for len(short.Entries) > 0 && short.Entries[0].Index <= list[0].Index {
		short.Entries = short.Entries[1:]
	}
	return &short
}

// covers says whether a request goes on from a snapshot that this member has applied, and that
// its log does not contradict. The log may have the snapshot's last entries, and yet not the one
// before the request's.
func (b *bridge) covers(a *hraft.AppendEntriesRequest, s *hraft.SnapshotMeta) bool {
	if a.PrevLogEntry > s.Index {
		return false
	}
	term := a.PrevLogTerm
	if at := s.Index - a.PrevLogEntry; at > uint64(len(a.Entries)) {
		return false
	} else if at > 0 {
		term = a.Entries[at-1].Term
	}
	if term != s.Term || b.applied() < s.Index {
		return false
	}
	var own hraft.Log
	err := b.logs.GetLog(s.Index, &own)
	return errors.Is(err, hraft.ErrLogNotFound) || err == nil && own.Term == s.Term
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
