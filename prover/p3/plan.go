package p3

import (
	"context"
	"errors"

	"rpp-node/prover/definition"
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/ntt"
	"rpp-node/prover/system"
)

// plans lists the ways to make a proof, from the first that fits Config.MemoryLimit on.
func (c *Config) plans(s *system.System, st *Statement, keys driver.KeyKind) driver.Plans {
	plans := driver.Shape{Sys: s, Statement: st, Workers: c.cpu().Workers(), Keys: keys}.Plans(driver.Mode{})
	return plans[plans.Index(c.MemoryLimit):]
}

// keyKinds lists the kinds of key that Compile tries. No key is compact, because the circuit keeps its preprocessed
// values for Export and for the search for a broken row.
func (c *Config) keyKinds(s *system.System) []driver.KeyKind {
	if !s.HasPreprocessed() {
		return []driver.KeyKind{driver.KeyOrdinary}
	}
	st := leastShape(s)
	if definition.CheckHeights(s, st.LogHeights) == nil && c.plans(s, st, driver.KeyOrdinary|driver.KeyDivided)[0].Key == driver.KeyDivided {
		return []driver.KeyKind{driver.KeyDivided}
	}
	return []driver.KeyKind{driver.KeyOrdinary, driver.KeyDivided}
}

// leastShape returns a statement in which only the tables with preprocessed columns are tall.
func leastShape(s *system.System) *Statement {
	const shortLogHeight = 8 // enough for hiding
	st := usualShape(s.Circuit)
	for i := range s.Circuit.Tables {
		st.LogHeights[i] = max(shortLogHeight, s.FRI.LogFinalPolyLen+1)
		if t := &s.Circuit.Tables[i]; t.PrepWidth > 0 {
			st.LogHeights[i] = ntt.Log(t.PrepHeight())
		}
	}
	return st
}

// newKey commits to the preprocessed columns.
func (c *Config) newKey(s *system.System) (key *engine.Key, err error) {
	cpu := c.cpu()
	need := func(kind driver.KeyKind) demand {
		m := driver.PlanKey(s, kind).Memory(cpu.Workers())
		return demand{mapped: m.Tree + m.Building, heap: m.Heap}
	}
	err = withFirst(context.Background(), c, c.keyKinds(s), need, func(kind driver.KeyKind) (err error) {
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
func proofDemand(p driver.Plan) demand {
	f := p.Footprint
	return demand{mapped: f.Buffers, heap: 2 * (f.Heap + f.Constants)}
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
