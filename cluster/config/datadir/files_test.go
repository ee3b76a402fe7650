package datadir

import (
	"bytes"
	"flag"
	"fmt"
	"slices"
	"testing"

	"rpp-node/prover/platform/testenv"
)

var update = flag.Bool("update", false, "rewrite the golden files of testdata")

func sampleMembership() *Membership {
	return &Membership{
		Cluster: "alpha", Name: "voter-1", Role: "voter", ChainID: 7, SecurityFloor: 100.5, Founder: true,
		Voters: []string{"10.0.0.1:7400", "[fd00::1]:7400"}, Seeds: []string{"10.0.0.1:7401"},
	}
}

func TestMembershipFormat(t *testing.T) {
	b, err := sampleMembership().Encode()
	if err != nil {
		t.Fatal(err)
	}
	m, err := DecodeMembership(testenv.Golden(t, "testdata/member.v1.json", b, *update))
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
	got, err := decodePeers(testenv.Golden(t, "testdata/peers.v1.txt", EncodePeers(want), *update))
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%v, %v", got, err)
	}
	for _, text := range []string{"", "a:1\n", "rpp-peers-2\na:1\n", "rpp-peers-1\na:port\n"} {
		if list, err := decodePeers([]byte(text)); err == nil {
			t.Errorf("%q was read as %v", text, list)
		}
	}
}
