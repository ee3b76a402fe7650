package local

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/platform/testenv/paired"
)

// slowed is a device that takes ten times as long while a switch is on.
type slowed struct {
	worker.Device
	on *atomic.Bool
}

func (s slowed) Run(ctx context.Context, t *worker.Task, begin func(string)) (*worker.Result, error) {
	began := time.Now()
	r, err := s.Device.Run(ctx, t, begin)
	if err == nil && s.on.Load() {
		select {
		case <-time.After(9 * time.Since(began)):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return r, err
}

// slowCluster has four workers, of which the last can become ten times slower.
type slowCluster struct {
	*world
	t    *testing.T
	ctx  context.Context
	slow atomic.Bool
	seed uint64 // of the next job
}

func newSlowCluster(t *testing.T) *slowCluster {
	c := &slowCluster{t: t}
	c.ctx, c.world = start(t, 3, 4, func(o *Options) {
		fast := o.Device
		o.Device = func(ctx context.Context, node string, i int) (worker.Device, error) {
			d, err := fast(ctx, node, i)
			if err != nil || node != "worker-4" {
				return d, err
			}
			return slowed{d, &c.slow}, nil
		}
	})
	c.prove(12) // warm
	return c
}

// prove returns the time that a batch of new jobs takes.
func (c *slowCluster) prove(jobs int) time.Duration {
	all := witnesses(c.t, seedsFrom(c.seed, jobs))
	c.seed += uint64(jobs)
	return throughput(c.ctx, c.t, c.validator(c.ctx, c.t, "acme"), all)
}

// TestSlowWorkerGate makes one of four real workers ten times slower. All jobs must be released, and some must be stolen.
// TestSlowWorkerCostsLittle in cluster/test/sim limits the delay, in virtual time.
func TestSlowWorkerGate(t *testing.T) {
	testenv.Gate(t, "gate-slow")
	c, jobs := newSlowCluster(t), max(testenv.Scaled(t, 200), 40)
	c.slow.Store(true)
	// A new leader counts from zero, so an election makes a further batch necessary.
	for !t.Failed() {
		term, before := steals(c.ctx, t, c.Cluster)
		c.prove(jobs)
		last, after := steals(c.ctx, t, c.Cluster)
		if last == term {
			fmt.Printf("slow jobs=%d steals=%d\n", jobs, after-before)
			if after == before {
				t.Error("nothing was stolen from the slow worker")
			}
			return
		}
	}
}

// TestMeasureSlowWorker compares a batch in which a worker becomes slow after a quarter of the time with an even batch.
func TestMeasureSlowWorker(t *testing.T) {
	paired.Only(t)
	const jobs = 200
	c := newSlowCluster(t)
	c.ctx = t.Context() // The number of pairs has no limit.
	quarter := c.prove(jobs / 4)
	slow := func() paired.Times {
		defer c.slow.Store(false)
		defer time.AfterFunc(quarter, func() { c.slow.Store(true) }).Stop()
		return paired.Times{"batch": c.prove(jobs)}
	}
	paired.Run(t, slow, func() paired.Times { return paired.Times{"batch": c.prove(jobs)} })
}

// steals counts those of the leader's term in the cluster's status, where each must have
// its reason.
func steals(ctx context.Context, t *testing.T, c *Cluster) (term, count uint64) {
	t.Helper()
	var s *rppv1.StatusResponse
	poll.Until(ctx, t, "the leader's status", poll.DefaultLimit, func() (err error) {
		n := c.Leader()
		if n == nil {
			return errors.New("no leader")
		}
		s, err = n.ClusterStatus(ctx)
		return err
	})
	for _, d := range s.Decisions {
		if strings.HasPrefix(d.Kind, "steal") && d.Reason == "" {
			t.Errorf("a steal without a reason: %v", d)
		}
	}
	return s.Term, s.Queue.Steals
}
