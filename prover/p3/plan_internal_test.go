package p3

import (
	"slices"
	"testing"

	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/shapetest/plantest"
)

// plansOf returns the plans that Prove tries for a case, and whether the limit allows any of them.
func plansOf(c plantest.Case) (_ driver.Plans, allowed bool) {
	config := Config{Threads: c.Workers, MemoryLimit: c.Limit}
	need := func(p driver.Plan) demand { return proofDemand(c.Sys, c.Statement(), p) }
	plans := config.plans(c.Sys, c.Statement(), config.keyKinds(c.Sys)[0], need)
	return plans, slices.ContainsFunc(plans, func(p driver.Plan) bool { return config.allows(need(p)) })
}

func TestCompileAndProveGetTheCommonPlan(t *testing.T) {
	const keys = driver.KeyOrdinary | driver.KeyDivided
	var compared int
	for _, c := range plantest.Cases(t) {
		// A program's heap has more garbage than the heap of a command, so the common plan may exceed the limit here.
		all := c.Plans(keys)
		if config := (Config{MemoryLimit: c.Limit}); !config.allows(proofDemand(c.Sys, c.Statement(), all[all.Index(c.Limit)])) {
			continue
		}
		compared++
		plans, _ := plansOf(c)
		c.Check(t, keys, plans[0], engine.CheckMemory(plans[0].Footprint.Peak, c.Limit))
	}
	t.Log(compared)
	if compared < 150 {
		t.Errorf("only %d cases were compared", compared)
	}
}

// The limit of each case is the least with which the fastest plan is allowed.
func TestLeanerPlanNeverCausesARefusal(t *testing.T) {
	for _, c := range plantest.Cases(t) {
		key := driver.PlanKey(c.Sys, driver.KeyOrdinary).Memory(c.Workers)
		proof := proofDemand(c.Sys, c.Statement(), c.Plans(driver.KeyOrdinary)[0])
		c.Limit = max(key.Heap+key.Tree+key.Building, proof.mapped+proof.heap)
		if plans, allowed := plansOf(c); !allowed {
			t.Errorf("%+v, %d threads: %d MiB allow no plan with key %d", c.Copy, c.Workers, c.Limit>>20, plans[0].Key)
		}
	}
}
