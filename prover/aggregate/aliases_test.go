package aggregate_test

import (
	"bytes"
	"os"
	"testing"

	"rpp-node/prover/aggregate"
)

func TestPublicNamesSufficeForAProversInputs(t *testing.T) {
	file, err := os.ReadFile("../circuit/family/testdata/transaction-1.proof")
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := aggregate.DecodeLeaf(file)
	if err != nil || leaf.Family != "transaction" || !bytes.Equal(leaf.Encode(), file) {
		t.Errorf("the leaf is not the file's proof: %v", err)
	}
	if _, err := aggregate.DecodeLeaf(file[:len(file)/2]); err == nil {
		t.Error("half of a file is accepted")
	}
	if threads := aggregate.CPUOptions(2).Device.Workers(); threads != 2 {
		t.Errorf("the options have %d threads instead of 2", threads)
	}
}
