package raft

import (
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	hraft "github.com/hashicorp/raft"
)

// A contact is what the leader last heard from a peer over the authenticated stream.
type contact struct {
	at        time.Time
	lastIndex uint64 // the end of the peer's log
	// silent is when the first attempt began of those that have failed since; zero if the
	// last one was answered. It is of one term.
	silent time.Time
	term   uint64
	// diskWaiting says that the peer's last answer to a heartbeat reported a waiting disk.
	diskWaiting bool
}

// contacts is a transport that notes the answers to heartbeats, which the library does not
// tell. Only a leader sends any.
//
// It also has whoever sends entries or snapshots to a silent peer wait until that answers
// again. The library would try on, and rest after each failure, in the end for 10 s: a
// follower that comes back after a minute, and with which the leader has a majority because
// another one has gone, would leave the cluster without one for so long.
type contacts struct {
	hraft.Transport
	layer          *layer // nil without a Stream
	now            func() time.Time
	silenceTimeout time.Duration // how long a peer is silent before entries wait for it
	failed         func() bool   // this member has
	raft           atomic.Pointer[hraft.Raft]
	end            logEnd
	stall          *stall
	election       electionTimer

	mu    sync.Mutex
	peers map[hraft.ServerID]contact
}

var (
	_ hraft.WithPreVote = (*contacts)(nil)
	_ hraft.WithClose   = (*contacts)(nil)
)

func newContacts(t hraft.Transport, l *layer, c *Config, failed func() bool) *contacts {
	return &contacts{
		Transport: t, layer: l, now: c.Now, silenceTimeout: c.HeartbeatTimeout, failed: failed, peers: map[hraft.ServerID]contact{},
		stall: newStall(c.Disk), election: electionTimer{configured: c.ElectionTimeout},
	}
}

func (c *contacts) AppendEntries(id hraft.ServerID, to hraft.ServerAddress, req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) error {
	if !isHeartbeat(req) && c.awaitLife(id, to, heartbeat(req.RPCHeader, req.Term)) && !c.serves(id, req.Term) {
		return errors.New("this member is no longer the follower's leader")
	}
	return c.send(id, to, req, resp)
}

func (c *contacts) InstallSnapshot(id hraft.ServerID, to hraft.ServerAddress, req *hraft.InstallSnapshotRequest, resp *hraft.InstallSnapshotResponse, data io.Reader) error {
	if c.awaitLife(id, to, heartbeat(req.RPCHeader, req.Term)) {
		return errors.New("the follower was unreachable; a newer snapshot may have replaced this snapshot")
	}
	if !c.leads(req.Term) {
		return errResigned
	}
	return c.Transport.InstallSnapshot(id, to, req, resp, data)
}

// heartbeat makes what the library sends to show that it leads.
func heartbeat(h hraft.RPCHeader, term uint64) *hraft.AppendEntriesRequest {
	return &hraft.AppendEntriesRequest{RPCHeader: h, Term: term}
}

// isHeartbeat tells heartbeats, as the library's network transport does.
func isHeartbeat(req *hraft.AppendEntriesRequest) bool {
	return req.PrevLogEntry == 0 && req.PrevLogTerm == 0 && len(req.Entries) == 0 && req.LeaderCommitIndex == 0
}

// send notes whether the peer answered.
func (c *contacts) send(id hraft.ServerID, to hraft.ServerAddress, req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) error {
	if !c.leads(req.Term) {
		return errResigned
	}
	began := c.now()
	err := c.Transport.AppendEntries(id, to, req, resp)
	if err == nil && isHeartbeat(req) {
		c.noteProgress(id, resp)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.peers[id]
	switch {
	case err == nil:
		p = contact{at: c.now(), lastIndex: resp.LastLog, diskWaiting: p.diskWaiting}
		if isHeartbeat(req) {
			p.diskWaiting = resp.NoRetryBackoff
		}
	case p.silent.IsZero() || p.term != req.Term:
		p.silent, p.term = began, req.Term
	}
	c.peers[id] = p
	return err
}

// awaitLife waits while a peer is silent and this member has to bring it up to date, and says
// whether it had to. Besides the library it sends heartbeats of its own, because one that is
// lost holds up the next.
func (c *contacts) awaitLife(id hraft.ServerID, to hraft.ServerAddress, beat *hraft.AppendEntriesRequest) (waited bool) {
	for tried := c.now(); ; waited = true {
		p, now := c.of(string(id)), c.now()
		if p.silent.IsZero() || p.term != beat.Term || now.Sub(p.silent) < c.silenceTimeout || !c.serves(id, beat.Term) {
			return waited
		}
		if now.Sub(tried) >= c.silenceTimeout/2 {
			_ = c.send(id, to, beat, new(hraft.AppendEntriesResponse))
			tried = c.now()
			continue
		}
		time.Sleep(lifePause)
	}
}

// leads reports whether this member leads in a term. The library's goroutines of a term go on after it has ended. They
// would send pieces of a log that the next leader is replacing, so each message is checked after it has been built.
func (c *contacts) leads(term uint64) bool {
	r := c.raft.Load()
	if r == nil {
		return true // it has just begun
	}
	return !c.stall.hasResigned(term) && r.State() == hraft.Leader && r.CurrentTerm() == term
}

// serves says whether this member leads in a term, and a peer is one of its followers.
func (c *contacts) serves(id hraft.ServerID, term uint64) bool {
	r := c.raft.Load()
	if r == nil {
		return true // it has just begun
	}
	return !c.failed() && c.leads(term) &&
		slices.ContainsFunc(r.GetConfiguration().Configuration().Servers, func(s hraft.Server) bool { return s.ID == id })
}

func (c *contacts) RequestPreVote(id hraft.ServerID, to hraft.ServerAddress, req *hraft.RequestPreVoteRequest, resp *hraft.RequestPreVoteResponse) error {
	if c.stall.disk.Stalled() {
		return errStalled
	}
	sent := *req
	sent.RPCHeader = asReceiver(req.RPCHeader, id)
	return c.Transport.(hraft.WithPreVote).RequestPreVote(id, to, &sent, resp)
}

func (c *contacts) Close() error {
	if t, ok := c.Transport.(hraft.WithClose); ok {
		return t.Close()
	}
	return nil
}

// of is the last contact with a peer; its time is zero if there was none.
func (c *contacts) of(id string) contact {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.peers[hraft.ServerID(id)]
}

// keep forgets peers that are no members.
func (c *contacts) keep(servers []Server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	members := make(map[hraft.ServerID]bool, len(servers))
	for _, s := range servers {
		members[hraft.ServerID(s.ID)] = true
	}
	for id := range c.peers {
		if !members[id] {
			delete(c.peers, id)
		}
	}
}
