package consensus

import "testing"

// golden is the witness of the golden files: small, but with every feature.
func golden(t testing.TB) *Witness {
	t.Helper()
	w := suite.Sample(t, suite.Variant(t, "validators-8"), 3, 2026)
	w.Witnesses, w.Reputation = w.Witnesses[:2], w.Reputation[:0]
	return w
}

// The bytes of version 1 never change.
func TestGolden(t *testing.T) { suite.GoldenWitness(t, "witness-1", golden(t)) }

func TestRoundTrip(t *testing.T) {
	for _, v := range Variants() {
		suite.RoundTrip(t, suite.Sample(t, v, v.Validators, 4))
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
		suite.RefusesJSON(t, c.name, text, c.old, c.new, c.says)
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
		corrupt    func(b []byte) []byte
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
		suite.RefusesBinary(t, c.name, raw, c.corrupt, c.says)
	}
}

func FuzzDecodeJSON(f *testing.F) {
	f.Add(golden(f).AppendJSON(nil))
	f.Add([]byte(`{"format":"rpp-witness-consensus-1","set":[{}]}`))
	f.Add([]byte(`[1,]`))
	f.Fuzz(suite.AnyJSON)
}

func FuzzDecodeBinary(f *testing.F) {
	raw := golden(f).AppendBinary(nil)
	f.Add(raw)
	f.Add(raw[:20])
	f.Fuzz(suite.AnyBinary)
}
