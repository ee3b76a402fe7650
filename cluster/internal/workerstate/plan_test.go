package workerstate

import (
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
)

// A device loads a key again whenever its kind changes. A family's key is preloaded without a kind, and serves all modes.
func TestOnlyARegisteredCircuitHasKindsOfKey(t *testing.T) {
	frugal := uint32(engine.Mode{Frugal: true}.Bits())
	for _, c := range []struct {
		family string
		plan   *internalv1.Plan
		want   engine.KeyKind
	}{
		{"state", &internalv1.Plan{Key: uint32(engine.KeyOrdinary), Mode: frugal}, 0},
		{spec.Aggregate, &internalv1.Plan{Key: uint32(engine.KeyOrdinary), Mode: frugal}, 0},
		{spec.Registered, nil, 0},
		{spec.Registered, &internalv1.Plan{Key: uint32(engine.KeyOrdinary), Mode: frugal}, engine.KeyOrdinary},
		{spec.Registered, &internalv1.Plan{Key: uint32(engine.KeyCompact)}, engine.KeyCompact},
	} {
		p := Part{Spec: &spec.Spec{Family: c.family}, plan: c.plan}
		if got := p.KeyKind(); got != c.want {
			t.Errorf("%s with the plan %v has the kind %d, want %d", c.family, c.plan, got, c.want)
		}
	}
}
