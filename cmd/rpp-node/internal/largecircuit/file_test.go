package largecircuit

import (
	"bytes"
	"testing"

	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/remembered"
	_ "rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/shapetest"
)

func TestCommitmentIsComputedOnceForEachDefinition(t *testing.T) {
	t.Setenv(remembered.Variable, t.TempDir()+"/new")
	file, _, _ := shapetest.Recursion{LogRows: 5, Queries: 1}.Files(t)
	bare, values, err := usercircuit.Parts(file)
	if err != nil {
		t.Fatal(err)
	}
	commit := func() (body []byte, computed bool) {
		s, err := usercircuit.Body(bare)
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

func TestCommitmentOfADecodedDefinitionIsComputedOnce(t *testing.T) {
	t.Setenv(remembered.Variable, t.TempDir())
	file, _, _ := shapetest.Recursion{LogRows: 10, Queries: 1}.Files(t)
	open := func() (fingerprint [32]byte, computed bool) {
		s, err := usercircuit.File(file)
		if err != nil {
			t.Fatal(err)
		}
		c, err := caller.RecalledCircuit(s, RememberedBody)
		if err != nil {
			t.Fatal(err)
		}
		return c.Fingerprint(), !s.LacksCommitment()
	}
	first, computed := open()
	if !computed {
		t.Fatal("the first command has not computed the commitment")
	}
	if again, computed := open(); computed || again != first {
		t.Errorf("the second command gets another circuit, or computes the commitment again (%t)", computed)
	}
	file[len(file)-8] ^= 1
	if other, computed := open(); !computed || other == first {
		t.Error("other values get the remembered commitment")
	}
}
