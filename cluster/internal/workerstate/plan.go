package workerstate

import (
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/engine"
)

// A device can make the same proof in several ways, which differ in time and memory. A plan names one of them: a kind
// of proving key, and a mode (for example on a GPU, or split among devices). The scheduler chooses a plan, and the
// leader names it in the grant, the message that assigns a job to a device. The device's work on that job is a Part.
//
// A worker of an older release may not know a plan. Each worker therefore lists the plans that it knows in its Hello,
// the message that opens its session with the leader. A plan that a worker would use even if it ignored the name is
// marked as implied, and is safe to send to any worker:
//
//	the grant's plan   is the plan supported?                kind of key for a user's circuit
//	none, or implied   yes                                   the device's default
//	explicit           only if its key and mode are known    the plan's

// knownPlans returns the bit masks of the key kinds and modes that this release supports, for the worker's Hello.
func knownPlans() *internalv1.Plan {
	return &internalv1.Plan{Key: uint32(engine.AnyKey), Mode: uint32(engine.AnyMode)}
}

// isExplicitPlan reports whether a grant has a plan that is not implied.
func isExplicitPlan(plan *internalv1.Plan) bool { return plan != nil && !plan.Implied }

// supportsPlan reports whether this release can follow a grant's plan.
func supportsPlan(plan *internalv1.Plan) bool {
	if !isExplicitPlan(plan) {
		return true
	}
	// The first test refuses unknown bits, and the second refuses a value that names no kind of key.
	knownKey := plan.Key&^uint32(engine.AnyKey) == 0 && engine.KeyKind(plan.Key).Name() != ""
	return knownKey && plan.Mode&^uint32(engine.AnyMode) == 0
}

// KeyKind returns the kind of key that the plan demands, or 0 for the device's default. An implied plan gives 0, so
// that its grant shares a cached key with grants that have no plan. Only a circuit that a user has registered has a
// choice of keys, so any other circuit gives 0 too.
func (p *Part) KeyKind() engine.KeyKind {
	if !isExplicitPlan(p.plan) || jobspec.KindOf(p.Spec).Key != jobspec.RegisteredKey {
		return 0
	}
	return engine.KeyKind(p.plan.Key)
}
