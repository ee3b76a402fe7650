package keys

import (
	"sync"

	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/circuit"
	"rpp-node/scheduler"
)

// classOfPriority translates the priorities of the circuit registry for the scheduler.
var classOfPriority = map[circuit.Priority]scheduler.Class{
	circuit.PriorityConsensus:   scheduler.Consensus,
	circuit.PriorityState:       scheduler.State,
	circuit.PriorityPruning:     scheduler.Pruning,
	circuit.PriorityTransaction: scheduler.Transaction,
}

// priorities is computed once, because an overloaded leader needs it for every job that it refuses.
var priorities = sync.OnceValue(func() map[string]circuit.Priority {
	byFamily := map[string]circuit.Priority{}
	for _, f := range circuit.Families() {
		byFamily[f.Name] = f.Priority
	}
	return byFamily
})

// ClassOf returns the scheduler's priority class for the jobs of a family. An unknown family gets
// the pruning class; its job is refused later, when the witness is read. Registered circuits get the
// lowest class.
func ClassOf(family string) scheduler.Class {
	if jobspec.KindOfFamily(family).Untrusted {
		return scheduler.Transaction
	}
	if class, ok := classOfPriority[priorities()[family]]; ok {
		return class
	}
	return scheduler.Pruning
}
