package verify

import (
	"context"
	"slices"
	"sync"
)

// FairQueue hands out a fixed number of slots for CPU-heavy work. The node's own work goes first. Tenants are served
// round-robin, so a tenant with many calls mainly delays itself. The API layer limits the number of waiting calls.
type FairQueue struct {
	mu     sync.Mutex // guards the rest
	free   int
	own    []chan struct{}
	queues []*tenantQueue // the waiting tenants, in the order in which they are served
}

// tenantQueue holds the waiting calls of one tenant. A call proceeds when its channel is closed.
type tenantQueue struct {
	tenant string
	calls  []chan struct{}
}

// NewFairQueue returns a FairQueue with the given number of slots.
func NewFairQueue(slots int) *FairQueue { return &FairQueue{free: slots} }

// Acquire waits for a slot. The caller must call done to release it. An empty tenant means the node's own work.
func (t *FairQueue) Acquire(ctx context.Context, tenant string) (done func(), err error) {
	t.mu.Lock()
	if t.free > 0 {
		t.free--
		t.mu.Unlock()
		return t.next, nil
	}
	turn := make(chan struct{})
	t.wait(tenant, turn)
	t.mu.Unlock()
	select {
	case <-turn:
		return t.next, nil
	case <-ctx.Done():
	}
	t.mu.Lock()
	gone := t.forget(turn)
	t.mu.Unlock()
	if !gone { // the call got a slot just as it was cancelled
		t.next()
	}
	return nil, ctx.Err()
}

func (t *FairQueue) wait(tenant string, turn chan struct{}) {
	if tenant == "" {
		t.own = append(t.own, turn)
		return
	}
	for _, q := range t.queues {
		if q.tenant == tenant {
			q.calls = append(q.calls, turn)
			return
		}
	}
	t.queues = append(t.queues, &tenantQueue{tenant, []chan struct{}{turn}})
}

// next passes a released slot to the next waiting call, or marks the slot as free.
func (t *FairQueue) next() {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case len(t.own) > 0:
		close(t.own[0])
		t.own = t.own[1:]
	case len(t.queues) > 0:
		q := t.queues[0]
		close(q.calls[0])
		q.calls, t.queues = q.calls[1:], t.queues[1:]
		if len(q.calls) > 0 {
			t.queues = append(t.queues, q)
		}
	default:
		t.free++
	}
}

// forget removes a waiting call, and reports whether it was still waiting.
func (t *FairQueue) forget(turn chan struct{}) bool {
	is := func(c chan struct{}) bool { return c == turn }
	if i := slices.IndexFunc(t.own, is); i >= 0 {
		t.own = slices.Delete(t.own, i, i+1)
		return true
	}
	for i, q := range t.queues {
		if k := slices.IndexFunc(q.calls, is); k >= 0 {
			if q.calls = slices.Delete(q.calls, k, k+1); len(q.calls) == 0 {
				t.queues = slices.Delete(t.queues, i, i+1)
			}
			return true
		}
	}
	return false
}

// QueueKey returns the queue key for a user's call: the tenant, or a key made from who if there is no tenant.
func QueueKey(tenant, who string) string {
	if tenant != "" {
		return tenant
	}
	return "\x00" + who
}
