package local

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker"
	"rpp-node/prover/definition"
)

// circuitsUnderKills proves jobs of ten circuits, which the clients register at first use. A worker and the leader
// are killed while half of the jobs have been submitted and devices are proving some of them. Every job must be
// released exactly once.
func (w *world) circuitsUnderKills(ctx context.Context, t *testing.T, jobs int) {
	const circuitCount, clientCount = 10, 6
	w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
	all := goldens(t)
	for i := 0; len(all) < circuitCount; i++ { // one more query makes another circuit
		g, s := all[i], all[i].system(t)
		s.FRI.NumQueries++
		g.Circuit = must(caller.NewCircuit(definition.Encode(s)))(t)
		all = append(all, g)
	}
	requests := make(chan caller.CircuitRequest, jobs)
	for i := range jobs {
		requests <- all[i%circuitCount].job(t, i)
	}
	close(requests)

	// From the middle on, devices keep their results until the kills are over. The first such device names the victim.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	busy := make(chan string, 1)
	killed, letGo := context.WithCancel(ctx)
	defer letGo()
	w.rules.set(func(device string, _ *worker.Task, _ *worker.Result) error {
		if len(requests) <= jobs/2 {
			select {
			case busy <- device:
			default:
			}
			<-killed.Done()
		}
		return nil
	})
	defer w.rules.set(nil)

	acme, before := w.validator(ctx, t, "acme"), w.status(ctx, t).Queue.Released
	var clients sync.WaitGroup
	for range clientCount {
		clients.Go(func() {
			for r := range requests {
				if err := proveDespiteKills(ctx, acme, r); err != nil {
					t.Errorf("%s: %v", r.Name, err)
					cancel()
					return
				}
			}
		})
	}
	select {
	case device := <-busy:
		victim, leader := device[:len(device)-len("/0")], w.leaderName(ctx, t)
		err := w.Kill(leader)
		letGo() // a node cannot end while its device is held
		if err := errors.Join(err, w.Kill(victim), w.Restart(ctx, leader), w.Restart(ctx, victim)); err != nil {
			t.Error(err)
		}
	case <-ctx.Done():
	}
	if clients.Wait(); t.Failed() {
		return
	}
	if got := w.status(ctx, t).Queue.Released - before; got != uint64(jobs) {
		t.Errorf("%d releases of %d jobs", got, jobs)
	}
	if got := len(circuitsOf(ctx, t, acme)); got != circuitCount {
		t.Errorf("%d circuits are registered, want %d", got, circuitCount)
	}
}

// proveDespiteKills repeats a submission until the cluster has accepted it. It never submits an accepted job again,
// so a job that is lost is an error.
func proveDespiteKills(ctx context.Context, c *caller.Caller, r caller.CircuitRequest) error {
	for {
		resp, err := c.SubmitCircuit(ctx, r)
		if err == nil {
			_, _, err = finishCircuit(ctx, c, r.Circuit, resp.Job.Id)
			return err
		}
		if ctx.Err() != nil || fault.Of(err).Kind != fault.Unavailable {
			return fmt.Errorf("submit: %w", err)
		}
	}
}
