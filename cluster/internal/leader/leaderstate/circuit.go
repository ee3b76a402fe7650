package leaderstate

import (
	"strings"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/definition/spec"
)

// joinRateKey is the rate key (see rateKey) that is assumed for all nodes of an aggregation that have not been
// submitted yet. An aggregation combines proofs through a tree of recursive proofs, its nodes.
const joinRateKey = fsm.AggregateFamily + "/join"

// rateKey returns the key under which the scheduler tracks a device's proving speed for this statement. Jobs with the
// same key are assumed to run at the same number of trace cells per second.
//
//   - The nodes of aggregations have one key for each kind of recursion program.
//   - Each variant of a built-in circuit has its own key.
//   - All registered (user-defined) circuits with the same field and hash suite share a key, so a new circuit needs no
//     calibration and adds no key.
func rateKey(p *fsm.Statement) string {
	kind := jobspec.KindOfJob(p)
	if kind.Recursive {
		program, _, _ := strings.Cut(p.Variant, "/")
		return fsm.AggregateFamily + "/" + program
	}
	if kind.Key == jobspec.DerivedKey { // a built-in circuit
		return p.VariantID.String()
	}
	sp, err := spec.Decode(p.Spec)
	if err != nil {
		return fsm.RegisteredFamily
	}
	return fsm.RegisteredFamily + "/" + sp.Field + "/" + sp.Hash
}

// circuitOf returns the registration of a job's circuit, or the zero value if the job has none.
func (t *Term) circuitOf(j *fsm.Job) fsm.Circuit {
	if jobspec.KindOfJob(&j.Statement).Key != jobspec.RegisteredKey {
		return fsm.Circuit{}
	}
	var c fsm.Circuit
	t.cfg.State.View(func(s *fsm.State) { c, _ = s.CircuitOf(j) })
	return c
}
