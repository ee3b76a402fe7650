package p3_test

import (
	"errors"
	"log/slog"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/p3"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/usercircuit/lint"
)

var defaultsLogger = slog.New(slog.DiscardHandler)

// beginReading replays the start of a proof's transcript from public data.
func beginReading(c *p3.Circuit, st p3.Statement, made []byte) (system.Typed[field.E], challenger.Transcript, *codec.Proof) {
	s, proof := must(definition.Decode(must(c.Export(st)).Definition)), decodeProof(c, st, made)
	typed, transcript := system.Over[field.E](s), must(s.Challenger().Start(s.Ext, &st.Start))
	typed.Begin(transcript, st.LogHeights, proof.Main, st.Publics)
	return typed, transcript, proof
}

// A hiding circuit checks the range of a secret byte. A refusal is correct too.
func TestDefaultHidingKeepsASecretByte(t *testing.T) {
	const secret, height = 173, 256
	f := field.KoalaBear
	holder, table := air.NewBuilder(f, "holder", 1, 0), air.NewBuilder(f, "bytes", 1, 0)
	holder.When(holder.Transition(), func() { holder.AssertEqual(holder.Next(0), holder.Main(0)) })
	holder.Lookup("byte", holder.Const(1), holder.Main(0))
	secrets, counts, entries := matrix.New(height, 1), matrix.New(height, 1), make([]field.Elem, height)
	for r := range height {
		secrets.Row(r)[0], entries[r] = f.FromUint(secret), f.FromUint(uint64(r))
	}
	counts.Row(secret)[0] = f.FromUint(height)
	table.SetPreprocessed(1, entries)
	table.Provide("byte", table.Main(0), table.Prep(0))

	c, err := p3.Compile(p3.Config{Hiding: true, Logger: defaultsLogger}, holder, table)
	if err != nil {
		return
	}
	defer c.Close()
	st := p3.Statement{LogHeights: []int{8, 8}, Publics: make([][]field.Elem, 2)}
	s, transcript, proof := beginReading(c, st, must(c.Prove(t.Context(), st, secrets, counts)))
	x, prefix := s.Ext, s.Lookup(transcript).Prefix[0]
	for guess, entry := range entries {
		terminal := x.MulBase(x.Inv(x.SubBase(prefix, entry)), f.FromUint(height))
		if *proof.Terminals[0] == terminal || *proof.Terminals[1] == terminal {
			t.Errorf("the proof shows that the secret is %d", guess)
		}
	}
}

// The public value is the sum of the statement's periodic column. A refusal is correct too.
func TestDefaultVerifyBindsPeriodicValues(t *testing.T) {
	const logHeight, height = 4, 16
	f := field.KoalaBear
	b := air.NewBuilder(f, "sum", 1, 1)
	term := b.NewPeriodic()
	b.When(b.First(), func() { b.AssertZero(b.Main(0)) })
	b.When(b.Transition(), func() { b.AssertEqual(b.Next(0), b.Main(0).Add(term)) })
	b.When(b.Last(), func() { b.AssertEqual(b.Public(0), b.Main(0).Add(term)) })
	c, err := p3.Compile(p3.Config{Logger: defaultsLogger}, b)
	if err != nil {
		return
	}
	defer c.Close()
	terms, trace := slices.Repeat([]field.Elem{f.One()}, height), matrix.New(height, 1)
	for r := range height {
		trace.Row(r)[0] = f.FromUint(uint64(r))
	}
	st := p3.Statement{LogHeights: []int{logHeight}, Publics: [][]field.Elem{{f.FromUint(height)}}, Periodic: air.Periodic{{terms}}}
	made := must(c.Prove(t.Context(), st, trace))

	// Adding the minimal polynomial of the opening point changes every term, but not the value at that point.
	s, transcript, proof := beginReading(c, st, made)
	s.Alpha(transcript)
	s.Quotient(transcript, proof.Quotient)
	x, zeta, point, sum := s.Ext, s.OutOfDomain(transcript), f.One(), field.Elem(0)
	for r := range terms {
		norm := x.One()
		for k := range x.D {
			norm = x.Mul(norm, x.SubBase(x.Frobenius(zeta, k), point))
		}
		terms[r] = f.Add(terms[r], norm[0])
		point, sum = f.Mul(point, f.Root(logHeight)), f.Add(sum, terms[r])
	}
	if c.Verify(st, made) == nil {
		t.Errorf("Verify accepts that terms with the sum %d add up to %d", f.Uint(sum), height)
	}
}

// Compile knows that nothing reads the public value.
func TestDefaultCompileRefusesAnError(t *testing.T) {
	b := air.NewBuilder(field.KoalaBear, "zero", 1, 1)
	b.AssertZero(b.Main(0))
	c, err := p3.Compile(p3.Config{Logger: defaultsLogger}, b)
	if err != nil {
		return
	}
	defer c.Close()
	st := must(c.Statement(p3.Integers{LogHeights: []int{4}, Publics: [][]uint64{{99}}}))
	if c.Verify(st, must(c.Prove(t.Context(), st, matrix.New(16, 1)))) == nil {
		t.Errorf("Verify accepts any public value, although Compile has found %s", must(c.Findings())[0].Code)
	}
}

// Each of these mistakes gives a verified false claim.
func TestDefaultCheckFailsForEveryKnownMistake(t *testing.T) {
	for name, build := range auditMistakes {
		if _, err := p3.Compile(p3.Config{}, build().tables...); !errors.Is(err, air.ErrCircuit) {
			t.Errorf("%s passes the check", name)
		}
	}
}

// The guard is 0 on the last row, so nothing constrains the public value, but it has too many flags for the check.
func TestDefaultCheckFailsWhereItHasNotLooked(t *testing.T) {
	const flags = 130
	b := air.NewBuilder(field.KoalaBear, "wide", flags+1, 1)
	guard := b.Const(0)
	for k := range flags {
		b.AssertBool(b.Main(k))
		guard = guard.Add(b.Main(k))
	}
	b.When(b.Last(), func() { b.AssertZero(guard) })
	b.When(b.Last().Mul(guard), func() { b.AssertEqual(b.Main(flags), b.Public(0)) })
	b.When(b.Transition(), func() { b.AssertEqual(b.Next(flags), b.Main(flags).AddConst(1)) })
	b.When(b.First(), func() { b.AssertZero(b.Main(flags)) })
	trace := auditRows(func(r int) []int { return append(make([]int, flags), r) })
	findings := auditRun(t, auditAlone(b, trace, 999))
	if _, err := p3.Compile(p3.Config{}, b); !hasCode(findings, lint.NotChecked) || !errors.Is(err, air.ErrCircuit) {
		t.Errorf("a count to 15 ends at 999, and the check passes although it has given up: %v", findings)
	}
}
