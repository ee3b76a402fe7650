package offline

import (
	"errors"
	"strings"
	"testing"

	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
)

func TestChildrenOfABundleAreNamedAndStayLinked(t *testing.T) {
	child := (&container.File{Family: "state", Variant: "block-4", Profile: "production", Hash: "keccak", Field: "koalabear"}).Encode()
	file, err := bundle.Encode([][]byte{child, child})
	if err != nil {
		t.Fatal(err)
	}
	j := aggregateJob{Set: aggregate.NewSet(0), Loose: true}
	if err := errors.Join(j.Add("block.bundle", file), j.Add("single.proof", child)); err != nil {
		t.Fatal(err)
	}
	if len(j.inputs) != 3 || j.inputs[1].Loose || !j.inputs[2].Loose {
		t.Errorf("the inputs are %+v", j.inputs)
	}
	if _, _, err := j.Run(); !errors.Is(err, aggregate.ErrInput) || !strings.HasPrefix(err.Error(), "block.bundle: child 1: ") {
		t.Errorf("%v, want a refusal of the first child", err)
	}
}
