package clusterjobs

import (
	"context"
	"fmt"
	"reflect"
	"syscall"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/air"
	"rpp-node/prover/engine"
)

// The violation of a failed job gives back the error of local mode, whatever the names contain.
func TestReasonOfAFailedJob(t *testing.T) {
	odd := `a "table": constraint 1 does not vanish on row 2` + "\n"
	tables := []string{"twin", odd, "twin"}
	for want, v := range map[error]*rppv1.Violation{
		&air.ConstraintError{Table: odd, TableIndex: 1, Constraint: 3, Row: 70}: {Table: odd, Constraint: 3, Row: 70},
		&air.ConstraintError{Table: "twin", TableIndex: UnknownTable, Row: 9}:   {Table: "twin", Row: 9},
		&engine.BusError{Bus: `"wire"`, Table: odd, TableIndex: 1, Row: 4}:      {Table: odd, Row: 4, Unbalanced: true, Bus: `"wire"`},

		&air.ConstraintError{Table: "twin", TableIndex: 2, Row: 9, SharedName: true}: {Table: "twin", Row: 9},
		&engine.BusError{Bus: "wire", Table: "twin", Row: 4, SharedName: true}:       {Table: "twin", Row: 4, Unbalanced: true, Bus: "wire"},
	} {
		stored := &rppv1.Job{Code: string(fault.CodeInvalidWitness), Reason: "on worker-1/0: " + want.Error()}
		for _, job := range []*rppv1.Job{{Violation: v}, stored} {
			if got := unsatisfied(jobspec.ViolationOf(job), stored.Reason, tables); !reflect.DeepEqual(got, want) {
				t.Errorf("got %#v, want %#v", got, want)
			}
		}
	}
	vague := &rppv1.Job{Code: string(fault.CodeInvalidWitness), Reason: "no single row fails"}
	if e := fault.Of(explainEnd(t.Context(), nil, vague)); e.Code != fault.CodeInvalidWitness || e.Message != vague.Reason {
		t.Errorf("an unknown reason gives %v", e)
	}
}

// A cluster that refuses connections is asked once, and is remembered as down until it answers.
func TestClusterThatIsDown(t *testing.T) {
	var c Cluster
	for _, step := range []struct {
		answer error
		calls  int
		down   bool
	}{
		{fault.New(fault.CodeUnreachable, "%w", fmt.Errorf("dial: %w", syscall.ECONNREFUSED)), 1, true},
		{fault.New(fault.CodeNoLeader, "x"), 2, true},
		{fault.New(fault.CodeNoCircuit, "x"), 1, false},
	} {
		calls := 0
		err := c.probe(t.Context(), true, func(context.Context) error { calls++; return step.answer })
		if err != step.answer || calls != step.calls || (c.KnownDown() != nil) != step.down {
			t.Errorf("%v: got %v after %d calls; known to be down: %v", step.answer, err, calls, c.KnownDown())
		}
	}
}
