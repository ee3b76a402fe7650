package p3_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/p3"
	"rpp-node/prover/proof"
	"rpp-node/prover/system"
)

// No constraint reads the column, so only the transcript can tell its values apart.
func TestProofIsBoundToItsPeriodicValues(t *testing.T) {
	b := air.NewBuilder(field.KoalaBear, "counter", 1, 0)
	b.When(b.First(), func() { b.AssertZero(b.Main(0)) })
	b.NewPeriodic()
	b.NewPeriodic()
	b.Allow("unread-column", nil)
	trace := permutationTraces(b.Field(), 32)[0]
	for _, config := range []p3.Config{{}, {Hash: merkle.Keccak}} {
		c := must(p3.Compile(config, b))
		statement := func(columns ...[]uint64) p3.Statement {
			return must(c.Statement(p3.Integers{LogHeights: []int{5}, Periodic: [][][]uint64{columns}}))
		}
		st := statement([]uint64{1, 2}, []uint64{3})
		made, files := must(c.Prove(t.Context(), st, trace)), must(c.Export(st))
		_, err := proof.VerifyCircuit(made, files.Definition, files.Statement)
		if err := errors.Join(err, c.Verify(st, made)); err != nil {
			t.Errorf("%+v: %v", config, err)
		}
		for _, other := range []p3.Statement{statement([]uint64{1, 2}, []uint64{4}), statement([]uint64{1}, []uint64{2, 3})} {
			if err := c.Verify(other, made); !errors.Is(err, p3.ErrRejected) {
				t.Errorf("%+v, other values: %v", config, err)
			}
		}
	}
}

func TestFixedPeriodicValuesKeepTheBytesAndCannotBeReplaced(t *testing.T) {
	f := field.BabyBear
	fixed, variable := air.NewBuilder(f, "t", 1, 0), air.NewBuilder(f, "t", 1, 0)
	fixed.AssertEqual(fixed.Main(0), fixed.FixedPeriodic(5, 6))
	variable.AssertEqual(variable.Main(0), variable.NewPeriodic())
	period := []field.Elem{f.FromUint(5), f.FromUint(6)}
	trace := matrix.Matrix{Width: 1, Values: slices.Repeat(period, 8)}
	with := p3.Statement{LogHeights: []int{4}, Periodic: air.Periodic{{period}}}
	c := must(p3.Compile(p3.Config{Strict: true}, fixed))
	made := must(c.Prove(t.Context(), p3.Statement{LogHeights: []int{4}}, trace))
	// Plonky3 has the same column without fixing it, and its transcript starts empty.
	unfixed := must(must(p3.Compile(p3.Config{}, variable)).Export(with)).Definition
	plonky3 := proof.Verifier{AcceptWeaknesses: []string{"unbound-periodic"}}
	if _, err := plonky3.VerifyCircuit(made, unfixed, must(c.Export(p3.Statement{LogHeights: []int{4}})).Statement); err != nil {
		t.Errorf("the fixed values change the proof: %v", err)
	}
	if err := c.Verify(with, made); !errors.Is(err, air.ErrPeriodic) {
		t.Errorf("a statement with its own values: %v", err)
	}
	fixed.FixedPeriodic(uint64(f.Modulus()))
	if _, err := p3.Compile(p3.Config{}, fixed); !errors.Is(err, air.ErrCircuit) {
		t.Errorf("a value outside the field: %v", err)
	}
}

func TestIntegersAreTheValuesThatAProofStates(t *testing.T) {
	f := field.KoalaBear
	b := air.NewBuilder(f, "t", 1, 1)
	b.AssertEqual(b.Main(0).Add(b.FixedPeriodic(49)).Sub(b.NewPeriodic()), b.Public(0))
	c := must(p3.Compile(quiet, b))
	in := p3.Integers{LogHeights: []int{3}, Publics: [][]uint64{{42}}, Periodic: [][][]uint64{{{7}}}}
	st := must(c.Statement(in))
	if got := string(must(json.Marshal(must(c.Integers(st))))); got != `{"log_heights":[3],"public_values":[[42]],"periodic_columns":[[[7]]]}` {
		t.Errorf("the JSON is %s", got)
	}
	files := must(c.Export(st))
	verified := must(proof.VerifyCircuit(must(c.Prove(t.Context(), st, matrix.New(8, 1))), files.Definition, files.Statement))
	if verified.Publics[0][0] != 42 {
		t.Errorf("the proof states %v", verified.Publics)
	}
	in.Publics[0][0] += uint64(f.Modulus())
	if _, err := c.Statement(in); !errors.Is(err, system.ErrPublics) || strings.Contains(err.Error(), "wrong number") {
		t.Errorf("an integer above the modulus: %v", err)
	}
}
