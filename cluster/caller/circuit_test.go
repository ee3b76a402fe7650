package caller

import (
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/prover/air"
	"rpp-node/prover/custom"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/memory"
	"rpp-node/prover/p3"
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

// tooLarge is a circuit for whose Merkle tree the system has no memory.
type tooLarge struct{ custom.Circuit }

func (tooLarge) LacksCommitment() bool { return true }
func (tooLarge) LacksValues() bool     { return false }
func (tooLarge) CommitValues(*device.CPU, int64) error {
	panic(&memory.ExhaustedError{Bytes: 1 << 40, Err: syscall.ENOMEM})
}

func TestLackOfMemoryIsNoFaultOfTheCircuit(t *testing.T) {
	if _, err := CircuitOf(tooLarge{}); !errors.Is(err, syscall.ENOMEM) || fault.Is(err, fault.CodeCircuit) {
		t.Errorf("got %v, want a lack of memory", err)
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
