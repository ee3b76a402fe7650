package core

import (
	"testing"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
)

// What a worker says of its speed is believed within reason only.
func TestClaimedRates(t *testing.T) {
	h := &internalv1.Hello{Devices: []*internalv1.DeviceOffer{{
		Name: "w/0", Threads: 2, Rates: map[string]float64{"fast": 1e13, "slow": 1e-3, "honest": 50e6, "none": -1},
	}}}
	e, err := joined("w", h)
	if err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]float64{"fast": 200e6, "slow": 1e6, "honest": 50e6, "none": 1e6} {
		if got := e.Devices[0].Rates[key]; got != want {
			t.Errorf("%s: %g, want %g", key, got, want)
		}
	}
}
