package jobspec

import (
	"os"
	"reflect"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/field"
)

func goldenAggregate(t *testing.T) ([]byte, *aggregate.File) {
	t.Helper()
	file, err := os.ReadFile("../../../prover/aggregate/testdata/sample.v1.aggregate")
	if err != nil {
		t.Fatal(err)
	}
	f, err := aggregate.Decode(file)
	if err != nil {
		t.Fatal(err)
	}
	return file, f
}

func TestSpecInvertsMessage(t *testing.T) {
	_, f := goldenAggregate(t)
	node := f.Spec()
	node.Children, node.Loose = []spec.ID{{1}}, true
	for _, s := range []*spec.Spec{node, {
		Family: "pruning", Variant: "block-16", Profile: "fast", Hash: "keccak", Field: "koalabear", ChainID: 7,
		Fingerprint: [32]byte{1}, Witness: [32]byte{2}, Publics: [][]field.Elem{{}, {field.KoalaBear.FromUint(3)}},
	}, {
		Family: spec.Registered, Variant: spec.Registered, Profile: spec.Registered, Hash: "keccak", Field: "babybear", Tenant: "acme",
		Fingerprint: [32]byte{1}, Witness: [32]byte{2}, Statement: [32]byte{3}, LogHeights: []int{4}, Attached: true,
	}} {
		id := s.ID()
		job := &rppv1.Job{Id: id[:], Spec: Message(s)}
		if got, err := Spec(job); err != nil || !reflect.DeepEqual(got, s) {
			t.Errorf("%s: %+v (%v)", s.Family, got, err)
		}
		id[0]++
		if _, err := Spec(job); !fault.Is(err, fault.CodeCorrupt) {
			t.Errorf("%s with another ID: %v", s.Family, err)
		}
	}
	if _, err := Spec(&rppv1.Job{}); !fault.Is(err, fault.CodeField) {
		t.Errorf("no spec: %v", err)
	}
}

func TestAggregateErrorsHaveCodes(t *testing.T) {
	sealed, f := goldenAggregate(t)
	f.Count++
	_, noInputs := aggregate.SetOf(7).PlanJobs(nil, "")
	importing := func(chainID uint64, file []byte) error {
		_, err := aggregate.SetOf(chainID).ImportSpec(file)
		return err
	}
	f.Chains[1].End.OpenBlock = true
	for _, c := range []struct {
		err  error
		code fault.Code
	}{
		{noInputs, fault.CodeAggregateInput},
		{importing(7, sealed), fault.CodeAggregateInput},
		{importing(7, sealed[:50]), fault.CodeAggregateInput},
		{importing(8, sealed), fault.CodeAggregateSet},
		{importing(7, f.Encode()), fault.CodeProofRejected},
		{f.CheckComplete(), fault.CodeLink},
	} {
		if c.err == nil || !fault.Is(AggregateError(c.err), c.code) {
			t.Errorf("%v, want %s", c.err, c.code)
		}
	}
}
