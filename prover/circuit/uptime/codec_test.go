package uptime

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"rpp-node/prover/circuit/gadget"
)

// golden is the witness of the golden files: small, but with every feature.
func golden(t testing.TB) *Witness {
	t.Helper()
	return suite.Sample(t, suite.Variant(t, "batch-2x3"), 4, 2026)
}

// The bytes of version 1 never change.
func TestGolden(t *testing.T) { suite.GoldenWitness(t, "witness-1", golden(t)) }

// The largest witnesses fit the limits of their encodings.
func TestLimits(t *testing.T) {
	for _, v := range Variants() {
		w := &Witness{Variant: v.Name}
		for range v.Windows {
			w.Windows = append(w.Windows, Window{Heartbeats: make([]Heartbeat, v.Heartbeats)})
		}
		if text, raw := len(w.AppendJSON(nil)), len(w.AppendBinary(nil)); text > MaxJSONBytes*9/10 || raw > MaxBinaryBytes {
			t.Errorf("%s: %d bytes of JSON, %d in binary", v.Name, text, raw)
		}
	}
}

func TestJSONIsReadStrictly(t *testing.T) {
	text := string(golden(t).AppendJSON(nil))
	compact := strings.NewReplacer(" ", "", "\n", "").Replace(text)
	if back, err := DecodeJSON([]byte(compact)); err != nil || !reflect.DeepEqual(back, golden(t)) {
		t.Errorf("without white space: another witness comes back (%v)", err)
	}
	heartbeat := text[strings.Index(text, `{"slot"`):]
	heartbeat = heartbeat[:strings.Index(heartbeat, "\n")] // with its comma
	for _, c := range []struct{ name, old, new, says string }{
		{"unknown key", `"variant"`, `"colour": 1, "variant"`, `unknown key "colour"`},
		{"key missing", `"variant": "batch-2x3",`, ``, `key "variant" is missing`},
		{"key twice inside", `"place": 0`, `"place": 0, "place": 0`, `$.windows[0]: key "place" appears twice`},
		{"format", WitnessFormat, "rpp-witness-uptime-2", "$.format"},
		{"unknown variant", "batch-2x3", "batch-3x3", "available: hour-3"},
		{"another variant", "batch-2x3", "hour-3", "windows: 2"},
		{"place too large", `"place": 0`, `"place": 65536`, "from 0 to 65535"},
		{"negative balance", `"balance": `, `"balance": -`, "plain digits"},
		{"too many heartbeats", heartbeat, strings.Repeat(heartbeat, 15), "more than 15 elements"},
		{"signature missing", `"signature"`, `"sign"`, `$.windows[0].heartbeats[0]: unknown key "sign"`},
		{"trailing value", "\n  ]\n}\n", "\n  ]\n} 1", "unexpected data follows"},
	} {
		suite.RefusesJSON(t, c.name, text, c.old, c.new, c.says)
	}
}

func TestBinaryIsReadStrictly(t *testing.T) {
	w := golden(t)
	raw := w.AppendBinary(nil)
	windows := len(binaryHeader.Magic) + 2 + 1 + len(w.Variant) + 8 + 4 + 2*gadget.DigestBytes
	heartbeats := windows + 2 + windowBytes - 2
	for _, c := range []struct {
		name, says string
		corrupt    func(b []byte) []byte
	}{
		{"magic", "magic", func(b []byte) []byte { b[0] = 'x'; return b }},
		{"version", "version: 2", func(b []byte) []byte { b[len(binaryHeader.Magic)] = 2; return b }},
		{"accumulator", "accumulator: invalid digest", func(b []byte) []byte { b[windows-gadget.DigestBytes-1] = 0xff; return b }},
		{"number of windows", "windows: 65535", func(b []byte) []byte { b[windows], b[windows+1] = 0xff, 0xff; return b }},
		{"fewer windows", "follow the witness", func(b []byte) []byte { b[windows] = 1; return b }},
		{"number of heartbeats", "heartbeats: 16", func(b []byte) []byte { b[heartbeats] = 16; return b }},
		{"more windows than bytes", "is truncated", func(b []byte) []byte { b[windows] = 3; return b }},
		{"a byte more", "1 bytes follow", func(b []byte) []byte { return append(b, 0) }},
		{"too long", "but the limit is", func(b []byte) []byte { return make([]byte, MaxBinaryBytes+1) }},
	} {
		suite.RefusesBinary(t, c.name, raw, c.corrupt, c.says)
	}
	for n := range raw {
		if _, err := DecodeBinary(raw[:n]); !errors.Is(err, ErrWitness) {
			t.Fatalf("the first %d bytes of %d: %v", n, len(raw), err)
		}
	}
}

func FuzzDecodeJSON(f *testing.F) {
	f.Add(golden(f).AppendJSON(nil))
	f.Add([]byte(`{"format":"rpp-witness-uptime-1","windows":[{"heartbeats":[{}]}]}`))
	f.Fuzz(suite.AnyJSON)
}

func FuzzDecodeBinary(f *testing.F) {
	raw := golden(f).AppendBinary(nil)
	f.Add(raw)
	f.Add(raw[:20])
	f.Fuzz(suite.AnyBinary)
}
