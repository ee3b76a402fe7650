package raft

import (
	"time"

	hraft "github.com/hashicorp/raft"
)

// repeatAfter is how soon a message is sent again that says nothing new. By its failure the
// library learns that a follower has to be brought up to date from the start.
const repeatAfter = 250 * time.Millisecond

// briefWait is the shortest wait after a message that was left out.
const briefWait = time.Millisecond

// pipeline carries entries to a follower. The library also sends an empty message whenever
// it had none for a while, to tell how much is committed. While that stays the same these
// are left out: heartbeats are the sign of life, and an idle cluster's main expense. What is
// left out counts as no contact. And while the follower has been told all there is, the library
// is kept waiting: it would wake some thirty times a second to find that out. For one goroutine.
type pipeline struct {
	hraft.AppendPipeline
	end    *logEnd
	leads  func(term uint64) bool
	commit uint64    // what the last message told
	sent   time.Time // when
}

// AppendEntries returns no future for a message that was left out; the library reads those
// that have been answered from Consumer.
func (p *pipeline) AppendEntries(req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) (hraft.AppendFuture, error) {
	if !p.leads(req.Term) {
		return nil, errResigned
	}
	now := time.Now()
	if len(req.Entries) == 0 && req.LeaderCommitIndex == p.commit && now.Sub(p.sent) < repeatAfter {
		wait := repeatAfter - now.Sub(p.sent)
		if req.LeaderCommitIndex != req.PrevLogEntry { // A commit is to come.
			wait = briefWait
		}
		p.end.awaitMore(req.PrevLogEntry, wait)
		return nil, nil
	}
	p.commit, p.sent = req.LeaderCommitIndex, now
	return p.AppendPipeline.AppendEntries(req, resp)
}

func (c *contacts) AppendEntriesPipeline(id hraft.ServerID, to hraft.ServerAddress) (hraft.AppendPipeline, error) {
	p, err := c.Transport.AppendEntriesPipeline(id, to)
	if err != nil {
		return nil, err
	}
	return &pipeline{AppendPipeline: drain(p), end: &c.end, leads: c.leads}, nil
}
