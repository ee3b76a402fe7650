package proof_test

import (
	"errors"
	"os"
	"testing"

	"rpp-node/prover/proof"
)

func TestVerifyAggregate(t *testing.T) {
	file, err := os.ReadFile("../aggregate/testdata/sample.v1.aggregate")
	if err != nil {
		t.Fatal(err)
	}
	if a, err := proof.VerifyAggregate(file, 7); err != nil || a.Count != 3 {
		t.Fatalf("%+v, %v", a, err)
	}
	for name, c := range map[string]struct {
		verifier *proof.Verifier
		chain    uint64
	}{
		"another chain":    {&proof.Verifier{}, 8},
		"a higher floor":   {&proof.Verifier{Floor: 110}, 7},
		"a future version": {&proof.Verifier{MinVersion: 99}, 7},
	} {
		if _, err := c.verifier.VerifyAggregate(file, c.chain); !errors.Is(err, proof.ErrRejected) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
