package ledger_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/state"
	"rpp-node/prover/circuit/transaction"
)

var update = flag.Bool("update", false, "write the golden files anew")

// golden are the witnesses of the golden files: each opens an account.
func golden(t testing.TB) []*ledger.Witness {
	t.Helper()
	var all []*ledger.Witness
	for _, c := range []struct {
		v    ledger.Variant
		size int
		seed uint64
	}{{variant(t, transaction.Family, transaction.Default), 1, 5}, {variant(t, state.Family, "block-4"), 2, 6}} {
		w, err := c.v.Sample(c.size, c.seed)
		if err != nil {
			t.Fatal(err)
		}
		if w.Free == 0 {
			t.Fatalf("%s: no account is opened: choose another seed", c.v.Name)
		}
		all = append(all, w)
	}
	return all
}

func compare(t *testing.T, name string, got []byte) []byte {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(path, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("%s: the encoding changed; a new encoding needs a new version", name)
	}
	return want
}

// The bytes of witnesses, and what they state, never change.
func TestGolden(t *testing.T) {
	statements := map[string]ledger.Publics{}
	for _, w := range golden(t) {
		f := w.Family
		text := compare(t, f.Name+"-witness-1-last.json", w.AppendJSON(nil))
		if back, err := f.DecodeJSON(text); err != nil || !reflect.DeepEqual(back, w) {
			t.Errorf("%s, JSON: another witness comes back (%v)", f.Name, err)
		}
		raw := compare(t, f.Name+"-witness-1-last.bin", w.AppendBinary(nil))
		if back, err := f.DecodeBinary(raw); err != nil || !reflect.DeepEqual(back, w) {
			t.Errorf("%s, binary: another witness comes back (%v)", f.Name, err)
		}
		p, err := variant(t, f, w.Variant).Statement(w)
		if err != nil {
			t.Fatal(err)
		}
		statements[f.Name] = p
	}
	text, err := json.MarshalIndent(statements, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	compare(t, "statements-last.json", append(text, '\n'))
}

func TestRoundTrip(t *testing.T) {
	sizes := []int{0, 1, 4}
	v := variant(t, state.Family, "block-4")
	if !testing.Short() {
		sizes, v = []int{0, 512}, variant(t, state.Family, state.Default)
	}
	for _, size := range sizes {
		w, err := v.Sample(size, 4)
		if err != nil {
			t.Fatal(err)
		}
		text, raw := w.AppendJSON(nil), w.AppendBinary(nil)
		if len(text) > ledger.MaxJSONBytes || len(raw) > ledger.MaxBinaryBytes {
			t.Errorf("%d: encoded past the limits", size)
		}
		if back, err := state.Family.DecodeJSON(text); err != nil || !bytes.Equal(back.AppendBinary(nil), raw) {
			t.Errorf("%d: JSON: another witness comes back (%v)", size, err)
		}
		if back, err := state.Family.DecodeBinary(raw); err != nil || !bytes.Equal(back.AppendBinary(nil), raw) {
			t.Errorf("%d: binary: another witness comes back (%v)", size, err)
		}
	}
}

// How files are read is prover/circuit/witness's; here stands what these files hold.
func TestJSONIsReadStrictly(t *testing.T) {
	for _, w := range golden(t) {
		text := string(w.AppendJSON(nil))
		for _, c := range []struct{ name, old, new, says string }{
			{"format", w.Family.Format, "rpp-witness-pruning-1", "$.format"},
			{"unknown variant", w.Variant, "block-3", "available: "},
			{"unknown key", `"free"`, `"colour": 1, "free"`, `unknown key "colour"`},
			{"account without a slot", `"slot": `, `"place": `, `$.accounts[0]: unknown key "place"`},
			{"amount as a number", `"amount": "`, `"amount": 5, "x": "`, "$.transactions[0].amount: 5, want a string"},
			{"amount with a sign", `"amount": "`, `"amount": "-`, "$.transactions[0].amount: invalid amount"},
			{"tier too large", `"tier": `, `"tier": 300`, "from 0 to 255"},
			{"unsigned", `"signature"`, `"seal"`, `unknown key "seal"`},
		} {
			spoilt := strings.Replace(text, c.old, c.new, 1)
			if spoilt == text {
				t.Fatalf("%s: nothing was replaced", c.name)
			}
			if _, err := w.Family.DecodeJSON([]byte(spoilt)); !errors.Is(err, ledger.ErrWitness) || !strings.Contains(err.Error(), c.says) {
				t.Errorf("%s: %s: %v, want an error that says %q", w.Family.Name, c.name, err, c.says)
			}
		}
		if _, err := w.Family.DecodeJSON(make([]byte, ledger.MaxJSONBytes+1)); err == nil || !strings.Contains(err.Error(), "but the limit is") {
			t.Errorf("too many bytes: %v", err)
		}
	}
	all := golden(t)
	if _, err := state.Family.DecodeJSON(all[0].AppendJSON(nil)); !errors.Is(err, ledger.ErrWitness) {
		t.Errorf("a transaction is taken for a block: %v", err)
	}
	if _, err := transaction.Family.DecodeBinary(all[1].AppendBinary(nil)); !errors.Is(err, ledger.ErrWitness) {
		t.Errorf("a block is taken for a transaction: %v", err)
	}
}

func TestBinaryIsReadStrictly(t *testing.T) {
	for _, w := range golden(t) {
		raw := w.AppendBinary(nil)
		for n := 0; n < len(raw); n += 1 + n/40 {
			if _, err := w.Family.DecodeBinary(raw[:n]); !errors.Is(err, ledger.ErrWitness) {
				t.Fatalf("the first %d bytes of %d: %v", n, len(raw), err)
			}
		}
		const last = 1 + gadget.DigestBytes + 4 + 4*signature.SaltLen + (signature.Chains+signature.Depth)*gadget.DigestBytes
		for _, c := range []struct {
			name, says string
			spoil      func(b []byte) []byte
		}{
			{"a byte more", "1 bytes follow", func(b []byte) []byte { return append(b, 0) }},
			{"sibling of a signature", "sibling 15", func(b []byte) []byte { b[len(b)-1] = 0xff; return b }},
			{"tier", "tier: 255", func(b []byte) []byte { b[len(b)-last] = 0xff; return b }},
			{"too long", "but the limit is", func(b []byte) []byte { return make([]byte, ledger.MaxBinaryBytes+1) }},
		} {
			if _, err := w.Family.DecodeBinary(c.spoil(bytes.Clone(raw))); !errors.Is(err, ledger.ErrWitness) || !strings.Contains(err.Error(), c.says) {
				t.Errorf("%s: %s: %v, want an error that says %q", w.Family.Name, c.name, err, c.says)
			}
		}
	}
}

// accepted: whatever is accepted can be proven, and comes back from both forms.
func accepted(t *testing.T, w *ledger.Witness) {
	if _, err := variant(t, w.Family, w.Variant).Statement(w); err != nil {
		t.Fatal(err)
	}
	if back, err := w.Family.DecodeJSON(w.AppendJSON(nil)); err != nil || !reflect.DeepEqual(back, w) {
		t.Fatalf("JSON: another witness comes back (%v)", err)
	}
	if back, err := w.Family.DecodeBinary(w.AppendBinary(nil)); err != nil || !reflect.DeepEqual(back, w) {
		t.Fatalf("binary: another witness comes back (%v)", err)
	}
}

func FuzzDecodeJSON(f *testing.F) {
	for _, w := range golden(f) {
		f.Add(w.AppendJSON(nil))
	}
	f.Add([]byte(`{"format":"rpp-witness-state-1","accounts":[{}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, family := range []*ledger.Family{transaction.Family, state.Family} {
			w, err := family.DecodeJSON(data)
			if err == nil {
				accepted(t, w)
			} else if !errors.Is(err, ledger.ErrWitness) {
				t.Fatalf("%v is no ErrWitness", err)
			}
		}
	})
}

func FuzzDecodeBinary(f *testing.F) {
	for _, w := range golden(f) {
		f.Add(w.AppendBinary(nil))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, family := range []*ledger.Family{transaction.Family, state.Family} {
			w, err := family.DecodeBinary(data)
			if err != nil {
				if !errors.Is(err, ledger.ErrWitness) {
					t.Fatalf("%v is no ErrWitness", err)
				}
				continue
			}
			if !bytes.Equal(w.AppendBinary(nil), data) {
				t.Fatal("accepted bytes are not the witness's own")
			}
			accepted(t, w)
		}
	})
}
