package validator

import (
	"bytes"
	"encoding/base64"
	"io"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func TestNameMeansTheTenantsLatestCircuit(t *testing.T) {
	var list []*rppv1.Circuit
	for i, used := range []int64{5, 9, 7} {
		list = append(list, &rppv1.Circuit{Tenant: "acme", Name: "mine", LastUsedMs: used, Fingerprint: bytes.Repeat([]byte{0xf0 + byte(i)}, 32)})
	}
	for typed, want := range map[string]int{"mine": 1, "F0F0F0F0": 0, base64.StdEncoding.EncodeToString(list[2].Fingerprint): 2} {
		if got, err := (&circuitFlags{Circuit: typed}).choose(io.Discard, list); got != list[want] {
			t.Errorf("%s means %v (%v)", typed, got, err)
		}
	}
	list[2].Tenant = "other"
	if got, err := (&circuitFlags{Circuit: "mine"}).choose(io.Discard, list); err == nil {
		t.Errorf("a name of two tenants means %v", got)
	}
}
