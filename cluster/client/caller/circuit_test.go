package caller

import (
	"encoding/binary"
	"errors"
	"os"
	"strings"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/prover/air"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/p3"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

func TestDamagedValuesAreNotRegistered(t *testing.T) {
	file, err := os.ReadFile("../../../prover/definition/testdata/07-batch-koalabear5-poseidon2.circuit")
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
	file[len(file)-len(circuit.values)] ^= 1
	if circuit, err = NewCircuit(file); err != nil {
		t.Fatal(err)
	}
	// This caller has no connection, so it would panic if it sent the circuit.
	_, err = new(Caller).RegisterCircuit(t.Context(), circuit, "acme", "")
	if !fault.Is(err, fault.CodeCircuit) || !errors.Is(err, engine.ErrCommitment) {
		t.Errorf("got %v, want a refusal of the values", err)
	}
	// The cluster may have the right values, and even a proof of the job.
	job := &CircuitJob{caller: new(Caller), request: CircuitRequest{Circuit: circuit}}
	if _, err := job.Submit(t.Context()); !errors.Is(err, engine.ErrCommitment) || !strings.Contains(fault.Of(err).Remedy, "definition") {
		t.Errorf("a job: got %v, want a refusal of the values", err)
	}
}

// bareFile returns the definition of one table whose preprocessed columns are zero and have no commitment.
func bareFile(columns, logRows, logBlowup, queries uint32) []byte {
	file := []byte("RPPCIRC\x01")
	words := func(list ...uint32) {
		for _, word := range list {
			file = binary.LittleEndian.AppendUint32(file, word)
		}
	}
	words(8, 0, 2130706433, 5, 1, 1, logBlowup, 0, 3, queries, 0, 0, 0, 0, 0, 0, 8, 0, 1, 1)
	file = append(file, 't')
	words(1, 0, 0, columns, logRows, 0, 0, 1, 1, 0, 0, 1, 0, 0, 0, 1)
	return append(file, make([]byte, 4*columns<<logRows)...)
}

func TestLimitsComeBeforeTheCommitment(t *testing.T) {
	for what, file := range map[string][]byte{"queries": bareFile(2, 4, 1, 1<<10+1), "blow-up": bareFile(2, 4, 9, 50)} {
		_, err := NewLargeCircuit(file, func(custom.Circuit, []byte) ([]byte, error) { return nil, errors.New("committed") })
		if !errors.Is(err, registered.ErrLimit) {
			t.Errorf("%s, in a large file: got %v, want a refusal", what, err)
		}
		s, err := usercircuit.File(file)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := CircuitOf(s); !errors.Is(err, registered.ErrLimit) || !s.LacksCommitment() {
			t.Errorf("%s: got %v, want a refusal without a commitment", what, err)
		}
	}
}

func TestCircuitIsNamedAfterAPlainTableName(t *testing.T) {
	for table, want := range map[string]string{"cpu/main": "cpu/main", "größe": "größe", "=1+1": "", strings.Repeat("ö", 33): ""} {
		b := air.NewBuilder(field.KoalaBear, table, 1, 0)
		b.AssertZero(b.Main(0))
		compiled, err := p3.Compile(p3.Config{Strict: true}, b)
		if err != nil {
			t.Fatal(err)
		}
		files, err := compiled.Export(p3.Statement{LogHeights: []int{3}})
		if err != nil {
			t.Fatal(err)
		}
		circuit, err := NewCircuit(files.Definition)
		if err != nil {
			t.Fatal(err)
		}
		if got := DefaultName(circuit); got != want {
			t.Errorf("the table %q gives the name %q, want %q", table, got, want)
		}
	}
}
