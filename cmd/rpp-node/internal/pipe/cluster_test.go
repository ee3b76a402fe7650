package pipe

import (
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"syscall"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/air"
	"rpp-node/prover/engine"
)

// The violation of a failed job gives back the error of local mode, whatever the names contain.
func TestReasonOfAFailedJob(t *testing.T) {
	odd := `a "table": constraint 1 does not vanish on row 2` + "\n"
	tables := []string{"twin", odd, "twin"}
	for want, v := range map[error]*rppv1.Violation{
		&air.ConstraintError{Table: odd, TableIndex: 1, Constraint: 3, Row: 70}: {Table: odd, Constraint: 3, Row: 70},
		&air.ConstraintError{Table: "twin", TableIndex: unknown, Row: 9}:        {Table: "twin", Row: 9},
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
	if class, message, _ := classifyRemote(explainEnd(t.Context(), nil, vague)); class != classUnsatisfied || message != "no single row fails" {
		t.Errorf("an unknown reason has class %d and the message %q", class, message)
	}
}

func TestClassesOfAClustersErrors(t *testing.T) {
	for err, want := range map[error]class{
		fault.New(fault.CodeUnreachable, "x"): classUnavailable,
		fault.New(fault.CodeQueueFull, "x"):   classUnavailable,
		identityError{errors.New("x")}:        classUnavailable,
		fault.New(fault.CodeCircuitsOff, "x"): classRefused,
		fault.New(fault.CodeFloor, "x"):       classRefused,
		errors.New("x"):                       0,
	} {
		if got, _, _ := classifyRemote(err); got != want {
			t.Errorf("%v: class %d, want %d", err, got, want)
		}
	}
}

// The crate recognises damaged values by words of the remedy, and then sends the right values.
func TestDamagedValuesHaveTheRemedyThatTheCrateExpects(t *testing.T) {
	const words = "damaged copy of the values"
	if !strings.Contains(string(must(os.ReadFile("../../../../prover/rust/src/transport/engine/cluster.rs"))), words) {
		t.Errorf("the crate does not look for %q", words)
	}
	for reason, damaged := range map[string]bool{
		engine.ErrCommitment.Error():                   true,
		"a preprocessed word is not below the modulus": true,
		"a constraint fails":                           false,
	} {
		_, _, remedy := classifyRemote(fault.New(fault.CodeInvalidWitness, "%s", reason))
		if strings.Contains(remedy, words) != damaged {
			t.Errorf("%s: the remedy is %q", reason, remedy)
		}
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
		err := c.probe(t.Context(), func(context.Context) error { calls++; return step.answer })
		if err != step.answer || calls != step.calls || (c.knownDown() != nil) != step.down {
			t.Errorf("%v: got %v after %d calls; known to be down: %v", step.answer, err, calls, c.knownDown())
		}
	}
}
