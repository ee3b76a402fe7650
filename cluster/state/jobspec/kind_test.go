package jobspec

import (
	"testing"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition/spec"
)

// Workers read the spec of a job, the leader reads its statement, and the state machine has its own rules.
func TestSpecAndStateAgreeOnTheKind(t *testing.T) {
	for _, c := range []struct {
		spec         spec.Spec
		witnessBytes uint64
		want         Kind
	}{
		{spec.Spec{Family: "pruning"}, 1, familyKind},
		{spec.Spec{Family: spec.Registered}, 1, storedKind},
		{spec.Spec{Family: spec.Registered, Attached: true}, 1, attachedKind},
		{spec.Spec{Family: spec.Aggregate, Variant: "join"}, 0, nodeKind},
		{spec.Spec{Family: spec.Aggregate, Variant: spec.Import}, 1, importKind},
	} {
		s := &fsm.Statement{VariantID: fsm.VariantID{Family: c.spec.Family}, WitnessBytes: c.witnessBytes, Attached: c.spec.Attached}
		if ofSpec, ofJob := KindOf(&c.spec), KindOfJob(s); ofSpec != c.want || ofJob != c.want {
			t.Errorf("the spec gives %+v and the statement gives %+v, want %+v", ofSpec, ofJob, c.want)
		}
		if s.HasWitness() != (c.want.Witness == FromVoters) {
			t.Errorf("%+v: the state machine keeps a witness: %t", c.want, s.HasWitness())
		}
	}
}
