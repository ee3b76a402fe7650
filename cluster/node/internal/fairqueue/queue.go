package fairqueue

import (
	"context"
	"slices"
	"sync"
)

// Queue gives out the slots of what takes a core for long. The node's own work goes first.
// Others are served one tenant after the other: who asks for much waits for himself. How many
// may wait is bounded where calls come in.
type Queue struct {
	mu     sync.Mutex // guards the rest
	free   int
	own    []chan struct{}
	queues []*tenantQueue // of tenants that wait, the next one first
}

// tenantQueue is what one tenant waits for. A call goes on when its channel is closed.
type tenantQueue struct {
	tenant string
	calls  []chan struct{}
}

func New(slots int) *Queue { return &Queue{free: slots} }

// Acquire waits for a slot; done gives it back. The node's own work has no tenant.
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
	if !gone { // it had its turn in the same moment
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

// next hands a slot on.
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

// forget takes back a wait, and says whether there was one.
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

// KeyOf names whose turn a person's call is: a tenant's, or that of who has none.
func KeyOf(tenant, who string) string {
	if tenant != "" {
		return tenant
	}
	return "\x00" + who
}
