package caller

import (
	"errors"
	"os"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/prover/proving"
)

func TestDamagedValuesAreNotRegistered(t *testing.T) {
	file, err := os.ReadFile("../../prover/definition/testdata/07-batch-koalabear5-poseidon2.circuit")
	if err != nil {
		t.Fatal(err)
	}
	circuit, err := NewCircuit(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := circuit.checkValues(); err != nil {
		t.Fatal(err)
	}
	circuit.values[0] ^= 1
	// This caller has no connection, so it would panic if it sent the circuit.
	_, err = new(Caller).RegisterCircuit(t.Context(), circuit, "acme", "")
	if !fault.Is(err, fault.CodeCircuit) || !errors.Is(err, proving.ErrCommitment) {
		t.Errorf("got %v, want a refusal of the values", err)
	}
}
