package jobspec

import (
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
)

func TestRemedyTellsDamagedValuesFromWrongTraces(t *testing.T) {
	for cause, want := range map[string]string{
		engine.ErrCommitment.Error():                            "export the definition again",
		"table 0: a preprocessed word is not below the modulus": "export the definition again",
		"row 7 breaks constraint 1":                             "correct the traces",
	} {
		reason := "invalid witness, reported by w/0: " + cause + "; a second worker agrees"
		job := &rppv1.Job{Spec: &rppv1.Spec{Family: spec.Registered}, Code: string(fault.CodeInvalidWitness), Reason: reason}
		if got := Remedy(job); !strings.HasPrefix(got, want) {
			t.Errorf("%s: the remedy is %q", cause, got)
		}
	}
}
