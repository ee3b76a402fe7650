package leaderstate

import (
	"encoding/binary"
	"strings"
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition"
)

func TestAttemptsForgetTheOldest(t *testing.T) {
	id := func(n int) (id fsm.JobID) {
		binary.LittleEndian.PutUint64(id[:], uint64(n))
		return id
	}
	var a recentByJob[int]
	for n := range recentJobsMax + 3 {
		a.add(id(n), n)
	}
	a.add(id(5), 1) // revived, and ended again
	if len(a.values) != recentJobsMax || a.values[id(2)] != 0 || a.values[id(3)] != 3 || a.values[id(5)] != 1 || a.values[id(recentJobsMax+2)] != recentJobsMax+2 {
		t.Errorf("%d jobs: %d %d %d", len(a.values), a.values[id(2)], a.values[id(3)], a.values[id(5)])
	}
}

func TestViolationOfALeaseHolderIsKept(t *testing.T) {
	for name, change := range map[string]func(*internalv1.PartReport){
		"kept":        func(*internalv1.PartReport) {},
		"no lease":    func(p *internalv1.PartReport) { p.Fence = &internalv1.Fence{Term: 1, Sequence: 99} },
		"a crash":     func(p *internalv1.PartReport) { p.Outcome = internalv1.Outcome_OUTCOME_CRASHED },
		"a long name": func(p *internalv1.PartReport) { p.Violation.Bus = strings.Repeat("n", definition.MaxNameBytes+1) },
	} {
		r, a, g := running(t)
		p := ending(g, internalv1.Outcome_OUTCOME_INVALID_WITNESS)
		p.Violation = &rppv1.Violation{Table: "t", Row: 3, Constraint: 2, Unbalanced: true, Bus: "b"}
		change(p)
		r.hand(a, p)
		verdict := &fsm.FailJob{Job: fsm.JobID(g.Job), Code: fault.CodeInvalidWitness}
		if r.withViolation(verdict) != fsm.Command(verdict) {
			t.Errorf("%s: the verdict needs a log version that is not in force", name)
		}
		for _, v := range r.voters {
			r.commit(&fsm.AnnounceVersion{NodeID: v, CommandVersion: fsm.TenantsVersion})
		}
		r.commit(&fsm.Finalise{Version: fsm.TenantsVersion})
		r.commit(r.withViolation(verdict))
		got, want := r.replicatedJob(verdict.Job).Violation, fsm.Violation{Table: "t", Row: 3, Constraint: 2, Unbalanced: true, Bus: "b"}
		if (got != nil) != (name == "kept") || got != nil && *got != want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
