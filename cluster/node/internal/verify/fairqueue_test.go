package verify

import (
	"context"
	"errors"
	"strings"
	"testing"
)

// A tenant that asks for much waits for himself, and nobody for him but once.
func TestTurnsGoRound(t *testing.T) {
	turns := NewFairQueue(1)
	done, err := turns.Acquire(t.Context(), "loud")
	if err != nil {
		t.Fatal(err)
	}
	order := make(chan string)
	waits := func(tenant string) {
		before := turns.waiting()
		go func() {
			done, err := turns.Acquire(t.Context(), tenant)
			if err != nil {
				t.Error(err)
			}
			order <- tenant
			done()
		}()
		for turns.waiting() == before {
		}
	}
	for range 5 {
		waits("loud")
	}
	waits("quiet")
	waits("third")
	waits("quiet")
	waits("")
	done()
	var got []string
	for range 9 {
		got = append(got, <-order)
	}
	if s := strings.Join(got, ","); s != ",loud,quiet,third,loud,quiet,loud,loud,loud" {
		t.Errorf("served: %s", s)
	}
}

// Who gives up takes no turn along.
func TestTurnsOfWhoGivesUp(t *testing.T) {
	turns := NewFairQueue(1)
	done, _ := turns.Acquire(t.Context(), "a")
	for _, tenant := range []string{"", "a", "b"} {
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() {
			_, err := turns.Acquire(ctx, tenant)
			ended <- err
		}()
		for turns.waiting() == 0 {
		}
		cancel()
		if err := <-ended; !errors.Is(err, context.Canceled) || turns.waiting() != 0 {
			t.Errorf("%q: %v, %d wait", tenant, err, turns.waiting())
		}
	}
	done()
	if turns.free != 1 || len(turns.queues) != 0 {
		t.Errorf("%d slots are free, %d tenants wait", turns.free, len(turns.queues))
	}
}

func TestOneTenantCannotTakeTheSpareSlot(t *testing.T) {
	turns := NewFairQueueWithSpare(2)
	cancelable, cancel := context.WithCancel(t.Context())
	cancel()
	for i, c := range []struct {
		tenant string
		served bool
	}{{"loud", true}, {"loud", true}, {"loud", false}, {"quiet", true}, {"third", false}} {
		if _, err := turns.Acquire(cancelable, c.tenant); (err == nil) != c.served {
			t.Errorf("call %d of tenant %s: %v", i, c.tenant, err)
		}
	}
	turns.release("quiet")
	if _, err := turns.Acquire(cancelable, "loud"); err == nil {
		t.Error("the tenant with all regular slots has got the released spare slot")
	}
	if _, err := turns.Acquire(cancelable, ""); err != nil {
		t.Errorf("the node's own work: %v", err)
	}
}

func (t *FairQueue) waiting() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	n := len(t.own)
	for _, q := range t.queues {
		n += len(q.calls)
	}
	return n
}
