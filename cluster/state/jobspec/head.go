package jobspec

import (
	"bytes"
	"fmt"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

// ExpectHead makes a request conditional on the head of its history, unless want is nil.
func ExpectHead(req *rppv1.SubmitAggregationRequest, want *rppv1.ExpectedHead) {
	if want != nil {
		req.Inputs = append([]*rppv1.AggregationInput{{Head: want}}, req.Inputs...)
	}
}

// SplitInputs returns the head that a request expects, which may be nil, and the inputs that name jobs.
func SplitInputs(req *rppv1.SubmitAggregationRequest) (*rppv1.ExpectedHead, []*rppv1.AggregationInput) {
	if len(req.Inputs) > 0 && req.Inputs[0].GetHead() != nil {
		return req.Inputs[0].Head, req.Inputs[1:]
	}
	return nil, req.Inputs
}

// CheckHead compares an expectation, which may be nil, with the head that an append extends. The head is empty if the
// append creates its history.
func CheckHead(want *rppv1.ExpectedHead, history string, head []byte) *fault.Error {
	if want == nil || want.Exists == (len(head) > 0) && (len(want.Job) == 0 || bytes.Equal(want.Job, head)) {
		return nil
	}
	found, expected := "does not exist", "a new history"
	if len(head) > 0 {
		found = fmt.Sprintf("has the head %x", head)
	}
	if len(want.Job) > 0 {
		expected = fmt.Sprintf("the head %x", want.Job)
	} else if want.Exists {
		expected = "an existing history"
	}
	return fault.New(fault.CodeHistoryHead, "before this append, history %q %s, but the request expects %s", history, found, expected)
}
