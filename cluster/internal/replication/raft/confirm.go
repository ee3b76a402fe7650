package raft

import (
	"context"
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"
)

// confirmations ask the other voters whether this member still leads, by heartbeats of their
// own. The library's VerifyLeader also counts answers to what was sent before it was called:
// these may be older than the election of another leader, and than what that one has
// acknowledged.
//
// Questions are numbered. A heartbeat answers all that were asked before it was sent, so
// there is one under way to each voter, however many callers wait.
type confirmations struct {
	mu      sync.Mutex
	asked   uint64                       // under mu; number of the last question
	peers   map[hraft.ServerID]*answered // under mu; of one term
	term    uint64                       // under mu
	changed chan struct{}                // under mu; closed by each answer, then replaced
	beats   sync.WaitGroup
}

// answered is how far a voter has answered.
type answered struct {
	upTo uint64 // the last question asked before the heartbeat that it answered
	busy bool   // one is under way
}

func newConfirmations() *confirmations { return &confirmations{changed: make(chan struct{})} }

// confirm waits until a majority of the voters has answered a heartbeat of this term that was
// sent after the call.
func (n *Node) confirm(ctx context.Context, term uint64) error {
	if !n.calls.begin() {
		return closed()
	}
	defer n.calls.end()
	c := n.confirmations
	question := c.request(term)
	t := time.NewTicker(lifePause)
	defer t.Stop()
	for {
		if n.State() != Leader || n.raft.CurrentTerm() != term {
			return n.notLeader()
		}
		voters, agree := 0, 0
		var silent []Server
		for _, s := range n.Servers() {
			if !s.Voter {
				continue
			}
			voters++
			if s.ID == n.conf.ID || c.has(s.ID, term, question) {
				agree++
				continue
			}
			silent = append(silent, s)
		}
		if agree > voters/2 {
			return nil
		}
		changed := c.change()
		for _, s := range silent {
			n.beat(s, term)
		}
		select {
		case <-changed:
		case <-t.C:
		case <-n.guard.done:
			return n.faulted(false)
		case <-ctx.Done():
			return gaveUp(ctx, false)
		}
	}
}

// beat sends a heartbeat unless one is under way. One that fails is sent again at the next
// look, for as long as somebody waits.
func (n *Node) beat(s Server, term uint64) {
	c := n.confirmations
	upTo, free := c.begin(s.ID, term)
	if !free {
		return
	}
	c.beats.Go(func() {
		id, to := hraft.ServerID(s.ID), hraft.ServerAddress(s.Address)
		resp := new(hraft.AppendEntriesResponse)
		err := n.contacts.send(id, to, heartbeat(n.header(), term), resp)
		c.end(s.ID, term, upTo, err == nil && resp.Success && resp.Term == term)
	})
}

func (c *confirmations) request(term uint64) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.term < term {
		c.term, c.peers = term, map[hraft.ServerID]*answered{}
	}
	c.asked++
	return c.asked
}

// has says whether a voter has answered a question.
func (c *confirmations) has(id string, term, question uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	a := c.peers[hraft.ServerID(id)]
	return c.term == term && a != nil && a.upTo >= question
}

func (c *confirmations) change() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.changed
}

// begin is false if a heartbeat to the voter is under way. Else it says which question the
// next one answers.
func (c *confirmations) begin(id string, term uint64) (upTo uint64, free bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.term != term {
		return 0, false
	}
	a := c.peers[hraft.ServerID(id)]
	if a == nil {
		a = &answered{}
		c.peers[hraft.ServerID(id)] = a
	}
	if a.busy {
		return 0, false
	}
	a.busy = true
	return c.asked, true
}

func (c *confirmations) end(id string, term, upTo uint64, yes bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.term != term {
		return // the recorded state belongs to another term
	}
	a := c.peers[hraft.ServerID(id)]
	a.busy = false
	if yes {
		a.upTo = upTo
		close(c.changed)
		c.changed = make(chan struct{})
	}
}
