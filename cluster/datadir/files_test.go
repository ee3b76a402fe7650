package datadir

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the golden files of testdata")

func sampleMembership() *Membership {
	return &Membership{
		Cluster: "alpha", Name: "voter-1", Role: "voter", ChainID: 7, SecurityFloor: 100.5, Founder: true,
		Voters: []string{"10.0.0.1:7400", "[fd00::1]:7400"}, Seeds: []string{"10.0.0.1:7401"},
	}
}

func golden(t *testing.T, name string, got []byte) []byte {
	t.Helper()
	file := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(file, got, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("%s: the encoding has changed:\n%s", name, got)
	}
	return want
}

func TestMembershipFormat(t *testing.T) {
	b, err := sampleMembership().Encode()
	if err != nil {
		t.Fatal(err)
	}
	m, err := DecodeMembership(golden(t, "member.v1.json", b))
	if err != nil {
		t.Fatal(err)
	}
	want := sampleMembership()
	want.Format, want.Digest = membershipFormat, m.Digest
	if got, expected := fmt.Sprint(*m), fmt.Sprint(*want); got != expected {
		t.Errorf("%s, want %s", got, expected)
	}
}

func FuzzMembership(f *testing.F) {
	b, _ := sampleMembership().Encode()
	f.Add(b)
	f.Add([]byte(`{"format":"rpp-member-1","voters":null}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := DecodeMembership(b)
		if err != nil {
			return
		}
		if again, err := m.Encode(); err != nil || !bytes.Equal(again, b) {
			t.Errorf("%q is read, and written as %q", b, again)
		}
	})
}

func TestPeersFormat(t *testing.T) {
	want := []string{"balancer.example.org:443", "[fd00::1]:7400"}
	got, err := decodePeers(golden(t, "peers.v1.txt", EncodePeers(want)))
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%v, %v", got, err)
	}
	for _, text := range []string{"", "a:1\n", "rpp-peers-2\na:1\n", "rpp-peers-1\na:port\n"} {
		if list, err := decodePeers([]byte(text)); err == nil {
			t.Errorf("%q was read as %v", text, list)
		}
	}
}
