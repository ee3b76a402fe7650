package raft

import (
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"
)

// electionTimer adapts the election timeout to slow disks. A voter syncs twice before it answers
// a request for its vote. If that takes longer than the timeout, every election is abandoned
// before it ends. So the timeout follows the time that answers take, and returns to the
// configured value once there has been a leader for a while.
//
// The heartbeat timeout stays as configured, because heartbeats need no disk.
type electionTimer struct {
	configured time.Duration

	mu      sync.Mutex
	timeout time.Duration // zero while the configured timeout applies
	unrest  time.Time     // when a vote was last answered, or no leader was known
}

// answered takes the time that a voter needed to answer a request for its vote.
func (e *electionTimer) answered(r *hraft.Raft, took time.Duration) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.unrest = time.Now()
	if want := min(voteTimeFactor*took, electionGrowthMax*e.configured); r != nil && want > max(e.timeout, e.configured) {
		e.timeout = want
		setElectionTimeout(r, want)
	}
}

// settle is called at short intervals, and told whether a leader is known.
func (e *electionTimer) settle(r *hraft.Raft, led bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch {
	case !led:
		e.unrest = time.Now()
	case e.timeout != 0 && time.Since(e.unrest) > 2*e.timeout:
		e.timeout = 0
		setElectionTimeout(r, e.configured)
	}
}

func setElectionTimeout(r *hraft.Raft, timeout time.Duration) {
	c := r.ReloadableConfig()
	c.ElectionTimeout = timeout
	_ = r.ReloadConfig(c) // any timeout from the configured one upwards is valid
}

// RequestVote implements the library's Transport. A member whose disk is stalled asks for no votes.
func (c *contacts) RequestVote(id hraft.ServerID, to hraft.ServerAddress, req *hraft.RequestVoteRequest, resp *hraft.RequestVoteResponse) error {
	if c.stall.disk.Stalled() {
		return errStalled
	}
	began := time.Now()
	err := c.Transport.RequestVote(id, to, req, resp)
	if err == nil {
		c.election.answered(c.raft.Load(), time.Since(began))
	}
	return err
}
