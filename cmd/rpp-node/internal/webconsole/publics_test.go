package webconsole

import (
	"slices"
	"strings"
	"testing"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/circuittest/small"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/field"
)

// Every family has its words, and no other reads its witness: a dropped file is known by that.
func TestFormatPublics(t *testing.T) {
	want := map[string]string{"transaction": ", 1 in all", "state": ", 4 in all", "pruning": "are removed", "uptime": "heartbeats", "consensus": "have signed"}
	for _, f := range circuit.Families() {
		file, err := small.Samples(f.Name)[0].Witness()
		if err != nil {
			t.Fatal(err)
		}
		for _, other := range circuit.Families() {
			if _, err := other.Decode(file); (err == nil) != (other.Name == f.Name) {
				t.Fatalf("%s as %s: %v", f.Name, other.Name, err)
			}
		}
		w, _ := f.Decode(file)
		publics, err := w.Publics()
		values := new(rppv1.Values)
		for _, e := range slices.Concat(publics...) {
			values.Elements = append(values.Elements, field.KoalaBear.Uint(e))
		}
		words, failed := formatPublics(&rppv1.Spec{Family: f.Name, Variant: w.Variant(), Publics: []*rppv1.Values{values}})
		_, builtIn := want[f.Name]
		if err != nil || failed != nil || len(words) < 2 || builtIn && len(words) < 6 || !strings.Contains(words[0].Value, want[f.Name]) {
			t.Errorf("%s: %v, %v, %v", f.Name, words, err, failed)
		}
		place := func(name string) int {
			return slices.IndexFunc(words, func(v *consolev1.Value) bool { return v.Name == name })
		}
		if place("before") > place("after") {
			t.Errorf("%s: the values are not in their declared order: %v", f.Name, words)
		}
	}
}

func TestRegisteredSpecIsDescribed(t *testing.T) {
	var text string
	for _, v := range formatRegistered(&rppv1.Spec{Tenant: "acme", KeyFingerprint: []byte{0xab, 0xcd}, LogHeights: []uint32{3, 10}}) {
		text += v.Name + ": " + v.Value + "\n"
	}
	for _, want := range []string{"tenant acme", "circuit fingerprint: abcd", "rows of each table: 2^3, 2^10"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from:\n%s", want, text)
		}
	}
}

func TestNodeIsDescribed(t *testing.T) {
	for program, imported := range map[string]bool{"join": false, spec.Import: true} {
		got := formatNode(&rppv1.Spec{Variant: program, Statement: []*rppv1.NamedValue{{Name: "count", Value: "5"}}})
		if len(got) != 2 || strings.Contains(got[0].Value, "imported") != imported || got[1].Name != "count" || got[1].Value != "5" {
			t.Errorf("%s: %v", program, got)
		}
	}
}
