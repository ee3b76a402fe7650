//width:both

package key

import (
	"bytes"
	"flag"
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/soundness"
)

var (
	securityProgram = flag.String("p3-security", "", "the program that prover/rust/conformance/security builds")
	securitySeed    = flag.Uint64("seed", 1, "the seed of the parameter sets that are compared with p3-security")
)

// The released crate p3-security analyses 1,000 random circuits. It takes the size of the field in
// whole bits, so our bounds are compared both as they are reported and at that rounded size.
func TestBitsNeverExceedPlonky3(t *testing.T) {
	if *securityProgram == "" {
		testenv.SkipToStep(t, "make test-rust")
	}
	var reports [1000]struct{ exact, rounded soundness.Report }
	var questions []string
	for i := range reports {
		s, heights := randomSystem(t, rand.New(rand.NewPCG(*securitySeed, uint64(i))))
		r, err := Analyse(s, heights)
		if err != nil {
			t.Fatal(err)
		}
		reports[i].exact = r
		size := new(big.Int).SetUint64(uint64(s.Ext.Base.Modulus()))
		r.Params.ExtensionBits = float64(size.Exp(size, big.NewInt(int64(s.Ext.D)), nil).BitLen())
		if reports[i].rounded, err = soundness.AnalyseWith(r.Params, r.Shape, r.Grinding); err != nil {
			t.Fatal(err)
		}
		questions = append(questions, question(s, heights, reports[i].rounded))
	}
	program := exec.Command(*securityProgram)
	program.Stdin, program.Stderr = strings.NewReader(strings.Join(questions, "\n")), os.Stderr
	out, err := program.Output()
	if err != nil {
		t.Fatal(err)
	}

	answers := bytes.NewReader(out)
	var equal [3]int // by regime
	for i, r := range reports {
		var functions int
		var theirs [3]float64
		if _, err := fmt.Fscanln(answers, &functions, &theirs[soundness.UniqueDecoding], &theirs[soundness.Johnson], &theirs[soundness.Conjectured]); err != nil {
			t.Fatalf("set %d: %v", i, err)
		}
		if r.exact.Shape.Functions != functions {
			t.Errorf("set %d (%s): %d batched functions, but Plonky3 counts %d", i, questions[i], r.exact.Shape.Functions, functions)
		}
		exact := []soundness.Bound{r.exact.UniqueDecoding, r.exact.Johnson, r.exact.Conjectured}
		for regime, b := range []soundness.Bound{r.rounded.UniqueDecoding, r.rounded.Johnson, r.rounded.Conjectured} {
			const roundingError = 1e-9
			if excess := max(b.Bits(), exact[regime].Bits()) - theirs[regime]; !(excess <= roundingError) {
				t.Errorf("set %d (%s): %s exceeds Plonky3's %.2f bits by %g", i, questions[i], b.Name(), theirs[regime], excess)
			} else if excess > -0.01 {
				equal[regime]++
			}
		}
	}
	// Figures that are too low would pass the comparison above. Only the Johnson bounds use different theorems.
	t.Logf("sets that agree to 0.01 bits, by regime: %v", equal)
	if min(equal[soundness.UniqueDecoding], equal[soundness.Conjectured]) < len(reports)*9/10 {
		t.Error("fewer than 90% of the figures agree with Plonky3's")
	}
}

// randomSystem draws a user's circuit and the heights of its tables.
func randomSystem(t *testing.T, rng *rand.Rand) (*system.System, []int) {
	t.Helper()
	sometimes := func(most int) int { return rng.IntN(2) * rng.IntN(most+1) }
	degrees := []int{4, 4, 5, 8}
	if field.WordBytes == 8 {
		degrees = []int{2, 2, 3, 5}
	}
	f := field.Fields[rng.IntN(len(field.Fields))]
	ext := field.ChallengeExt(f, degrees[rng.IntN(len(degrees))])
	params := fri.Params{
		LogBlowup: 1 + sometimes(5), NumQueries: 1 + rng.IntN(400), MaxLogArity: 1 + sometimes(usualLogArity-1),
		LogFinalPolyLen: sometimes(5), CommitPoWBits: sometimes(24), QueryPoWBits: sometimes(24),
	}
	protocol := system.DefaultProtocol(merkle.Keccak, params)
	protocol.Format = system.Format08
	protocol.LookupPoWBits, protocol.OODPoWBits, protocol.BatchPoWBits = sometimes(24), sometimes(24), sometimes(24)
	hides := rng.IntN(3) == 0
	if hides {
		protocol.Hiding.RandomCodewords = ext.D + 1 + rng.IntN(8)
	}
	lowest := 0
	if params.LogFinalPolyLen > 0 {
		lowest = params.LogFinalPolyLen + 1
	}
	c := &air.Circuit{Field: f}
	var heights []int
	var rules []lookup.Rules
	for i := range 1 + sometimes(5) {
		height := lowest + rng.IntN(system.MaxLogRows(f)-params.LogBlowup-lowest)
		c.Tables = append(c.Tables, randomTable(rng, f, fmt.Sprint("table", i), height, sometimes(30)))
		heights, rules = append(heights, height), append(rules, lookup.Rules{HintRaises: true, Hiding: hides})
	}
	s, err := system.NewCustom(lookup.Pack(c, rules), ext, merkle.Keccak, params, protocol)
	if err != nil {
		t.Fatal(err)
	}
	return s, heights
}

func randomTable(rng *rand.Rand, f *field.Field, name string, logHeight, messages int) air.Table {
	width := 1 + rng.IntN(1<<rng.IntN(13))
	b := air.NewBuilder(f, name, width, 0)
	power := b.Main(0)
	for range rng.IntN(9) {
		power = power.Mul(b.Main(0))
	}
	for i := range 1 + rng.IntN(width) {
		b.AssertZero(power.Add(b.Main(i)))
	}
	if rng.IntN(2) == 0 {
		b.OpenNext()
	}
	if columns := rng.IntN(8); columns > 0 && logHeight <= 12 {
		b.SetPreprocessed(columns, make([]field.Elem, columns<<logHeight))
		if rng.IntN(2) == 0 {
			b.AssertZero(b.PrepNext(0))
		}
	}
	fields := make([]air.Expr, 1+rng.IntN(24))
	for i := range fields {
		fields[i] = b.Main(i % width)
	}
	for range messages {
		b.Send(name, b.Const(1), 1, fields...)
	}
	return b.Table()
}

// question lists the numbers that the Rust program reads. The program derives the shape from the
// tables, except for the number of constraints.
func question(s *system.System, heights []int, r soundness.Report) string {
	p, c, bit := s.FRI, s.Custom, map[bool]int{true: 1}
	numbers := []any{
		p.LogBlowup, p.NumQueries, p.LogFinalPolyLen, p.MaxLogArity, p.CommitPoWBits, p.QueryPoWBits,
		c.LookupPoWBits, c.OODPoWBits, c.BatchPoWBits, r.Params.ExtensionBits, soundness.ClaimCap,
		r.Shape.Constraints, s.Ext.D, s.Layout.MaxWidth, c.Hiding.RandomCodewords, len(heights),
	}
	for i, height := range heights {
		t, l := &s.Circuit.Tables[i], &s.Layout.Tables[i]
		degree, messages := t.BaseDegree(t.Degrees(s.Circuit.Field)), 0
		for _, column := range l.Columns {
			degree, messages = max(degree, column.Degree), messages+len(column.Tuples)
		}
		numbers = append(numbers, height, degree, 1<<l.LogChunks, t.Width, bit[t.MainNext], t.PrepWidth, bit[t.PrepNext], len(l.Columns), messages)
	}
	return fmt.Sprint(numbers...)
}
