package harness

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/cmd/simnet/internal/summary"
)

// operationTimeout is when one step of an operation, with what follows from it, has failed.
const operationTimeout = 2 * time.Minute

// operating is an operation on a cluster that goes on proving.
type operating struct {
	*load
	pulse   pulse
	voters  []*client.Client // of one voter each
	busy    sync.WaitGroup
	latest  atomic.Pointer[asked]
	summary *summary.Operation
	soaked  int64 // memory after the first part of a soak

	enough    atomic.Bool // the operation is over
	disturbed atomic.Bool // some node is not well, on purpose

	mu     sync.Mutex
	runs   []summary.Run // guarded by mu
	spread []float64     // guarded by mu; ms until all voters know a release
}

// operation does to the cluster what the scenario says while it proves quorums, and returns a
// summary that has been written.
func (r *Run) operation(ctx context.Context) (*summary.Operation, error) {
	began := time.Now()
	l, err := r.ready(ctx)
	if err != nil {
		return nil, &StartError{err}
	}
	o := &operating{load: l, summary: &summary.Operation{
		Kind: summary.KindOperation, Name: r.Scenario.Name, Validators: r.Scenario.Consensus.Validators, Seed: r.Scenario.Consensus.Seed,
		SummaryPath: r.summaryName(),
		CSVPath:     r.tableName(),
		Failures:    []string{}, Environment: r.environment(l, began),
	}}
	err = o.run(ctx)
	for _, v := range o.voters {
		v.Close()
	}
	if err := errors.Join(err, l.close()); err != nil {
		return nil, err
	}
	s := o.summary
	s.Fill(o.runs, o.spread)
	s.Environment.Seconds = time.Since(began).Seconds()
	s.Resources = usage(time.Since(began))
	return s, r.write(s, s.SummaryPath, s.CSVPath, o.runs)
}

// run has quorums proved, several at a time, until the operation is over.
func (o *operating) run(ctx context.Context) error {
	if err := o.callVoters(); err != nil {
		return err
	}
	within, cancel := context.WithCancel(ctx)
	defer cancel()
	quorums := make(chan *asked)
	for range o.Scenario.Cluster.Workers + 1 {
		o.busy.Go(func() {
			for a := range quorums {
				o.proveOne(within, a)
			}
		})
	}
	over := make(chan error, 1)
	go func() {
		err := o.operate(within)
		if err != nil {
			cancel()
		}
		o.enough.Store(true)
		over <- err
	}()
	var err error
	s := o.summary
	for ; within.Err() == nil && (!o.enough.Load() || s.Runs < o.Scenario.Consensus.Runs); s.Runs++ {
		var a *asked
		if a, err = o.ask(s.Runs); err != nil {
			cancel()
			break
		}
		o.latest.Store(a)
		quorums <- a
	}
	close(quorums)
	o.busy.Wait()
	if failed := <-over; err == nil {
		err = failed
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

// callVoters has a client for each voter alone.
func (o *operating) callVoters() error {
	addresses, data := o.cluster.member.Voters, o.Data
	if c := o.cluster.local; c != nil {
		addresses, data = c.Addresses(), o.cluster.data
	}
	for _, a := range addresses {
		v, err := client.Open(data, a)
		if err != nil {
			return err
		}
		o.voters = append(o.voters, v)
	}
	return nil
}

// proveOne has one quorum proved, and finds out when the voters know.
func (o *operating) proveOne(ctx context.Context, a *asked) {
	began := time.Now()
	made, err := o.prove(ctx, a, func(id client.ID) {
		o.busy.Go(func() { o.follow(ctx, id) })
	})
	o.mu.Lock()
	defer o.mu.Unlock()
	if err != nil {
		o.summary.Failures = append(o.summary.Failures, fmt.Sprintf("run %d: %v", a.run, err))
		return
	}
	o.runs = append(o.runs, *made)
	o.pulse.beat(began, began.Add(time.Duration(made.ReleaseMS*float64(time.Millisecond))))
}

// late is when a voter that has not heard of a release counts as one that hears of it then.
const late = 5 * time.Second

// follow measures how long it takes from the first voter that knows of a job's release to the
// last, while all of them are well.
func (o *operating) follow(ctx context.Context, id client.ID) {
	ctx, cancel := context.WithTimeout(ctx, jobTimeout)
	defer cancel()
	disturbed := o.disturbed.Load()
	known := make(chan time.Time, len(o.voters))
	for _, v := range o.voters {
		go func() {
			job, err := v.Watch(ctx, id, nil)
			if err == nil && job.State == rppv1.JobState_JOB_STATE_RELEASED {
				known <- time.Now()
			}
		}()
	}
	var first time.Time
	var spread time.Duration
	var timeout <-chan time.Time
	for heard := 0; heard < len(o.voters); heard++ {
		select {
		case at := <-known:
			if first.IsZero() {
				first, timeout = at, time.After(late)
			}
			spread = max(spread, at.Sub(first))
		case <-timeout:
			heard, spread = len(o.voters), late
		case <-ctx.Done():
			return
		}
	}
	if disturbed || o.disturbed.Load() {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.spread = append(o.spread, millis(spread))
}
