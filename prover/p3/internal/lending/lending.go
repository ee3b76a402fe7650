package lending

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/system"
)

// ErrNoGPU is wrapped by the error of a call that requires a GPU, but cannot have it.
var ErrNoGPU = errors.New("p3: the GPU cannot make the proof")

// Device is an open GPU.
type Device interface {
	shard.Accelerator
	// Test runs the known-answer test of a system's kernels, unless they have passed it. A difference wraps shard.ErrWrong.
	Test(*system.System) error
	// Takeover returns the reason why the CPU has taken a job over since the last call, or "".
	Takeover() string
	Wipe()
	Close() error
}

// GPU is an open GPU, which any number of circuits and goroutines may share. Their proofs take turns.
type GPU struct {
	turn     chan Device // holds the device while no call uses it
	unusable string      // guarded by the turn

	proofs, fallbacks atomic.Uint64
}

// Statistics counts the proofs of the circuits that have a GPU.
type Statistics struct {
	Proofs    uint64 // that the GPU has made
	Fallbacks uint64 // that the CPU has made or finished instead
}

// New returns a GPU that owns the device.
func New(d Device) *GPU {
	g := &GPU{turn: make(chan Device, 1)}
	g.turn <- d
	return g
}

// Statistics returns the counts so far.
func (g *GPU) Statistics() Statistics { return Statistics{g.proofs.Load(), g.fallbacks.Load()} }

// Close waits for the running proof, and then wipes and frees the GPU's memory. It may be called again.
func (g *GPU) Close() error {
	d := <-g.turn
	defer func() { g.turn <- d }()
	g.unusable = "the GPU is closed"
	return d.Close()
}

// Call is one proof of a circuit that has a GPU.
type Call struct {
	System *system.System
	// Obstacle is the reason why the proof cannot begin on the GPU, or empty.
	Obstacle string
	// Required makes the call fail rather than use the CPU.
	Required bool
	// Prove makes the proof, on the CPU if the accelerator is nil. It calls stop before each step.
	Prove func(a shard.Accelerator, stop func() error) ([]byte, error)
}

// test returns the reason why the device must not prove a system, or "". The caller has the turn.
func (g *GPU) test(d Device, s *system.System) string {
	if g.unusable != "" {
		return g.unusable
	}
	if err := d.Test(s); errors.Is(err, shard.ErrWrong) {
		g.unusable = err.Error()
	}
	return g.unusable
}

// Run makes the proof of a call. If the CPU has made it, the result includes the reason.
func Run(ctx context.Context, g *GPU, c Call) (proof []byte, reason string, err error) {
	stop := func() error {
		if c.Required && reason != "" {
			return fmt.Errorf("%w: %s", ErrNoGPU, reason)
		}
		return ctx.Err()
	}
	var d Device
	if reason = c.Obstacle; reason == "" {
		select {
		case d = <-g.turn:
		case <-ctx.Done():
			return nil, "", ctx.Err()
		}
		if reason = g.test(d, c.System); reason != "" {
			g.turn <- d
		}
	}
	if reason != "" {
		proof, err = c.Prove(nil, stop)
	} else {
		defer func() { g.turn <- d }()
		defer d.Wipe()
		proof, err = c.Prove(d, func() error {
			reason = cmp.Or(reason, d.Takeover())
			return stop()
		})
		reason = cmp.Or(reason, d.Takeover())
		if errors.Is(err, shard.ErrWrong) {
			g.unusable = err.Error()
		}
	}
	switch err = cmp.Or(err, stop()); {
	case err != nil:
		return nil, "", err
	case reason != "":
		g.fallbacks.Add(1)
	default:
		g.proofs.Add(1)
	}
	return proof, reason, nil
}
