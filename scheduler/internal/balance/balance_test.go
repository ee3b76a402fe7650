package balance

import "testing"

// This is the example of the package's comment, in which the greedy pass alone would end after 7.
func TestSwapsImproveOnTheGreedyPass(t *testing.T) {
	loads := []Load{{TimePerJob: [JobTypesMax]float64{4e9, 1e9}}, {TimePerJob: [JobTypesMax]float64{6e9, 5e9}}}
	end := Distribute(loads, []int{1, 4})
	if end != 6e9 || loads[0].Count != [JobTypesMax]int{0, 4} || loads[1].Count != [JobTypesMax]int{1, 0} {
		t.Errorf("the jobs end after %g ns: %+v", end, loads)
	}
}
