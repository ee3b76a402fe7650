package jobs

import (
	"fmt"
	"slices"
	"testing"
)

func TestLooseJobsKeepTheirPlaceOrFollow(t *testing.T) {
	var got []string
	for _, in := range markLoose([][]byte{{1}, {2}, {3}}, [][]byte{{5}, {2}, {4}}) {
		got = append(got, fmt.Sprint(in.Job[0], in.Loose))
	}
	if want := []string{"1 false", "2 true", "3 false", "5 true", "4 true"}; !slices.Equal(got, want) {
		t.Errorf("the inputs are %q, want %q", got, want)
	}
}

func TestOntoJobBecomesTheFirstInput(t *testing.T) {
	c := proofsAggregateCmd{Onto: "0123ABCD…", Jobs: []string{"89abcdef"}}
	if file, err := c.checkInputs(); err != nil || file != nil || !slices.Equal(c.Jobs, []string{"0123abcd", "89abcdef"}) {
		t.Errorf("the jobs are %q, and the file has %d bytes: %v", c.Jobs, len(file), err)
	}
}
