package local

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"testing"
	"time"

	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
)

// excessClients is the number of clients for which a crowded cluster has no place.
const excessClients = 64

// crowd is a set of clients of a narrow cluster, which wait as long as they are told.
type crowd struct {
	*world
	t      *testing.T
	ctx    context.Context
	caller *caller.Caller
}

func newCrowd(t *testing.T) *crowd {
	ctx, w := start(t, 3, 2, narrow)
	w.validator(ctx, t, "acme")
	c := &crowd{w, t, ctx, w.callAt(t, w.validatorDir("acme"), w.Addresses()...)}
	c.run(narrowJobs, 2*narrowJobs) // warm
	return c
}

func (c *crowd) overfull() (refused int) {
	return c.run(narrowJobs+excessClients, excessClients+2*narrowJobs)
}

// run has all jobs released. It returns the number of refusals.
func (c *crowd) run(clients, jobs int) (refused int) {
	next := make(chan []byte, jobs)
	for range jobs {
		next <- c.witness(c.t)
	}
	close(next)
	var mu sync.Mutex
	released := 0
	var all sync.WaitGroup
	for range clients {
		all.Go(func() {
			for b := range next {
				refusals, err := persist(c.ctx, c.caller, b)
				if err != nil {
					c.t.Error(err)
					return
				}
				mu.Lock()
				released++
				refused += refusals
				mu.Unlock()
			}
		})
	}
	all.Wait()
	if released != jobs {
		c.t.Fatalf("%d of %d jobs were released", released, jobs)
	}
	return refused
}

// persist submits until the cluster takes the job, and waits for its release.
func persist(ctx context.Context, c *caller.Caller, b []byte) (refused int, err error) {
	for {
		resp, err := submit(ctx, c, b, "")
		if err == nil {
			_, _, err := finish(ctx, c, resp.Job.Id)
			return refused, err
		}
		f := fault.Of(err)
		switch {
		case f.Kind == fault.Exhausted && f.RetryAfter > 0:
			refused++
		case f.Kind != fault.Unavailable: // A busy machine can cause an election.
			return refused, fmt.Errorf("refused without a time to retry: %w", err)
		}
		select {
		case <-ctx.Done():
			return refused, ctx.Err()
		case <-time.After(max(f.RetryAfter, 50*time.Millisecond)):
		}
	}
}

// peakHeap returns the most heap that is in use during a call.
func peakHeap(call func()) (heap uint64) {
	stop := make(chan struct{})
	var watching sync.WaitGroup
	watching.Go(func() {
		for {
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			heap = max(heap, m.HeapInuse)
			select {
			case <-stop:
				return
			case <-time.After(100 * time.Millisecond):
			}
		}
	})
	defer watching.Wait()
	defer close(stop)
	call()
	return
}
