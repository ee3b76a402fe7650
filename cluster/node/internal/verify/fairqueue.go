package verify

import (
	"context"
	"slices"
	"sync"
)

// FairQueue hands out a fixed number of slots for CPU-heavy work. The node's own work goes first. Tenants are served
// round-robin, so a tenant with many calls mainly delays itself. The API layer limits the number of waiting calls.
type FairQueue struct {
	spare int // further slots, only for a tenant that holds no slot

	mu     sync.Mutex     // guards the rest
	free   int            // negative while a spare slot is in use
	held   map[string]int // by tenant; only tenants that hold a slot
	own    []chan struct{}
	queues []*tenantQueue // the waiting tenants, in the order in which they are served
}

// tenantQueue holds the waiting calls of one tenant. A call proceeds when its channel is closed.
type tenantQueue struct {
	tenant string
	calls  []chan struct{}
}

// NewFairQueue returns a FairQueue with the given number of slots.
func NewFairQueue(slots int) *FairQueue { return &FairQueue{free: slots, held: map[string]int{}} }

// NewFairQueueWithSpare is NewFairQueue with one more slot, which is only for a tenant that holds no slot. One tenant can
// then use all regular slots, and another tenant's call still starts at once.
func NewFairQueueWithSpare(slots int) *FairQueue {
	t := NewFairQueue(slots)
	t.spare = 1
	return t
}

// Acquire waits for a slot. The caller must call done to release it. An empty tenant means the node's own work.
func (t *FairQueue) Acquire(ctx context.Context, tenant string) (done func(), err error) {
	turn := make(chan struct{})
	done = func() { t.release(tenant) }
	t.mu.Lock()
	t.wait(tenant, turn)
	t.dispatch()
	t.mu.Unlock()
	select {
	case <-turn:
		return done, nil
	case <-ctx.Done():
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.forget(turn) {
		return nil, ctx.Err()
	}
	return done, nil // The call got a slot just as it was cancelled.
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

func (t *FairQueue) release(tenant string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.free++
	if t.held[tenant]--; t.held[tenant] == 0 {
		delete(t.held, tenant)
	}
	t.dispatch()
}

// dispatch gives slots to the waiting calls in their order, as long as any of them may take a slot.
func (t *FairQueue) dispatch() {
	for len(t.own) > 0 && t.mayTake("") {
		t.grant("", t.own[0])
		t.own = t.own[1:]
	}
	for {
		i := slices.IndexFunc(t.queues, func(q *tenantQueue) bool { return t.mayTake(q.tenant) })
		if i < 0 {
			return
		}
		q := t.queues[i]
		t.grant(q.tenant, q.calls[0])
		q.calls, t.queues = q.calls[1:], slices.Delete(t.queues, i, i+1)
		if len(q.calls) > 0 {
			t.queues = append(t.queues, q)
		}
	}
}

func (t *FairQueue) mayTake(tenant string) bool {
	return t.free > 0 || t.free+t.spare > 0 && t.held[tenant] == 0
}

func (t *FairQueue) grant(tenant string, turn chan struct{}) {
	t.free--
	t.held[tenant]++
	close(turn)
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
