package webconsole

import (
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/definition/spec"
)

func TestOnlyAReleasedJobStatesAProof(t *testing.T) {
	for _, family := range []string{spec.Registered, spec.Aggregate} {
		for number := range rppv1.JobState_name {
			j := &rppv1.Job{State: rppv1.JobState(number), ProvenBits: 106, Spec: &rppv1.Spec{Family: family}}
			s, err := new(viewer).statementOf(j)
			if err != nil {
				t.Fatal(err)
			}
			name, bits := "To be proved", 0.0
			if j.State == rppv1.JobState_JOB_STATE_RELEASED {
				name, bits = "Summary", 106
			}
			if s.Values[0].Name != name || s.ProvenBits != bits {
				t.Errorf("%s, %s: %v, want %q and %v bits", family, j.State, s, name, bits)
			}
		}
	}
}
