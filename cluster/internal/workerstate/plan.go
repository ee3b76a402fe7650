package workerstate

import (
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/driver"
)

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
	knownKey := plan.Key&^uint32(driver.AnyKey) == 0 && driver.KeyKind(plan.Key).Name() != ""
	return knownKey && plan.Mode&^uint32(driver.AnyMode) == 0
}

// KeyKind is the kind of key that the part's device needs, or 0 for the kind that the circuit implies. An implied plan and
// a grant without a plan thus share one cached key. So do all plans of a built-in circuit, which has only one kind of key.
func (p *Part) KeyKind() driver.KeyKind {
	if !isExplicitPlan(p.plan) || jobspec.KindOf(p.Spec).Key != jobspec.RegisteredKey {
		return 0
	}
	return driver.KeyKind(p.plan.Key)
}
