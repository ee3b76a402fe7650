package proof

import (
	"errors"
	"os"
	"strings"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
)

func TestMinVersion(t *testing.T) {
	file, err := os.ReadFile("../circuit/family/testdata/transaction-1.proof")
	if err != nil {
		t.Fatal(err)
	}
	f, err := container.Decode(file)
	if err != nil {
		t.Fatal(err)
	}
	bundled, err := bundle.Encode([][]byte{file})
	if err != nil {
		t.Fatal(err)
	}
	lenient := Verifier{Floor: 1, MinVersion: 1}
	if p, err := lenient.Verify(file, f.ChainID); err != nil || p.Version != 1 || p.Weakness == "" || p.Statement[0].Name != "before" {
		t.Errorf("with the minimum 1: %+v, %v", p, err)
	}
	if _, err := lenient.VerifyBundle(bundled, f.ChainID); err != nil {
		t.Errorf("a bundle with the minimum 1: %v", err)
	}
	for _, minimum := range []uint32{0, 2} {
		strict := Verifier{Floor: 1, MinVersion: minimum}
		_, alone := strict.Verify(file, f.ChainID)
		_, child := strict.VerifyBundle(bundled, f.ChainID)
		for _, err := range []error{alone, child} {
			if !errors.Is(err, ErrRejected) || !errors.Is(err, circuit.ErrMinVersion) || !strings.Contains(err.Error(), "any free slot") {
				t.Errorf("with the minimum %d: %v", minimum, err)
			}
		}
		if p, err := strict.Verify(golden(t), 7); err != nil || p.Version != 1 || p.Weakness != "" {
			t.Errorf("a family that has only version 1, with the minimum %d: %+v, %v", minimum, p, err)
		}
	}
}
