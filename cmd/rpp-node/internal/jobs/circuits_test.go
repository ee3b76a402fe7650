package jobs

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"io"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func TestNameMeansTheTenantsLatestCircuit(t *testing.T) {
	var list []*rppv1.Circuit
	for i, used := range []int64{5, 9, 7} {
		list = append(list, &rppv1.Circuit{Tenant: "acme", Name: "mine", LastUsedMs: used, Fingerprint: bytes.Repeat([]byte{0xf0 + byte(i)}, 32)})
	}
	choose := func(typed string) (*rppv1.Circuit, error) {
		f := &circuitFlags{Circuit: typed}
		return f.latest(io.Discard, f.matches(list))
	}
	list = append(list, &rppv1.Circuit{Tenant: "acme", Name: hex.EncodeToString(list[0].Fingerprint), Fingerprint: make([]byte, 32)})
	for typed, want := range map[string]int{"mine": 1, "F0F0F0F0": 0, list[3].Name: 0, base64.StdEncoding.EncodeToString(list[2].Fingerprint): 2} {
		if got, err := choose(typed); got != list[want] {
			t.Errorf("%s means %v (%v)", typed, got, err)
		}
	}
	list[2].Tenant = "other"
	if got, err := choose("mine"); err == nil {
		t.Errorf("a name of two tenants means %v", got)
	}
}
