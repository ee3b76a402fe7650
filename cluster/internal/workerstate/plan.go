package workerstate

import (
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/engine"
)

// A device can make the same proof in several ways, which differ in time and memory. A plan names one of them: a kind
// of proving key, and a mode (for example on a GPU, or split among devices). The scheduler chooses a plan, and the
// leader names it in the grant, the message that assigns a job to a device. The device's work on that job is a Part.
//
// A later release may add plans. Each worker therefore lists the plans that it knows in its Hello, the message that
// opens its session with the leader. A grant has no plan only while a new leader has not yet computed the job's plans.
// The device then makes the circuit's default key.

// knownPlans returns the bit masks of the key kinds and modes that this release supports, for the worker's Hello.
func knownPlans() *internalv1.Plan {
	return &internalv1.Plan{Key: uint32(engine.AnyKey), Mode: uint32(engine.AnyMode)}
}

// supportsPlan reports whether this release can follow a grant's plan.
func supportsPlan(plan *internalv1.Plan) bool {
	if plan == nil {
		return true
	}
	// The first test refuses unknown bits, and the second refuses a value that names no kind of key.
	knownKey := plan.Key&^uint32(engine.AnyKey) == 0 && engine.KeyKind(plan.Key).Name() != ""
	return knownKey && plan.Mode&^uint32(engine.AnyMode) == 0
}

// KeyKind returns the kind of key that the plan demands, or 0 for the device's default. Only a circuit that a user has
// registered has a choice of keys, so any other circuit gives 0 too.
func (p *Part) KeyKind() engine.KeyKind {
	if jobspec.KindOf(p.Spec).Key != jobspec.RegisteredKey {
		return 0
	}
	return engine.KeyKind(p.plan.GetKey())
}
