package pipe

import (
	"errors"
	"os"
	"strings"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/pipe/clusterjobs"
	"rpp-node/prover/engine"
)

func TestClassesOfAClustersErrors(t *testing.T) {
	for err, want := range map[error]class{
		fault.New(fault.CodeUnreachable, "x"):           classUnavailable,
		fault.New(fault.CodeQueueFull, "x"):             classUnavailable,
		clusterjobs.IdentityError{Err: errors.New("x")}: classIdentity,
		fault.New(fault.CodeRevoked, "x"):               classIdentity,
		fault.New(fault.CodeNoJob, "x"):                 classNoJob,
		fault.New(fault.CodeCallerAbsent, "x"):          classTracesLost,
		fault.New(fault.CodeCircuitsOff, "x"):           classRefused,
		fault.New(fault.CodeFloor, "x"):                 classRefused,
		fault.New(fault.CodeInvalidWitness, "x"):        classUnsatisfied,
		errors.New("x"):                                 0,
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
