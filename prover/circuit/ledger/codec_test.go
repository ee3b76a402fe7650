package ledger_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/state"
	"rpp-node/prover/circuit/transaction"
)

// golden are the witnesses of the golden files: each opens an account.
func golden(t testing.TB) []*ledger.Witness {
	t.Helper()
	var all []*ledger.Witness
	for _, c := range []struct {
		v    ledger.Variant
		size int
		seed uint64
	}{{variant(t, transaction.Family, transaction.Default), 1, 5}, {variant(t, state.Family, "block-4"), 2, 6}} {
		w := suite.Sample(t, c.v, c.size, c.seed)
		if w.Free == 0 {
			t.Fatalf("%s: no account is opened: choose another seed", c.v.Name)
		}
		all = append(all, w)
	}
	return all
}

// The bytes of witnesses, and what they state, never change.
func TestGolden(t *testing.T) {
	statements := map[string]ledger.Publics{}
	for _, w := range golden(t) {
		suiteOf(w.Family).GoldenWitness(t, w.Family.Name+"-witness-1-last", w)
		statements[w.Family.Name] = suiteOf(w.Family).StatementOf(t, w)
	}
	suite.GoldenStatements(t, "statements-last", statements)
}

func TestRoundTrip(t *testing.T) {
	sizes := []int{0, 1, 4}
	v := variant(t, state.Family, "block-4")
	if !testing.Short() {
		sizes, v = []int{0, 512}, variant(t, state.Family, state.Default)
	}
	for _, size := range sizes {
		// A sample may differ from its decoded form in memory, so the encodings are compared first.
		w := suite.Sample(t, v, size, 4)
		back, err := state.Family.DecodeJSON(w.AppendJSON(nil))
		if err != nil || !bytes.Equal(back.AppendBinary(nil), w.AppendBinary(nil)) {
			t.Fatalf("%d: the JSON decodes to another witness (%v)", size, err)
		}
		suite.RoundTrip(t, back)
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
			suiteOf(w.Family).RefusesJSON(t, c.name, text, c.old, c.new, c.says)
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
			corrupt    func(b []byte) []byte
		}{
			{"a byte more", "1 bytes follow", func(b []byte) []byte { return append(b, 0) }},
			{"sibling of a signature", "sibling 15", func(b []byte) []byte { b[len(b)-1] = 0xff; return b }},
			{"tier", "tier: 255", func(b []byte) []byte { b[len(b)-last] = 0xff; return b }},
			{"too long", "but the limit is", func(b []byte) []byte { return make([]byte, ledger.MaxBinaryBytes+1) }},
		} {
			suiteOf(w.Family).RefusesBinary(t, c.name, raw, c.corrupt, c.says)
		}
	}
}

func FuzzDecodeJSON(f *testing.F) {
	for _, w := range golden(f) {
		f.Add(w.AppendJSON(nil))
	}
	f.Add([]byte(`{"format":"rpp-witness-state-1","accounts":[{}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		suiteOf(transaction.Family).AnyJSON(t, data)
		suiteOf(state.Family).AnyJSON(t, data)
	})
}

func FuzzDecodeBinary(f *testing.F) {
	for _, w := range golden(f) {
		f.Add(w.AppendBinary(nil))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		suiteOf(transaction.Family).AnyBinary(t, data)
		suiteOf(state.Family).AnyBinary(t, data)
	})
}
