package circuittest

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/testenv"
)

type variant[W any] interface {
	Sample(size int, seed uint64) (W, error)
}

type witness interface {
	AppendJSON([]byte) []byte
	AppendBinary([]byte) []byte
}

// Suite has the checks that the tests of all families share. Its fields are the family's functions and constants
// of the same names. V, W and P are the family's types of variants, witnesses and statements.
type Suite[V variant[W], W witness, P any] struct {
	VariantByName func(string) (V, error)
	VariantOf     func(W) string
	Circuit       func(V) *air.Circuit
	LogHeights    func(V) [][]int
	Traces        func(V, W) ([]matrix.Matrix, [][]field.Elem, error)
	Statement     func(V, W) (P, error)
	Lists         func(*P, V) [][]field.Elem

	DecodeJSON, DecodeBinary     func([]byte) (W, error)
	MaxJSONBytes, MaxBinaryBytes int
	ErrWitness                   error

	Update *bool // the flag that rewrites golden files
}

func noError(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// WantError fails the test unless err wraps target and contains the text says.
func WantError(tb testing.TB, name string, err, target error, says string) {
	tb.Helper()
	if !errors.Is(err, target) || !strings.Contains(err.Error(), says) {
		tb.Errorf("%s: %v, want %q with the text %q", name, err, target, says)
	}
}

// Variant returns a variant that must exist.
func (s *Suite[V, W, P]) Variant(tb testing.TB, name string) V {
	tb.Helper()
	v, err := s.VariantByName(name)
	noError(tb, err)
	return v
}

// Sample returns a sample witness of a size that the variant must support.
func (s *Suite[V, W, P]) Sample(tb testing.TB, v V, size int, seed uint64) W {
	tb.Helper()
	w, err := v.Sample(size, seed)
	noError(tb, err)
	return w
}

// StatementOf returns the statement of a witness that must be valid.
func (s *Suite[V, W, P]) StatementOf(tb testing.TB, w W) P {
	tb.Helper()
	p, err := s.Statement(s.Variant(tb, s.VariantOf(w)), w)
	noError(tb, err)
	return p
}

// Provable checks that the traces of w satisfy the circuit, and have the variant's heights and the public values
// that Statement computes without traces. It returns the statement.
func (s *Suite[V, W, P]) Provable(tb testing.TB, v V, w W) P {
	tb.Helper()
	traces, publics, err := s.Traces(v, w)
	noError(tb, err)
	noError(tb, s.Circuit(v).Check(traces, publics))
	for i, h := range s.LogHeights(v)[0] {
		if traces[i].Height() != 1<<h {
			tb.Errorf("table %d: %d rows, want 2^%d", i, traces[i].Height(), h)
		}
	}
	p, err := s.Statement(v, w)
	noError(tb, err)
	if !reflect.DeepEqual(s.Lists(&p, v), publics) {
		tb.Error("the traces have other public values than the statement")
	}
	return p
}

// Impossible checks that Traces and Statement refuse w, and that a remedy follows the fault after a semicolon.
func (s *Suite[V, W, P]) Impossible(tb testing.TB, name string, v V, w W, says string) {
	tb.Helper()
	_, _, err := s.Traces(v, w)
	WantError(tb, name, err, s.ErrWitness, says)
	WantError(tb, name+": remedy", err, s.ErrWitness, ";")
	_, err = s.Statement(v, w)
	WantError(tb, name+": Statement", err, s.ErrWitness, "")
}

// BindsPublics checks that the traces of w satisfy the circuit with no other value of a public value. For element i,
// it tries the next value, -1, and i plus each offset.
func (s *Suite[V, W, P]) BindsPublics(tb testing.TB, v V, w W, offsets ...uint64) {
	tb.Helper()
	c := s.Circuit(v)
	traces, publics, err := s.Traces(v, w)
	noError(tb, err)
	for _, list := range publics {
		for i, was := range list {
			others := []field.Elem{c.Field.Add(was, c.Field.One()), c.Field.Neg(c.Field.One())}
			for _, offset := range offsets {
				others = append(others, c.Field.FromUint(uint64(i)+offset))
			}
			for _, other := range others {
				list[i] = other
				if c.Check(traces, publics) == nil {
					tb.Errorf("%s: public value %d changed: no error", s.VariantOf(w), i)
				}
			}
			list[i] = was
		}
	}
}

// TableSize is the size of a table. Lookups counts its lookup columns, and LogChunks is log2 of its quotient chunks.
type TableSize struct {
	Name                                             string
	Width, Prep, Publics, Degree, Lookups, LogChunks int
}

// HasTableSizes checks the log2 heights and the shapes of a variant's tables.
func (s *Suite[V, W, P]) HasTableSizes(tb testing.TB, v V, heights []int, want []TableSize) {
	tb.Helper()
	if got := s.LogHeights(v); len(got) != 1 || !slices.Equal(got[0], heights) {
		tb.Fatalf("%v: heights %v, want %v", v, got, heights)
	}
	c := s.Circuit(v)
	layout := lookup.New(c)
	noError(tb, layout.CheckHeights(c.Field, heights))
	for i, w := range want {
		t, l := &c.Tables[i], &layout.Tables[i]
		got := TableSize{t.Name, t.Width, t.PrepWidth, t.Publics, t.BaseDegree(t.Degrees(c.Field)), len(l.Columns), l.LogChunks}
		if got != w {
			tb.Errorf("%v: table %d is %+v, want %+v", v, i, got, w)
		}
		if h := t.PrepHeight(); h != 0 && h != 1<<heights[i] {
			tb.Errorf("%v: %s has %d preprocessed rows, but its height is 2^%d", v, t.Name, h, heights[i])
		}
	}
}

type publicField = struct {
	Name     string
	Elements int
}

// PublicOffsets returns the offset of each public field. It checks that the fields have count elements, and at most 100.
func PublicOffsets[F ~publicField](tb testing.TB, fields []F, count int) map[string]int {
	tb.Helper()
	offsets, elements := map[string]int{}, 0
	for _, f := range fields {
		offsets[publicField(f).Name] = elements
		elements += publicField(f).Elements
	}
	if elements != count || elements > 100 {
		tb.Errorf("the public fields have %d elements, want %d and at most 100", elements, count)
	}
	return offsets
}

// RoundTrip checks that both encodings of w are within their limits, and decode to w.
func (s *Suite[V, W, P]) RoundTrip(tb testing.TB, w W) {
	tb.Helper()
	text, raw := w.AppendJSON(nil), w.AppendBinary(nil)
	if len(text) > s.MaxJSONBytes || len(raw) > s.MaxBinaryBytes {
		tb.Errorf("%s: %d bytes of JSON or %d binary bytes exceed the limit", s.VariantOf(w), len(text), len(raw))
	}
	if back, err := s.DecodeJSON(text); err != nil || !reflect.DeepEqual(back, w) {
		tb.Errorf("%s: the JSON decodes to another witness (%v)", s.VariantOf(w), err)
	}
	if back, err := s.DecodeBinary(raw); err != nil || !reflect.DeepEqual(back, w) {
		tb.Errorf("%s: the binary form decodes to another witness (%v)", s.VariantOf(w), err)
	}
}

// GoldenWitness checks that testdata/NAME.json and testdata/NAME.bin are the encodings of w, and decode to w.
func (s *Suite[V, W, P]) GoldenWitness(tb testing.TB, name string, w W) {
	tb.Helper()
	testenv.Golden(tb, "testdata/"+name+".json", w.AppendJSON(nil), *s.Update)
	testenv.Golden(tb, "testdata/"+name+".bin", w.AppendBinary(nil), *s.Update)
	s.RoundTrip(tb, w)
}

// GoldenStatements compares statements with testdata/NAME.json. Chains store statements, so they must never change.
func (s *Suite[V, W, P]) GoldenStatements(tb testing.TB, name string, statements map[string]P) {
	tb.Helper()
	text, err := json.MarshalIndent(statements, "", "  ")
	noError(tb, err)
	testenv.Golden(tb, "testdata/"+name+".json", append(text, '\n'), *s.Update)
}

// RefusesJSON checks the error of DecodeJSON for a valid text in which the first old is replaced.
func (s *Suite[V, W, P]) RefusesJSON(tb testing.TB, name, text, old, replacement, says string) {
	tb.Helper()
	corrupted := strings.Replace(text, old, replacement, 1)
	if corrupted == text {
		tb.Fatalf("%s: nothing was replaced", name)
	}
	_, err := s.DecodeJSON([]byte(corrupted))
	WantError(tb, name, err, s.ErrWitness, says)
}

// RefusesBinary checks the error of DecodeBinary for a corrupt copy of a valid encoding.
func (s *Suite[V, W, P]) RefusesBinary(tb testing.TB, name string, raw []byte, corrupt func([]byte) []byte, says string) {
	tb.Helper()
	_, err := s.DecodeBinary(corrupt(bytes.Clone(raw)))
	WantError(tb, name, err, s.ErrWitness, says)
}

// AnyJSON is a fuzz target: DecodeJSON returns ErrWitness, or a valid witness that survives a round trip.
func (s *Suite[V, W, P]) AnyJSON(t *testing.T, data []byte) {
	w, err := s.DecodeJSON(data)
	s.refusedOrValid(t, w, err)
}

// AnyBinary is like AnyJSON for DecodeBinary, which must also accept only one encoding of a witness.
func (s *Suite[V, W, P]) AnyBinary(t *testing.T, data []byte) {
	w, err := s.DecodeBinary(data)
	if err == nil && !bytes.Equal(w.AppendBinary(nil), data) {
		t.Fatal("the accepted bytes are not the encoding of the witness")
	}
	s.refusedOrValid(t, w, err)
}

func (s *Suite[V, W, P]) refusedOrValid(t *testing.T, w W, err error) {
	if err != nil {
		WantError(t, "decoding", err, s.ErrWitness, "")
		return
	}
	s.StatementOf(t, w)
	s.RoundTrip(t, w)
}
