package proof_test

import (
	"errors"
	"os"
	"testing"

	"rpp-node/prover/aggregate"
	"rpp-node/prover/proof"
)

func TestVerifyAggregate(t *testing.T) {
	file, err := os.ReadFile("../aggregate/testdata/sample.v1.aggregate")
	if err != nil {
		t.Fatal(err)
	}
	someItems, err := os.ReadFile("../aggregate/testdata/sample.v1.items.json")
	if err != nil {
		t.Fatal(err)
	}
	trusting := proof.Verifier{AcceptUnseenLeaves: true}
	for _, items := range [][][]byte{nil, {someItems}} {
		if _, err := proof.VerifyAggregate(file, 7, items...); !errors.Is(err, proof.ErrRejected) || !errors.Is(err, aggregate.ErrUnseen) {
			t.Errorf("with %d items files: %v", len(items), err)
		}
		if a, err := trusting.VerifyAggregate(file, 7, items...); err != nil || a.Count != 3 {
			t.Fatalf("with %d items files: %+v, %v", len(items), a, err)
		}
	}
	if _, err := trusting.VerifyAggregate(file, 7, []byte("{}")); !errors.Is(err, aggregate.ErrItems) {
		t.Errorf("with false items: %v", err)
	}
	for name, c := range map[string]struct {
		verifier *proof.Verifier
		chain    uint64
	}{
		"another chain":    {&proof.Verifier{AcceptUnseenLeaves: true}, 8},
		"a higher floor":   {&proof.Verifier{AcceptUnseenLeaves: true, Floor: 110}, 7},
		"a future version": {&proof.Verifier{AcceptUnseenLeaves: true, MinVersion: 99}, 7},
	} {
		if _, err := c.verifier.VerifyAggregate(file, c.chain); !errors.Is(err, proof.ErrRejected) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
