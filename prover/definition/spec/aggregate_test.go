package spec

import (
	"bytes"
	"encoding/hex"
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"
)

func nodeSample() *Spec {
	s := NewNode(7, "join", append(bytes.Repeat([]byte{1}, 32), "the rest of a record"...))
	s.Children = []ID{{2}, {3}}
	return s
}

func TestGoldenNode(t *testing.T) {
	want, err := os.ReadFile("testdata/spec_v3.hex")
	if err != nil {
		t.Fatal(err)
	}
	b := nodeSample().Encode()
	if got := hex.EncodeToString(b); got != strings.TrimSpace(string(want)) {
		t.Errorf("encoding\n%s, want\n%s", got, want)
	}
	for n := range b {
		if _, err := Decode(b[:n]); !errors.Is(err, ErrSpec) {
			t.Errorf("the first %d bytes: %v", n, err)
		}
	}
	if _, err := Decode(append(b, 0)); !errors.Is(err, ErrSpec) {
		t.Errorf("a trailing byte: %v", err)
	}
}

func TestNodesRoundTrip(t *testing.T) {
	record := nodeSample().Record
	lift, seal, imported := NewNode(7, "lift/state/block-4", record), NewNode(8, "seal/keccak", record), NewNode(7, Import, record)
	lift.Children, lift.Loose, seal.Children, imported.Witness = []ID{{2}}, true, []ID{{2}}, [32]byte{4}
	for _, s := range []*Spec{nodeSample(), lift, seal, imported} {
		if got, err := Decode(s.Encode()); err != nil || !reflect.DeepEqual(got, s) {
			t.Errorf("%s: decoded %+v (%v)", s.Variant, got, err)
		}
	}
	if seal.Hash != "keccak" || lift.Hash != "poseidon2" || !imported.IsImport() || lift.IsImport() {
		t.Errorf("the seal has the hash %s, and the lift has the hash %s", seal.Hash, lift.Hash)
	}
}

// A spec that passes Check has no field that its encoding leaves out.
func TestCheckNode(t *testing.T) {
	for name, change := range map[string]func(*Spec){
		"no children":             func(s *Spec) { s.Children = nil },
		"three children":          func(s *Spec) { s.Children = make([]ID, 3) },
		"a witness":               func(s *Spec) { s.Witness[0] = 1 },
		"an import with children": func(s *Spec) { s.Variant, s.Witness[0] = Import, 1 },
		"an import without file":  func(s *Spec) { s.Variant, s.Children = Import, nil },
		"another set":             func(s *Spec) { s.Fingerprint[0]++ },
		"a short record":          func(s *Spec) { s.Record = s.Record[:31] },
		"a long record":           func(s *Spec) { s.Record = append(s.Record, make([]byte, MaxRecordBytes)...) },
		"profile":                 func(s *Spec) { s.Profile = "production" },
		"hash":                    func(s *Spec) { s.Hash = "keccak" },
		"field":                   func(s *Spec) { s.Field = "babybear" },
		"public values":           func(s *Spec) { s.Publics = sample().Publics },
		"tenant":                  func(s *Spec) { s.Tenant = "acme" },
		"a family with children":  func(s *Spec) { s.Family = "pruning" },
	} {
		s := nodeSample()
		if change(s); !errors.Is(s.Check(), ErrSpec) {
			t.Errorf("%s: %v", name, s.Check())
		}
	}
	old := sample()
	old.Family = "aggregatE"
	if _, err := Decode(bytes.Replace(old.Encode(), []byte(old.Family), []byte(Aggregate), 1)); !errors.Is(err, ErrSpec) {
		t.Errorf("version 1 with the family of nodes: %v", err)
	}
}
