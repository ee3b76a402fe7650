package p3

import (
	"context"
	"errors"
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/system"
)

// plans lists the ways to make a proof, from the first whose whole process fits Config.MemoryLimit on. That limit bounds
// only what a call adds, so the faster plans are listed too if the call would otherwise be refused.
func (c *Config) plans(s *system.System, st *Statement, keys engine.KeyKind, need func(engine.ProvingPlan) demand) engine.ProvingPlans {
	all := engine.Dimensions{Sys: s, Statement: st, Workers: c.cpu().Workers(), Keys: keys}.Plans(engine.Mode{GPU: c.GPU != nil})
	lean := all[all.Index(c.MemoryLimit):]
	allowed := func(p engine.ProvingPlan) bool { return c.allows(need(p)) }
	if !slices.ContainsFunc(lean, allowed) && slices.ContainsFunc(all, allowed) {
		return all
	}
	return lean
}

// keyKinds lists the kinds of key that Compile tries. No key is compact, because the circuit keeps its preprocessed
// values for Export and for the search for a broken row.
//
// A divided key makes each proof add its cosets. It is therefore the first choice only if all proofs are known to fit with it.
func (c *Config) keyKinds(s *system.System) []engine.KeyKind {
	if !s.HasPreprocessed() {
		return []engine.KeyKind{engine.KeyOrdinary}
	}
	if st := onlyShape(s); st != nil && !c.BlindBuses {
		need := func(p engine.ProvingPlan) demand { return proofDemand(s, st, p) }
		plans := c.plans(s, st, engine.KeyOrdinary|engine.KeyDivided, need)
		allowed := func(p engine.ProvingPlan) bool { return p.Key == engine.KeyDivided && c.allows(need(p)) }
		if plans[0].Key == engine.KeyDivided && slices.ContainsFunc(plans, allowed) {
			return []engine.KeyKind{engine.KeyDivided, engine.KeyOrdinary}
		}
	}
	return []engine.KeyKind{engine.KeyOrdinary, engine.KeyDivided}
}

// onlyShape returns the shape of all statements of a circuit, or nil if a statement chooses a height or a period.
func onlyShape(s *system.System) *Statement {
	st := usualShape(s.Circuit)
	for i := range s.Circuit.Tables {
		t := &s.Circuit.Tables[i]
		if t.PrepWidth == 0 || t.Periodic > 0 {
			return nil
		}
		st.LogHeights[i] = ntt.Log(t.PrepHeight())
	}
	if definition.CheckHeights(s, st.LogHeights) != nil {
		return nil
	}
	return st
}

// newKey commits to the preprocessed columns.
func (c *Config) newKey(s *system.System) (key *engine.Key, err error) {
	cpu := c.cpu()
	need := func(kind engine.KeyKind) demand {
		m := engine.PlanKey(s, kind).Memory(cpu.Workers())
		return demand{mapped: m.Tree + m.Building, heap: m.Heap}
	}
	err = withFirst(context.Background(), c, c.keyKinds(s), need, func(kind engine.KeyKind) (err error) {
		addSalts(s)
		key, err = engine.BuildKey(s, kind, cpu)
		if err == nil {
			key.Shrink()
		}
		return err
	})
	return key, err
}

// proofDemand is the memory that a proof adds to its key and its traces. At the collector's default pace, the Go
// heap has as much garbage as live data.
func proofDemand(s *system.System, st *Statement, p engine.ProvingPlan) demand {
	var constants int64
	for _, h := range st.LogHeights {
		constants += 2 * ntt.ConstantBytes(h+s.LogCosets())
	}
	return demand{mapped: p.Footprint.Buffers, heap: 2 * (p.Footprint.Heap + min(constants, ntt.MaxConstantBytes)), secret: s.Hides()}
}

// withFirst is Config.withMemory for the first of several ways whose demand is granted.
func withFirst[T any](ctx context.Context, c *Config, ways []T, need func(T) demand, work func(T) error) (err error) {
	for _, way := range ways {
		begun := false
		err = c.withMemory(ctx, need(way), func() error {
			begun = true
			return work(way)
		})
		if begun || !errors.Is(err, ErrMemory) {
			break
		}
	}
	return err
}
