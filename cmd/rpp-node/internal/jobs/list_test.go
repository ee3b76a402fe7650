package jobs

import (
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/definition/spec"
)

func TestOnlyReasonsForWaitingAreShownByDefault(t *testing.T) {
	const accepted, running = rppv1.JobState_JOB_STATE_ACCEPTED, rppv1.JobState_JOB_STATE_RUNNING
	for _, c := range []struct {
		state    rppv1.JobState
		decision string
		shown    bool
	}{
		{accepted, "waiting for a group of 4 devices", true},
		{accepted, "queued as user circuit", false},
		{running, "held: the family is frozen", true},
		{running, "this device is predicted to finish it first", false},
	} {
		job := &rppv1.Job{State: c.state, Decision: c.decision}
		if strings.Contains(jobNote(job, false), c.decision) != c.shown || (listNote(job) != "") != c.shown {
			t.Errorf("%q: the progress is %q, and the list's note is %q", c.decision, jobNote(job, false), listNote(job))
		}
		if !strings.Contains(jobNote(job, true), c.decision) {
			t.Errorf("--verbose does not show %q", c.decision)
		}
	}
}

func TestCircuitWithoutNameIsShownByItsFingerprint(t *testing.T) {
	job := &rppv1.Job{Spec: &rppv1.Spec{Family: spec.Registered, KeyFingerprint: []byte{0x9f, 0x2c}}}
	if got := circuitName(job); got != "9f2c" {
		t.Errorf("the circuit is shown as %q", got)
	}
}
