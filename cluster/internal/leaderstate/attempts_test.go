package leaderstate

import (
	"encoding/binary"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/prover/definition"
)

func TestAttemptsForgetTheOldest(t *testing.T) {
	id := func(n int) (id fsm.JobID) {
		binary.LittleEndian.PutUint64(id[:], uint64(n))
		return id
	}
	var a recent[int]
	for n := range attemptsMax + 3 {
		a.add(id(n), n)
	}
	a.add(id(5), 1) // revived, and ended again
	if len(a.of) != attemptsMax || a.of[id(2)] != 0 || a.of[id(3)] != 3 || a.of[id(5)] != 1 || a.of[id(attemptsMax+2)] != attemptsMax+2 {
		t.Errorf("%d jobs: %d %d %d", len(a.of), a.of[id(2)], a.of[id(3)], a.of[id(5)])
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
		if got := r.Violation(fsm.JobID(g.Job)); proto.Equal(got, p.Violation) != (name == "kept") {
			t.Errorf("%s: %v", name, got)
		}
	}
}
