package consensus

import (
	"bytes"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the golden files anew")

// golden is the witness of the golden files: small, but with every feature.
func golden(t testing.TB) *Witness {
	t.Helper()
	w := sample(t, variant(t, "validators-8"), 3, 2026)
	w.Witnesses, w.Reputation = w.Witnesses[:2], w.Reputation[:0]
	return w
}

// The bytes of version 1 never change.
func TestGolden(t *testing.T) {
	w := golden(t)
	for _, c := range []struct {
		name   string
		got    []byte
		decode func([]byte) (*Witness, error)
	}{
		{"witness-1.json", w.AppendJSON(nil), DecodeJSON},
		{"witness-1.bin", w.AppendBinary(nil), DecodeBinary},
	} {
		path := filepath.Join("testdata", c.name)
		if *update {
			if err := os.WriteFile(path, c.got, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(c.got, want) {
			t.Errorf("%s: the encoding changed; a new encoding needs a new version", c.name)
		}
		if back, err := c.decode(want); err != nil || !reflect.DeepEqual(back, w) {
			t.Errorf("%s: another witness comes back (%v)", c.name, err)
		}
	}
}

func TestRoundTrip(t *testing.T) {
	for _, v := range Variants() {
		w := sample(t, v, v.Validators, 4)
		text, raw := w.AppendJSON(nil), w.AppendBinary(nil)
		if len(text) > MaxJSONBytes || len(raw) > MaxBinaryBytes {
			t.Errorf("%s: %d and %d bytes, past the limits", v.Name, len(text), len(raw))
		}
		if back, err := DecodeJSON(text); err != nil || !reflect.DeepEqual(back, w) {
			t.Errorf("%s: JSON: another witness comes back (%v)", v.Name, err)
		}
		if back, err := DecodeBinary(raw); err != nil || !reflect.DeepEqual(back, w) {
			t.Errorf("%s: binary: another witness comes back (%v)", v.Name, err)
		}
	}
}

// What all families' files have in common, their package tests. Here are this one's fields.
func TestJSONIsReadStrictly(t *testing.T) {
	text := string(golden(t).AppendJSON(nil))
	for _, c := range []struct{ name, old, new, says string }{
		{"format", WitnessFormat, "rpp-witness-consensus-2", "$.format"},
		{"unknown variant", "validators-8", "validators-9", "available: validators-8"},
		{"another variant", "validators-8", "pruning", "available: validators-8"},
		{"unknown key", `"slot"`, `"time": 1, "slot"`, `$.vote: unknown key "time"`},
		{"key missing", `"power"`, `"weight"`, `$.set[0]: unknown key "weight"`},
		{"round too large", `"round": `, `"round": 256`, "want an integer from 0 to 255"},
		{"no such round", `"round": `, `"round": 7`, "round: 7"},
		{"validator as text", `"validator": 0`, `"validator": "0"`, "$.ballots[0].validator"},
		{"another validator", `"validator": 0`, `"validator": 1`, "ballots[0].signature: invalid"},
		{"object for array", `"witnesses": [`, `"witnesses": {`, "$.witnesses"},
	} {
		spoilt := strings.Replace(text, c.old, c.new, 1)
		if spoilt == text {
			t.Fatalf("%s: nothing was replaced", c.name)
		}
		if _, err := DecodeJSON([]byte(spoilt)); !errors.Is(err, ErrWitness) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want an error that says %q", c.name, err, c.says)
		}
	}
}

func TestBinaryIsReadStrictly(t *testing.T) {
	w := golden(t)
	raw := w.AppendBinary(nil)
	vote := len(binaryHeader.Append(nil, w.Variant))
	set := vote + voteBytes + 32
	ballots := set + 2 + len(w.Set)*recordBytes
	for _, c := range []struct {
		name, says string
		spoil      func(b []byte) []byte
	}{
		{"magic", "magic", func(b []byte) []byte { b[0] = 'x'; return b }},
		{"version", "version: 2", func(b []byte) []byte { b[8] = 2; return b }},
		{"phase", "phase: 9", func(b []byte) []byte { b[vote+voteBytes-1] = 9; return b }},
		{"set", "set: 65535", func(b []byte) []byte { b[set], b[set+1] = 0xff, 0xff; return b }},
		{"ballots", "ballots: 65535", func(b []byte) []byte { b[ballots], b[ballots+1] = 0xff, 0xff; return b }},
		{"validator", "ballots[0].validator", func(b []byte) []byte { b[ballots+2] = 200; return b }},
		{"end", "bytes follow", func(b []byte) []byte { return append(b, 0) }},
		{"cut short", "is truncated", func(b []byte) []byte { return b[:len(b)-1] }},
	} {
		if _, err := DecodeBinary(c.spoil(bytes.Clone(raw))); !errors.Is(err, ErrWitness) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want an error that says %q", c.name, err, c.says)
		}
	}
}

// accepted must hold of every witness that a decoder lets through.
func accepted(t *testing.T, w *Witness) {
	if _, err := Statement(variant(t, w.Variant), w); err != nil {
		t.Fatal(err)
	}
	if back, err := DecodeJSON(w.AppendJSON(nil)); err != nil || !reflect.DeepEqual(back, w) {
		t.Fatalf("JSON: another witness comes back (%v)", err)
	}
	if back, err := DecodeBinary(w.AppendBinary(nil)); err != nil || !reflect.DeepEqual(back, w) {
		t.Fatalf("binary: another witness comes back (%v)", err)
	}
}

func FuzzDecodeJSON(f *testing.F) {
	f.Add(golden(f).AppendJSON(nil))
	f.Add([]byte(`{"format":"rpp-witness-consensus-1","set":[{}]}`))
	f.Add([]byte(`[1,]`))
	f.Fuzz(func(t *testing.T, data []byte) {
		w, err := DecodeJSON(data)
		if err != nil {
			if !errors.Is(err, ErrWitness) {
				t.Fatalf("%v is no ErrWitness", err)
			}
			return
		}
		accepted(t, w)
	})
}

func FuzzDecodeBinary(f *testing.F) {
	raw := golden(f).AppendBinary(nil)
	f.Add(raw)
	f.Add(raw[:20])
	f.Fuzz(func(t *testing.T, data []byte) {
		w, err := DecodeBinary(data)
		if err != nil {
			if !errors.Is(err, ErrWitness) {
				t.Fatalf("%v is no ErrWitness", err)
			}
			return
		}
		if !bytes.Equal(w.AppendBinary(nil), data) {
			t.Fatal("accepted bytes are not the witness's own")
		}
		accepted(t, w)
	})
}
