package proof

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/system/verifier"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// The definitions of these tests do not fix their periodic columns.
var unbound = []string{"unbound-periodic"}

// Plonky3 has made the proof. Its circuit has preprocessed and periodic columns, and its transcript has a start.
func TestVerifyCircuit(t *testing.T) {
	read := func(ending string) []byte {
		return must(os.ReadFile("../definition/testdata/08-batch-babybear-bytes." + ending))
	}
	bare, circuit, statement := read("proof"), read("circuit"), read("statement")
	s, v := must(definition.Decode(circuit)), Verifier{Floor: 7, AcceptWeaknesses: unbound}
	p := must(v.VerifyCircuit(bare, circuit, statement))
	if int(p.Bits) != 7 || int(p.ConjecturedBits) != 8 || p.LogHeights[2] != 4 || p.Publics[2][0] != 7012900 || len(p.Periodic[0][0]) != 8 || p.Start == nil || p.Warning != "" {
		t.Fatalf("the result is %+v", p)
	}
	labelled := container.File{Family: spec.Registered, Hash: s.Hash.String(), Field: s.Ext.Base.Name(), Fingerprint: p.Fingerprint, Statement: statement, Proof: bare}
	file := labelled.Encode()
	must(v.VerifyCircuit(file, circuit, statement))

	rejects := func(v *Verifier, want string, file, circuit, statement []byte) {
		t.Helper()
		if _, err := v.VerifyCircuit(file, circuit, statement); !errors.Is(err, ErrRejected) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a rejection with %q", err, want)
		}
	}
	for part, change := range map[string]func(*verifier.Statement){
		"heights":                  func(st *verifier.Statement) { st.LogHeights[1]++ },
		"public values":            func(st *verifier.Statement) { st.Publics[0][0] ^= 1 },
		"periodic columns":         func(st *verifier.Statement) { st.Periodic[0][0][0] ^= 1 },
		"starts of the transcript": func(st *verifier.Statement) { st.Start.Input[0] ^= 1 },
	} {
		own := must(definition.DecodeStatement(statement, s))
		change(own)
		rejects(&v, part+" differ", file, circuit, definition.EncodeStatement(own))
		if part != "periodic columns" { // No constraint of this circuit reads its periodic column.
			rejects(&v, "", bare, circuit, definition.EncodeStatement(own))
		}
	}
	otherValues := slices.Clone(circuit)
	otherValues[len(circuit)-4] ^= 1
	labelled.Fingerprint[0] ^= 1
	rejects(&v, "preprocessed values do not match", file, otherValues, statement)
	rejects(&v, "a proof of circuit", labelled.Encode(), circuit, statement)
	rejects(&v, "built-in family", golden(t), circuit, statement)
	rejects(&v, "the definition: ", file, statement, circuit)
	rejects(&v, "the given statement: ", file, circuit, nil)
	rejects(&v, "", nil, circuit, statement)
	rejects(&Verifier{Floor: -1}, "unbound-periodic", file, circuit, statement)
	rejects(&Verifier{AcceptWeaknesses: unbound}, "security floor of 100", file, circuit, statement)
	if _, err := (&Verifier{Floor: -1, AcceptWeaknesses: unbound}).VerifyCircuit(file, circuit, statement); err != nil {
		t.Errorf("without a floor: %v", err)
	}

	if _, err := Verify(file, 0); !errors.Is(err, ErrRejected) || !strings.Contains(err.Error(), "VerifyCircuit") {
		t.Errorf("Verify: %v", err)
	}
}

func TestVerifyGoldilocksCircuit(t *testing.T) {
	read := func(ending string) []byte {
		return must(os.ReadFile("../usercircuit/testdata/07-batch-goldilocks2-poseidon2w8-plain." + ending))
	}
	bare, v := read("proof"), Verifier{Floor: -1, AcceptWeaknesses: unbound}
	p := must(v.VerifyCircuit(bare, read("circuit"), read("statement")))
	if p.Publics != nil || len(p.Publics64) != len(p.LogHeights) || !slices.ContainsFunc(slices.Concat(p.Publics64...), func(decimal string) bool { return len(decimal) >= 19 }) {
		t.Errorf("the result is %+v", p)
	}
	bare[len(bare)/2] ^= 1
	if _, err := v.VerifyCircuit(bare, read("circuit"), read("statement")); !errors.Is(err, ErrRejected) {
		t.Errorf("a changed proof: %v", err)
	}
}
