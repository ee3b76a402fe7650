package p3

import (
	"slices"
	"testing"

	"rpp-node/prover/engine"
	"rpp-node/prover/usercircuit/shapetest/plantest"
)

// plansOf returns the plans that Prove tries for a case, and whether the limit allows any of them.
func plansOf(c plantest.Case) (_ engine.ProvingPlans, allowed bool) {
	config := Config{Threads: c.Workers, MemoryLimit: c.Limit}
	need := func(p engine.ProvingPlan) demand { return proofDemand(c.Sys, c.Statement(), p) }
	plans := config.plans(c.Sys, c.Statement(), config.keyKinds(c.Sys)[0], need)
	return plans, slices.ContainsFunc(plans, func(p engine.ProvingPlan) bool { return config.allows(need(p)) })
}

func TestCompileAndProveGetTheCommonPlan(t *testing.T) {
	const keys = engine.KeyOrdinary | engine.KeyDivided
	for _, c := range plantest.Cases(t) {
		config := Config{Threads: c.Workers, MemoryLimit: c.Limit}
		allows := func(p engine.ProvingPlan) bool { return config.allows(proofDemand(c.Sys, c.Statement(), p)) }
		all := c.Plans(keys)
		common := all.Index(c.Limit)
		plans, allowed := plansOf(c)
		if allows(all[common]) {
			c.Check(t, keys, plans[0], engine.CheckMemory(plans[0].Footprint.Peak, c.Limit))
			continue
		}
		// A program's heap has more garbage than the heap of a command, so the common plan exceeds the limit here. The
		// program then goes on in the same list, and refuses only if its own sum rules out every plan.
		if want := slices.ContainsFunc(all, allows); want && !allowed {
			t.Errorf("%+v, %d threads: %d MiB allow a common plan, but the proof is refused", c.Copy, c.Workers, c.Limit>>20)
		}
		if later := slices.IndexFunc(all[common:], allows); later >= 0 && allowed {
			got, want := plans[slices.IndexFunc(plans, allows)], all[common+later]
			if got.Mode != want.Mode {
				t.Errorf("%+v, %d threads, %d MiB: got %+v, want %+v", c.Copy, c.Workers, c.Limit>>20, got.Mode, want.Mode)
			}
		}
	}
}

// The limit of each case is the least with which the fastest plan is allowed.
func TestLeanerPlanNeverCausesARefusal(t *testing.T) {
	for _, c := range plantest.Cases(t) {
		key := engine.PlanKey(c.Sys, engine.KeyOrdinary).Memory(c.Workers)
		proof := proofDemand(c.Sys, c.Statement(), c.Plans(engine.KeyOrdinary)[0])
		c.Limit = max(key.Heap+key.Tree+key.Building, proof.mapped+proof.heap)
		if plans, allowed := plansOf(c); !allowed {
			t.Errorf("%+v, %d threads: %d MiB allow no plan with key %d", c.Copy, c.Workers, c.Limit>>20, plans[0].Key)
		}
	}
}
