package jobspec

import (
	"errors"
	"fmt"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/prover/system/soundness"
)

func TestRemedyReachesTheFloorOfTheCluster(t *testing.T) {
	params := soundness.Params{ExtensionBits: 155, LogBlowup: 2, MaxLogArity: 1, DigestBits: soundness.ClaimCap}
	shape := soundness.Shape{LogHeight: 16, Constraints: 100, Degree: 3, OpeningPoints: 2, Functions: 200}
	for _, floors := range [][2]uint32{{100, 0}, {0, 100}} {
		check := func(queries int) error {
			params.NumQueries = queries
			report, err := soundness.Analyse(params, shape)
			if err != nil {
				t.Fatal(err)
			}
			return CheckFloors(&report, floors[0], floors[1])
		}
		refusal, ok := errors.AsType[*fault.Error](check(10))
		if !ok {
			t.Fatalf("the floors %v accept 10 queries", floors)
		}
		var enough int
		if _, err := fmt.Sscanf(refusal.Remedy, "raise num_queries from 10 to %d,", &enough); err != nil || check(enough) != nil || check(enough-1) == nil {
			t.Errorf("the floors %v give the remedy %q", floors, refusal.Remedy)
		}
	}
}
