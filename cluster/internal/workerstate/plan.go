package workerstate

import (
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/driver"
)

// A grant is the leader's message that assigns a job to a device, and a Part is the device's work on that job. A grant
// may carry a plan.
//
// A plan says how a device makes a proof: with which kind of proving key, and in which mode (for example on a GPU, or
// split). No plan changes the bytes of the proof. A plan is implied if the device would choose it anyway.

// knownPlans returns the bit masks of the key kinds and modes that this release supports, for the worker's Hello.
func knownPlans() *internalv1.Plan {
	return &internalv1.Plan{Key: uint32(driver.AnyKey), Mode: uint32(driver.AnyMode)}
}

// isExplicitPlan reports whether a grant's plan differs from what a device would do without it.
func isExplicitPlan(plan *internalv1.Plan) bool { return plan != nil && !plan.Implied }

// supportsPlan reports whether this release can follow a grant's plan.
func supportsPlan(plan *internalv1.Plan) bool {
	if !isExplicitPlan(plan) {
		return true
	}
	// The first test refuses unknown bits, and the second refuses a value that names no kind of key.
	knownKey := plan.Key&^uint32(driver.AnyKey) == 0 && driver.KeyKind(plan.Key).Name() != ""
	return knownKey && plan.Mode&^uint32(driver.AnyMode) == 0
}

// KeyKind returns the kind of key that the plan demands, or 0 if the device chooses the kind. It is 0 for an implied
// plan, so that such a grant shares a cached key with grants that have no plan. It is also 0 unless a user has
// registered the circuit, because a built-in circuit has only one kind of key.
func (p *Part) KeyKind() driver.KeyKind {
	if !isExplicitPlan(p.plan) || jobspec.KindOf(p.Spec).Key != jobspec.RegisteredKey {
		return 0
	}
	return driver.KeyKind(p.plan.Key)
}
