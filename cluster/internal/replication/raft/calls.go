package raft

import (
	"context"
	"sync"
	"time"
)

// calls counts the calls that wait for the library. Its futures cannot be cancelled, and some
// are never answered once it shuts down, so Close lets them finish first.
type calls struct {
	mu     sync.Mutex
	count  int
	closed bool
	idle   chan struct{} // made by close; closed when the last call is answered
	ended  chan struct{} // closed when no answer can come any more
}

func newCalls() *calls { return &calls{ended: make(chan struct{})} }

func (c *calls) begin() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return false
	}
	c.count++
	return true
}

func (c *calls) end() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count--
	if c.closed && c.count == 0 {
		close(c.idle)
	}
}

// close refuses further calls. It is false if that was done before.
func (c *calls) close() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return false
	}
	c.closed = true
	c.idle = make(chan struct{})
	if c.count == 0 {
		close(c.idle)
	}
	return true
}

func (c *calls) drain(limit time.Duration) {
	t := time.NewTimer(limit)
	defer t.Stop()
	select {
	case <-c.idle:
	case <-t.C:
	}
}

// An answer is what a call to the library came to. proposed says that an entry may be in
// the log.
type answer struct {
	index    uint64
	value    any
	err      error
	proposed bool
}

// callAndWait runs a call to the library in a goroutine of its own and waits for the answer, the
// context, a fault, a resignation or the end of Close, whichever is first. mayPropose says what to think of an
// answer that did not come.
func (n *Node) callAndWait(ctx context.Context, mayPropose bool, call func() answer) (answer, error) {
	if n.guard.failed() {
		return answer{}, n.faulted(false)
	}
	if ctx.Err() != nil {
		return answer{}, gaveUp(ctx, false)
	}
	resignation := n.contacts.stall.resignation()
	if n.State() != Leader && (n.resigned() || n.conf.Disk.Stalled()) { // the library would not answer
		return answer{}, n.notLeader()
	}
	if !n.calls.begin() {
		return answer{}, closed()
	}
	if mayPropose {
		call = n.proposal(call)
	}
	done := make(chan answer, 1)
	go func() {
		defer n.calls.end()
		done <- call()
	}()
	select {
	case a := <-done:
		return a, n.translate(a.err, a.proposed)
	case <-n.guard.done:
		return answer{}, n.faulted(mayPropose)
	case <-ctx.Done():
		return answer{}, gaveUp(ctx, mayPropose)
	case <-resignation:
		if mayPropose {
			return answer{}, uncertain(errResigned)
		}
		return answer{}, n.notLeader()
	case <-n.calls.ended:
		if mayPropose {
			return answer{}, uncertain(ErrClosed)
		}
		return answer{}, closed()
	}
}
