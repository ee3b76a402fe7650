//go:build linux

package process

import (
	"context"
	"fmt"
	"sync"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// probeTimeout is how long the first probe waits for an answer, before the next probe asks another node. Later probes
// wait longer, so that a slow machine can answer too.
const probeTimeout = time.Second

// tally counts what was done to clusters, and how they stood it.
type tally struct {
	mu                                   sync.Mutex // guards the rest
	scenarios, kills, partitions, pauses int
	diskFull, bitFlips                   int
	lost, wrong                          int
}

func (t *tally) count(n *int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	*n++
}

// recovered waits until the cluster accepts a job after what has just happened, and writes
// down how long that took.
func (r *rig) recovered(what string, args ...any) time.Duration {
	return r.recoveredSince(time.Now(), what, args...)
}

// recoveredSince does so after what happened a while ago. The job is one that is known
// already: accepting it takes all that accepting takes, but no proof is made.
func (r *rig) recoveredSince(since time.Time, what string, args ...any) time.Duration {
	c := r.callAt(tenants[0], r.addresses(r.random.IntN(voterCount))...)
	body := witness(r.load.size, 1)
	for time.Since(since) < waitTimeout {
		ctx, cancel := context.WithTimeout(r.t.Context(), probeTimeout+time.Since(since)/10)
		_, err := c.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: family, Witness: body, IdempotencyKey: "probe"})
		cancel()
		if err == nil {
			took := time.Since(since)
			r.t.Logf("%s: accepted again after %v", fmt.Sprintf(what, args...), took.Round(time.Millisecond))
			return took
		}
		if r.t.Context().Err() != nil {
			r.t.Fatal(api.FromError(err))
		}
		time.Sleep(20 * time.Millisecond)
	}
	r.t.Fatalf("%s: nothing is accepted for %s", fmt.Sprintf(what, args...), waitTimeout)
	return 0
}
