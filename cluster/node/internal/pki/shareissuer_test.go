package pki

import (
	"testing"

	"rpp-node/cluster/fault"
)

func TestVoterOfAnEarlierReleaseHasNotStoredTheIssuer(t *testing.T) {
	down := fault.New(fault.CodeUnreachable, "no answer")
	for _, c := range []struct {
		answers []error
		stored  int
		fails   bool
	}{
		{[]error{nil, nil, down}, 2, false},
		{[]error{nil, down, down}, 1, true},
	} {
		if got, err := spreadOf(c.answers); got != (spread{c.stored, 3}) || (err != nil) != c.fails {
			t.Errorf("%v: %+v, %v", c.answers, got, err)
		}
	}
}
