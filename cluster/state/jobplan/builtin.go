package jobplan

import (
	"sync"

	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/scheduler/costmodel"
)

// BuiltInPlanner predicts the jobs of families, and lists the plans of those jobs and of the nodes of aggregates. The zero
// value is ready, and it is safe for concurrent use.
type BuiltInPlanner struct {
	family.Predictor
	lists sync.Map // from a builtInCircuit to its costmodel.Plans
}

// builtInCircuit is all that the plans of a built-in job depend on.
type builtInCircuit struct{ family, variant, profile, hash string }

// Plans returns the list of a job that is not registered. It is nil for an import, which makes no proof.
func (p *BuiltInPlanner) Plans(sp *spec.Spec) (costmodel.Plans, error) {
	name := builtInCircuit{sp.Family, sp.Variant, sp.Profile, sp.Hash}
	if list, known := p.lists.Load(name); known {
		return list.(costmodel.Plans), nil
	}
	dimensionsOf := p.Dimensions
	switch jobspec.KindOf(sp).Key {
	case jobspec.NoKey:
		return nil, nil
	case jobspec.CompiledKey:
		dimensionsOf = aggregate.JobDimensions
	}
	dims, err := dimensionsOf(sp, 1)
	if err != nil {
		return nil, err
	}
	workload := engine.Workload{Splits: jobspec.KindOf(sp).Splittable, Dimensions: func(workers int, _ engine.KeyKind) engine.Dimensions {
		dims.Workers = workers
		return dims
	}}
	list, _ := p.lists.LoadOrStore(name, SchedulerPlans(workload.Plans()))
	return list.(costmodel.Plans), nil
}
