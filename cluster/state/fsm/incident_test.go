package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"rpp-node/cluster/fault"
)

// A family that is contained accepts and releases nothing until its last incident is over.
func TestContain(t *testing.T) {
	l := laterLab(t)
	l.must(t, submit(5, "beta", "block-9"))
	l.must(t, &Contain{ID: "one", Family: "pruning", SinceMS: 500})
	l.must(t, &Contain{ID: "two", Family: "pruning", SinceMS: 400})
	l.refuses(t, release(5, d(50), 0, 1), fault.CodeFrozen)
	l.refuses(t, submit(4, "new", "block-10"), fault.CodeFrozen)
	l.refuses(t, &Contain{ID: "one", Family: "state"}, fault.CodeField)
	l.must(t, &Contain{ID: "one", Family: "pruning", SinceMS: 300})
	if i, ok := l.s.Incident("one"); !ok || i.SinceMS != 300 {
		t.Errorf("%+v", i)
	}
	l.must(t, &LiftIncident{ID: "one"})
	l.refuses(t, release(5, d(50), 0, 1), fault.CodeFrozen)
	l.must(t, &LiftIncident{ID: "two"})
	l.must(t, release(5, d(50), 0, 1))
	l.refuses(t, &Contain{ID: "one", Family: "pruning"}, fault.CodeField)
}

// Incidents that have ended are evicted for new ones. Open incidents are never evicted.
func TestIncidentsAreBounded(t *testing.T) {
	l := laterLab(t)
	l.must(t, &LiftIncident{ID: "forged"})
	open := len(l.s.Incidents())
	for i := range maxIncidents {
		l.must(t, &Contain{ID: fmt.Sprint(i), Family: "pruning"})
	}
	if got := len(l.s.Incidents()); open == 0 || got != maxIncidents {
		t.Errorf("%d incidents", got)
	}
	l.refuses(t, &Contain{ID: "more", Family: "pruning"}, fault.CodeTooBig)
}

// A quarantined witness is proved for nobody, before and after a snapshot.
func TestQuarantineWitness(t *testing.T) {
	l := laterLab(t)
	c := submit(5, "beta", "block-9")
	l.must(t, c)
	again := submit(6, "beta", "block-9-fast") // the same witness, under another profile
	again.WitnessDigest = c.WitnessDigest
	l.must(t, again)
	l.must(t, &QuarantineWitness{Witness: c.WitnessDigest, Reason: "forged"})
	if j, _ := l.s.Job(job(5)); j.State != Quarantined {
		t.Errorf("its job is %s", j.State)
	}
	s, err := ReadSnapshot(bytes.NewReader(snapshotOf(t, l.s)))
	if err != nil {
		t.Fatal(err)
	}
	if was, is := jobIDs(&l.s.finishedJobs), jobIDs(&s.finishedJobs); !slices.Equal(was, is) {
		t.Errorf("jobs ended in the order %v, after a snapshot %v", was, is)
	}
	l.s = s
	l.refuses(t, submit(5, "zeta", "k"), fault.CodeQuarantined)
	l.must(t, &QuarantineWitness{Witness: c.WitnessDigest, Lift: true})
	l.must(t, submit(5, "zeta", "k"))
}

// A backup from before an incident does not end it.
func TestIncidentOutlivesRestore(t *testing.T) {
	before := laterLab(t)
	present := laterLab(t)
	present.must(t, &Contain{ID: "new", Family: "pruning"})
	if err := before.s.MergeForRestore(present.s); err != nil {
		t.Fatal(err)
	}
	if i, ok := before.s.Incident("new"); !ok || i.LiftedMS != 0 || before.s.checkNotFrozen("pruning") == nil {
		t.Errorf("%+v, frozen: %v", i, before.s.checkNotFrozen("pruning"))
	}
}
