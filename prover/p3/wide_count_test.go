package p3_test

import (
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/p3"
	"rpp-node/prover/usercircuit/lint"
)

// nibbleFindings compiles a table that looks nibbles up, and the table of the nibbles.
func nibbleFindings(t *testing.T, b *air.Builder) []p3.Finding {
	t.Helper()
	var values []field.Elem
	for nibble := range uint64(16) {
		values = append(values, field.KoalaBear.FromUint(nibble))
	}
	nibbles := air.NewBuilder(field.KoalaBear, "nibbles", 1, 0)
	nibbles.SetPreprocessed(1, values)
	nibbles.Provide("nibble", nibbles.Main(0), nibbles.Prep(0))
	circuit, err := p3.Compile(quiet, b, nibbles)
	if err != nil {
		t.Fatal(err)
	}
	defer circuit.Close()
	return must(circuit.Findings())
}

func TestCompileFindsAMissingBitCheckAmongAnyNumberOfFlags(t *testing.T) {
	for _, flags := range []int{64, 65, 200, 3000} {
		b := air.NewBuilder(field.KoalaBear, "decoder", 1+flags, 0)
		count := b.Main(1)
		for i := 2; i <= flags; i++ {
			b.AssertBool(b.Main(i))
			count = count.Add(b.Main(i))
		}
		b.When(b.First(), func() { b.AssertEqual(count, b.Const(1)) })
		b.Send("nibble", count, 1, b.Main(0))
		if findings := nibbleFindings(t, b); !hasCode(findings, lint.UnboundedCount) {
			t.Errorf("%d flags: the findings are %v", flags, findings)
		}
	}
}

// The message is inside When and lacks its condition, which is harmless only because the program never sends it.
func TestAllowedNoRowCoversWhatTheProgramDoesNotUse(t *testing.T) {
	for _, code := range []lint.Code{lint.NoRow, lint.UnusedByProgram} {
		b := air.NewBuilder(field.KoalaBear, "machine", 2, 0)
		b.SetPreprocessed(1, make([]field.Elem, 16))
		b.Lookup("nibble", b.Const(1), b.Main(0))
		b.Lookup("nibble", b.Const(1), b.Main(1))
		b.Allow(string(code), func() {
			b.AssertZero(b.Prep(0).Mul(b.Main(0).Sub(b.Main(1))))
			b.When(b.Main(1), func() { b.Send("nibble", b.Prep(0), 1, b.Main(0)) })
		})
		if findings := nibbleFindings(t, b); hasCode(findings, lint.NoRow) || hasCode(findings, lint.UnusedByProgram) {
			t.Errorf("with %s: the findings are %v", code, findings)
		}
	}
}
