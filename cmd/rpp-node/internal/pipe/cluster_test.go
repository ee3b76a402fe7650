package pipe

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"syscall"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/prover/air"
	"rpp-node/prover/proving"
)

// The text of a failed job gives back the error of local mode, whatever the names contain.
func TestReasonOfAFailedJob(t *testing.T) {
	odd := `a "table": constraint 1 does not vanish on row 2` + "\n"
	tables := []string{"twin", odd, "twin"}
	for _, want := range []error{
		&air.ConstraintError{Table: odd, TableIndex: 1, Constraint: 3, Row: 70},
		&air.ConstraintError{Table: "twin", TableIndex: unknown, Row: 9},
		&proving.BusError{Bus: `"wire"`, Table: odd, TableIndex: 1, Row: 4},
	} {
		if got := parseUnsatisfied("on worker-1/0: "+want.Error(), tables); !reflect.DeepEqual(got, want) {
			t.Errorf("got %#v, want %#v", got, want)
		}
	}
	if class, message, _ := classifyRemote(parseUnsatisfied("no single row fails", tables)); class != classUnsatisfied || message != "no single row fails" {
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
