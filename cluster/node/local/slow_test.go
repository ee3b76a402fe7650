package local

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/prover/platform/testenv"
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

// prove submits a batch of new jobs, 16 at a time, and returns when all are released.
func (c *slowCluster) prove(jobs int) {
	next := make(chan []byte, jobs)
	for range jobs {
		next <- sampleWitness(c.t, c.seed)
		c.seed++
	}
	close(next)
	validator := c.validator(c.ctx, c.t, "acme")
	var clients sync.WaitGroup
	for range 16 {
		clients.Go(func() {
			for witness := range next {
				if err := release(c.ctx, validator, witness); err != nil {
					c.t.Error(err)
					return
				}
			}
		})
	}
	clients.Wait()
}

// release submits a witness and waits for its release.
func release(ctx context.Context, v *caller.Caller, witness []byte) error {
	resp, err := v.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: sampleFamily, Witness: witness})
	if err != nil {
		return api.FromError(err)
	}
	j, err := v.Watch(ctx, [32]byte(resp.Job.Id), func(*rppv1.Job) error { return nil })
	if err == nil && j.State != rppv1.JobState_JOB_STATE_RELEASED {
		err = fmt.Errorf("job %x is %s: %s %s", j.Id, j.State, j.Code, j.Reason)
	}
	return err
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
