package pipe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"rpp-node/cmd/internal/gpus"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/gpu"
)

// gpuJob is a proof for which the GPU was chosen.
type gpuJob struct {
	scheme   gpu.Scheme
	bytes    int64 // of the proof's memory
	required bool  // the call fails rather than use the CPU
	prove    func(dev shard.Accelerator, beforeStep func() error) ([]byte, error)
}

// refuseCPU is the error of a call that requires the GPU, but cannot have it.
func refuseCPU(reason string) error {
	return fmt.Errorf("%w can make the proof: %s", gpu.ErrAbsent, reason)
}

// leaveGPU tells the client why the CPU makes its proof, or returns the error of a call that requires the GPU.
func (c *call) leaveGPU(reason string, required bool) error {
	if required {
		return refuseCPU(reason)
	}
	c.notify(engine.CPUFallbackNotice(reason))
	return nil
}

// problem returns the reason why calls do not use the GPU, or nil.
func (g *GPU) problem() error {
	if reason := g.unusable.Load(); reason != nil {
		return *reason
	}
	return nil
}

// reserveDevice is reserve with the GPU, if the request can have it.
func (c *call) reserveDevice(q *request) (reservation, error) {
	if c.GPU == nil || q.action == actionCheck {
		return c.reserve(q, engine.Mode{})
	}
	problem := c.GPU.problem()
	if waits := q.requiresGPU && errors.Is(problem, errSlowOpen); problem != nil && !waits {
		if err := c.leaveGPU(problem.Error(), q.requiresGPU); err != nil {
			return reservation{}, err
		}
		return c.reserve(q, engine.Mode{})
	}
	r, err := c.reserve(q, engine.Mode{GPU: true})
	if err == nil && !r.GPU && q.requiresGPU {
		err = refuseCPU(strings.TrimPrefix(r.Notice, engine.CPUFallbackNotice("")))
	}
	return r, err
}

// acquire waits for a call's turn. It returns an error instead if the GPU is unusable, or if the client has gone.
func (g *GPU) acquire(client context.Context, required bool) (GPUDevice, error) {
	g.startOpening()
	opened := g.settled
	if required {
		opened = g.openEnded
	}
	select {
	case <-opened:
	case <-time.After(gpuStepTimeout):
		return nil, errGPUHangs
	case <-client.Done():
		return nil, client.Err()
	}
	if problem := g.problem(); problem != nil {
		return nil, problem
	}
	select {
	case dev := <-g.turn:
		problem := g.problem() // The GPU may have failed another call while this call waited.
		if problem == nil {
			return dev, nil
		}
		g.turn <- dev
		return nil, problem
	case <-g.lost: // The call that has the turn is finishing on the CPU.
		return nil, g.problem()
	case <-client.Done():
		return nil, client.Err()
	}
}

// prepare waits for a turn in which the GPU has not failed the known-answer test of the job.
func (g *GPU) prepare(client context.Context, job gpuJob) (prepared *gpuTurn, err error) {
	dev, err := g.acquire(client, job.required)
	if err != nil {
		return nil, err
	}
	t := g.beginTurn(client, dev, job.bytes)
	defer func() {
		if prepared == nil { // The test may also have panicked.
			t.end()
		}
	}()
	if err := gpus.CheckEarly(dev, job.scheme); err != nil {
		g.unusable.Store(&err)
		return nil, err
	}
	return t, nil
}

// onGPU waits for the GPU, and proves with it. A GPU that has computed a wrong result is not chosen again.
func (c *call) onGPU(client context.Context, job gpuJob) ([]byte, error) {
	t, err := c.GPU.prepare(client, job)
	if err != nil {
		refusal := c.leaveGPU(err.Error(), job.required)
		// A proof that is stopped before its first step gives the traces back.
		return job.prove(nil, func() error { return cmp.Or(client.Err(), refusal) })
	}
	defer func() { go t.end() }() // The client need not wait for the wiping.
	if c.mapping != nil {
		c.mapping.pinIfReused(t.dev)
	}
	var reason string // why the CPU has taken over
	noteTakeover := func() {
		u := t.dev.Usage()
		reason = cmp.Or(reason, u.Failure, u.Declined)
		c.GPU.noteLoss(t.dev)
	}
	proof, err := job.prove(t.dev, func() error {
		t.secondsInStep.Store(0)
		if noteTakeover(); reason != "" && job.required {
			return refuseCPU(reason)
		}
		return client.Err()
	})
	if errors.Is(err, shard.ErrWrong) {
		c.GPU.unusable.Store(&err)
	}
	if noteTakeover(); reason != "" {
		if refusal := c.leaveGPU(reason, job.required); refusal != nil {
			return nil, cmp.Or(err, refusal)
		}
	} else if err == nil {
		c.GPU.hasProved.Store(true)
		c.origin.gpu = c.GPU.name
	}
	return proof, err
}
