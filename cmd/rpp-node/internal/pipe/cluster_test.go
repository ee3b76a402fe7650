package pipe

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"reflect"
	"syscall"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/matrix"
	"rpp-node/prover/proving"
)

// The violation of a failed job gives back the error of local mode, whatever the names contain.
func TestReasonOfAFailedJob(t *testing.T) {
	odd := `a "table": constraint 1 does not vanish on row 2` + "\n"
	tables := []string{"twin", odd, "twin"}
	for want, v := range map[error]*rppv1.Violation{
		&air.ConstraintError{Table: odd, TableIndex: 1, Constraint: 3, Row: 70}: {Table: odd, Constraint: 3, Row: 70},
		&air.ConstraintError{Table: "twin", TableIndex: unknown, Row: 9}:        {Table: "twin", Row: 9},
		&proving.BusError{Bus: `"wire"`, Table: odd, TableIndex: 1, Row: 4}:     {Table: odd, Row: 4, Unbalanced: true, Bus: `"wire"`},
	} {
		if got := unsatisfied(v, tables); !reflect.DeepEqual(got, want) {
			t.Errorf("got %#v, want %#v", got, want)
		}
	}
	vague := &rppv1.Job{Code: string(fault.CodeInvalidWitness), Reason: "no single row fails"}
	if class, message, _ := classifyRemote(explainEnd(t.Context(), nil, vague)); class != classUnsatisfied || message != "no single row fails" {
		t.Errorf("an unknown reason has class %d and the message %q", class, message)
	}
}

func TestEngineFindsTheViolationWhileItHasTheTraces(t *testing.T) {
	s, j, id := Server{Cluster: new(Cluster)}, newJob(4, 3, 0), [32]byte{1}
	j.trace.Row(5)[2]++
	var traces bytes.Buffer
	must(0, definition.WriteTraces(&traces, []matrix.Matrix{j.trace}))
	r, mapped := caller.CircuitRequest{Circuit: must(caller.CircuitOf(j.sys)), Traces: traces.Bytes()}, 2
	for range mapped { // the same job is submitted twice
		s.Cluster.stored.add(id, &submission{r, j.st, 0, func() { mapped-- }}, 2*maxCachedBytes)()
	}
	want := &air.ConstraintError{Table: "counters", Constraint: 1, Row: 5}
	if got := s.findViolation(t.Context(), id); !reflect.DeepEqual(got, want) || mapped != 1 {
		t.Errorf("got %v with %d mappings, want %v", got, mapped, want)
	}
	s.Cluster.stored.add([32]byte{2}, &submission{}, 1)()
	if got := s.findViolation(t.Context(), id); got != nil || mapped != 0 {
		t.Errorf("after the eviction: %v with %d mappings", got, mapped)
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
