package plantest

import (
	"math/rand/v2"
	"testing"

	"rpp-node/prover/engine"
	"rpp-node/prover/system"
	"rpp-node/prover/usercircuit/shapetest"
)

// Case is a shape and a memory limit. Every entry point must choose the same plan for it. The entry points lie in
// different packages, so each has a test that compares its choice with Want.
type Case struct {
	shapetest.Copy
	Sys     *system.System
	Workers int
	Limit   int64
}

// Cases returns the same 200 random cases at each call. Their limits lie around and between the needs of their plans.
func Cases(tb testing.TB) (cases []Case) {
	const mostBytes = 600 << 20 // A command also obeys the machine's free memory.
	random := rand.New(rand.NewPCG(1, 2))
	for len(cases) < 200 {
		c := Case{Workers: 1 + random.IntN(8)}
		c.Copy = shapetest.Copy{LogRows: 10 + random.IntN(8), LogBlowup: 1 + random.IntN(4), Hides: random.IntN(4) == 0}
		widest := 1 << (22 - c.LogRows) / 2
		c.Width = 1 + random.IntN(widest)
		c.PrepWidth = min(random.IntN(5), 1) * (1 + random.IntN(widest))
		c.Sys = c.Body(tb)
		plans := c.Plans(engine.AnyKey)
		c.Limit = plans[random.IntN(len(plans))].Footprint.Peak * int64(95+random.IntN(20)) / 100
		if c.Limit <= mostBytes {
			cases = append(cases, c)
		}
	}
	return cases
}

// Plans lists the plans of the case that have one of these kinds of key.
func (c Case) Plans(keys engine.KeyKind) engine.ProvingPlans {
	return engine.Dimensions{Sys: c.Sys, Statement: c.Statement(), Workers: c.Workers, Keys: keys}.Plans(engine.Mode{})
}

// Want returns the first of those plans that fits the limit, or false.
func (c Case) Want(keys engine.KeyKind) (engine.ProvingPlan, bool) {
	for _, p := range c.Plans(keys) {
		if engine.Fits(p.Footprint.Peak, c.Limit) {
			return p, true
		}
	}
	return engine.ProvingPlan{}, false
}

// Check compares the choice of an entry point, or its refusal, with Want.
func (c Case) Check(t *testing.T, keys engine.KeyKind, got engine.ProvingPlan, refusal error) {
	t.Helper()
	want, fits := c.Want(keys)
	if fits != (refusal == nil) || fits && (got.Mode != want.Mode || got.Key != want.Key) {
		t.Errorf("%+v, %d threads, %d MiB: got %+v with key %d (%v), want %+v with key %d (fits: %t)",
			c.Copy, c.Workers, c.Limit>>20, got.Mode, got.Key, refusal, want.Mode, want.Key, fits)
	}
}
