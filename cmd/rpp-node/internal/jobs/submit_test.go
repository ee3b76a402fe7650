package jobs

import (
	"strings"
	"testing"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/exit"
)

func TestFailedSubmissionSaysWhetherTheJobMayExist(t *testing.T) {
	if !outcomeUnknown(fault.New(fault.CodeUnreachable, "%w", api.ErrUncertain)) {
		t.Error("a lost answer counts as a refusal")
	}
	for code, mayExist := range map[fault.Code]bool{
		fault.CodeUnreachable: false, fault.CodeNoLeader: true, fault.CodeNoQuorum: true,
		fault.CodeNoDevice: false, fault.CodeWitness: false, fault.CodeTenantQuota: false,
	} {
		cause := fault.New(code, "failed")
		err := new(SubmitCmd).withAdvice(cause)
		if strings.Contains(err.Error(), "may have accepted") != mayExist || strings.Contains(err.Error(), "--retry") != (code == fault.CodeNoDevice) {
			t.Errorf("wrong advice: %v", err)
		}
		_, want := exit.Classify(cause)
		if got, status := exit.Classify(err); got != string(code) || status != want {
			t.Errorf("the advice turns %s into %s with the exit code %d", code, got, status)
		}
	}
}

func TestSubmitSaysIfTheCircuitHasAnotherName(t *testing.T) {
	for registered, noted := range map[string]bool{"first": true, "second": false, "": false} {
		var out strings.Builder
		(&SubmitCmd{label: "second"}).noteCircuitName(&out, &rppv1.Job{CircuitName: registered})
		if (out.Len() > 0) != noted {
			t.Errorf("registered as %q: the note is %q", registered, &out)
		}
	}
}
