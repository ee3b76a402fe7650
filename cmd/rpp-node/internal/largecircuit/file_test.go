package largecircuit

import (
	"bytes"
	"testing"

	"rpp-node/cmd/rpp-node/internal/remembered"
	"rpp-node/prover/decode"
	"rpp-node/prover/shapetest"
	_ "rpp-node/prover/testenv"
)

func TestCommitmentIsComputedOnceForEachDefinition(t *testing.T) {
	t.Setenv(remembered.Variable, t.TempDir()+"/new")
	file, _, _ := shapetest.Recursion{LogRows: 5, Queries: 1}.Files(t)
	bare, values, err := decode.Parts(file)
	if err != nil {
		t.Fatal(err)
	}
	commit := func() (body []byte, computed bool) {
		s, err := decode.Body(bare)
		if err == nil {
			body, err = Commit(s, values)
		}
		if err != nil {
			t.Fatal(err)
		}
		return body, !s.LacksCommitment()
	}
	first, _ := commit()
	if again, computed := commit(); computed || !bytes.Equal(again, first) {
		t.Errorf("the second command gets another body, or computes it again (%t)", computed)
	}
	values[0] ^= 1
	if other, _ := commit(); bytes.Equal(other, first) {
		t.Error("other values get the remembered commitment")
	}
}
