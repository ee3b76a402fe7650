package jobs

import (
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/definition/spec"
)

func TestOnlyAProofHasSecurity(t *testing.T) {
	for number := range rppv1.JobState_name {
		j := &rppv1.Job{State: rppv1.JobState(number), ProvenBits: 106, ConjecturedBits: 123, Spec: &rppv1.Spec{Family: spec.Registered}}
		var out strings.Builder
		if err := printJob(&out, j, nil, true); err != nil {
			t.Fatal(err)
		}
		want := j.State == rppv1.JobState_JOB_STATE_RELEASED
		if strings.Contains(out.String(), "106") != want || (shortSecurity(j) != "") != want {
			t.Errorf("a list has %q, and the job is shown as\n%s", shortSecurity(j), &out)
		}
	}
}
