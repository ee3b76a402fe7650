package fsm

import (
	"testing"

	"rpp-node/cluster/fault"
)

func submitAttached(i int, tenant string, circuit int) *SubmitJob {
	c := submitCircuit(i, tenant, circuit)
	c.Attached = true
	return c
}

func TestAttachedJobHasNoStoredWitness(t *testing.T) {
	l := circuitLab()
	job := submitAttached(1, "a", 1)
	l.accept(t, putCircuit("a", 1), job)
	l.s.References(func(kind ArtifactKind, _ Digest) {
		if kind == WitnessArtifact {
			t.Error("the state refers to the witness of an attached job")
		}
	})
	l.s.JobArtifacts(func(d Digest, _ int64) { t.Errorf("the job keeps artifact %s", d) })
	if lost := l.s.FailLost("test", func(kind ArtifactKind, _ Digest) bool { return kind != WitnessArtifact }); len(lost.Unfinished) != 0 {
		t.Error("a restore fails the job because its witness is not stored")
	}
	l.sound(t)
	if r := l.do(submitCircuit(1, "a", 1)); !fault.Is(r.Err, fault.CodeField) {
		t.Errorf("the same spec as a stored job: %v", r.Err)
	}
	l.accept(t, &FailJob{Job: JobIDOf(job.Spec), Code: fault.CodeCallerAbsent}, submitAttached(1, "a", 1))
	is(1, Accepted, func(j *Job) bool { return j.Attached && j.RevivalCount == 1 })(t, l, Result{})
}

func TestOnlyRegisteredJobsAreAttached(t *testing.T) {
	c := submit(1, "a", "key")
	c.Attached = true
	if _, err := Encode(c); err == nil {
		t.Error("an attached job of a family was encoded")
	}
}

func TestJobsOfOneCircuit(t *testing.T) {
	l := circuitLab()
	l.accept(t, putCircuit("a", 1), putCircuit("a", 2), submitCircuit(1, "a", 1), submitCircuit(2, "a", 2))
	if list, _ := l.s.Jobs(Filter{Circuit: circuitID(2)}, 0, 0); len(list) != 1 || list[0].Fingerprint != circuitID(2) {
		t.Errorf("listed %+v", list)
	}
}
