package spec

import (
	"encoding/hex"
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"
)

func registeredSample() *Spec {
	return &Spec{
		Family: Registered, Variant: Registered, Profile: Registered, Hash: "keccak-bytes", Field: "babybear", Tenant: "acme",
		Fingerprint: [32]byte{1}, LogHeights: []int{20, 0}, Statement: [32]byte{2}, Witness: [32]byte{3}, Attached: true,
	}
}

func TestGoldenRegistered(t *testing.T) {
	want, err := os.ReadFile("testdata/spec_v2.hex")
	if err != nil {
		t.Fatal(err)
	}
	b := registeredSample().Encode()
	if got := hex.EncodeToString(b); got != strings.TrimSpace(string(want)) {
		t.Errorf("encoding\n%s, want\n%s", got, want)
	}
	if got, err := Decode(b); err != nil || !reflect.DeepEqual(got, registeredSample()) {
		t.Errorf("decoded %+v (%v)", got, err)
	}
	for n := range b {
		if _, err := Decode(b[:n]); !errors.Is(err, ErrSpec) {
			t.Errorf("the first %d bytes: %v", n, err)
		}
	}
	if _, err := Decode(append(b, 0)); !errors.Is(err, ErrSpec) {
		t.Errorf("a trailing byte: %v", err)
	}
	b[len(b)-1] = 0
	if got, err := Decode(b); err != nil || got.Attached || got.ID() != IDOf(b) {
		t.Errorf("a stored job: %+v (%v)", got, err)
	}
	b[len(b)-1] = 2
	if _, err := Decode(b); !errors.Is(err, ErrSpec) {
		t.Errorf("an unknown kind of job: %v", err)
	}
}

func TestCheckRegistered(t *testing.T) {
	for name, change := range map[string]func(*Spec){
		"no tenant":       func(s *Spec) { s.Tenant = "" },
		"long tenant":     func(s *Spec) { s.Tenant = strings.Repeat("x", MaxNameBytes+1) },
		"no tables":       func(s *Spec) { s.LogHeights = nil },
		"too many tables": func(s *Spec) { s.LogHeights = make([]int, 65) },
		"too tall":        func(s *Spec) { s.LogHeights[0] = maxLogHeight + 1 },
		"chain":           func(s *Spec) { s.ChainID = 1 },
		"variant":         func(s *Spec) { s.Variant = "block-16" },
		"family":          func(s *Spec) { s.Family = "pruning" },
	} {
		s := registeredSample()
		if change(s); !errors.Is(s.Check(), ErrSpec) {
			t.Errorf("%s: %v", name, s.Check())
		}
	}
}
