package fsm

import (
	"slices"
	"testing"

	"rpp-node/cluster/fault"
)

func TestJobKeepsItsLatestSuspects(t *testing.T) {
	l := circuitLab()
	submitted := submitAttached(1, "a", 1)
	id := JobIDOf(submitted.Spec)
	l.accept(t, putCircuit("a", 1), submitted,
		&FailJob{Job: id, Code: fault.CodeCallerAbsent},
		&SuspectWorkers{Job: id, Suspects: Suspects{Revision: 2, Workers: []string{"b"}}},
		&SuspectWorkers{Job: id, Suspects: Suspects{Revision: 1, Workers: []string{"a", "b"}}},
		submitAttached(1, "a", 1))
	l.sound(t)
	if j, _ := l.s.Job(id); !j.IsLive() || j.Suspects.Revision != 2 || !slices.Equal(j.Suspects.Workers, []string{"b"}) {
		t.Errorf("the job is %s, and has the suspects %+v", j.State, j.Suspects)
	}
	if r := l.do(&SuspectWorkers{Job: job(9), Suspects: Suspects{Revision: 1}}); !fault.Is(r.Err, fault.CodeNoJob) {
		t.Errorf("an unknown job: %v", r.Err)
	}
}
