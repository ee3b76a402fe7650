package offline

import (
	"strings"
	"testing"

	"rpp-node/prover/goldilocks/definition"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/shapetest"
)

func TestInspectionSaysWhatAClusterNeeds(t *testing.T) {
	inspect := func(h shapetest.Recursion) (inspectedCluster, *inspectedSplit) {
		s, err := usercircuit.Body(definition.EncodeBody(h.Body(t)))
		if err != nil {
			t.Fatal(err)
		}
		st, err := s.ZeroStatement([]int{h.LogRows})
		if err != nil {
			t.Fatal(err)
		}
		return inspectCluster(s, st, 8)
	}
	h := shapetest.H
	if c, split := inspect(h); c.CPUSeconds == 0 || c.FrugalBytes >= c.MemoryBytes || split == nil || split.BytesOf16 >= c.MemoryBytes/4 {
		t.Errorf("a heavy job needs %+v, and has the split %+v", c, split)
	}
	h.Queries = 2000
	if c, _ := inspect(h); !strings.Contains(c.String(), "would refuse") || !strings.Contains(c.Refusal, "queries: 2000") {
		t.Errorf("with too many queries: %s", c)
	}
}
