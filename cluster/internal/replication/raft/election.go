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
	led     time.Time     // when a leader was last known
}

// answered records that a voter has answered a request for its vote, which was sent at the time asked.
//
// If there has been a leader since, the election did not need the answer. Such an answer often comes from the
// previous leader when a partition ends, and a timeout that followed it would delay the next failover.
func (e *electionTimer) answered(r *hraft.Raft, asked time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.led.After(asked) {
		return
	}
	e.unrest = time.Now()
	took := e.unrest.Sub(asked)
	if want := min(voteTimeFactor*took, electionGrowthMax*e.configured); r != nil && want > max(e.timeout, e.configured) {
		e.timeout = want
		setElectionTimeout(r, want)
	}
}

// settle is called at short intervals, and told whether a leader is known.
func (e *electionTimer) settle(r *hraft.Raft, led bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !led {
		e.unrest = time.Now()
		return
	}
	e.led = time.Now()
	if e.timeout != 0 && time.Since(e.unrest) > 2*e.timeout {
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
	sent := *req
	sent.RPCHeader = asReceiver(req.RPCHeader, id)
	began := time.Now()
	err := c.Transport.RequestVote(id, to, &sent, resp)
	if err == nil {
		c.election.answered(c.raft.Load(), began)
	}
	return err
}
