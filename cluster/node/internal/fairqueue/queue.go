package fairqueue

import (
	"context"
	"slices"
	"sync"
)

// Queue hands out a fixed number of slots for CPU-heavy work. The node's own work goes first. Tenants are served
// round-robin, so a tenant with many calls mainly delays itself. The API layer limits the number of waiting calls.
type Queue struct {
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

// New returns a Queue with the given number of slots.
func New(slots int) *Queue { return &Queue{free: slots} }

// Acquire waits for a slot. The caller must call done to release it. An empty tenant means the node's own work.
func (t *Queue) Acquire(ctx context.Context, tenant string) (done func(), err error) {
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

func (t *Queue) wait(tenant string, turn chan struct{}) {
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
func (t *Queue) next() {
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
func (t *Queue) forget(turn chan struct{}) bool {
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

// KeyOf returns the queue key for a user's call: the tenant, or a key made from who if there is no tenant.
func KeyOf(tenant, who string) string {
	if tenant != "" {
		return tenant
	}
	return "\x00" + who
}
