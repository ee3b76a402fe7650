package leaderstate

import (
	"maps"
	"testing"
	"time"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/recording/usage"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// What a worker says of its speed is believed within reason only.
func TestClaimedRates(t *testing.T) {
	h := &internalv1.Hello{Devices: []*internalv1.DeviceOffer{{
		Name: "w/0", Threads: 2, Rates: map[string]float64{"fast": 1e13, "slow": 1e-3, "honest": 50e6, "none": -1},
	}}}
	e, err := parseHello("w", h)
	if err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]float64{"fast": 200e6, "slow": 1e6, "honest": 50e6, "none": 1e6} {
		if got := e.Devices[0].Rates[key]; got != want {
			t.Errorf("%s: %g, want %g", key, got, want)
		}
	}
}

// A recording has the rates that the worker measured, not the bounds within which the scheduler believes them.
func TestRecordingHasMeasuredRates(t *testing.T) {
	e, err := parseHello("w", &internalv1.Hello{Devices: []*internalv1.DeviceOffer{{
		Name: "w/0", Threads: 1, Rates: map[string]float64{"slow": 3738, "fast": 5e8, "none": -1}, VariantRates: map[string]float64{"slow/small": 20},
	}}})
	if err != nil {
		t.Fatal(err)
	}
	c, now := scheduler.DefaultConfig(), time.Unix(6000, 0)
	r := usage.NewRecorder(scheduler.New(c, 1, now), c, now)
	r.Step(now, e)
	got := r.Take(now, nil)[0].Fleet.Devices[0].Rates
	if want := map[string]float64{"slow": 3738, "fast": 5e8, "slow/small": 20}; !maps.Equal(got, want) {
		t.Errorf("recorded %v, want %v", got, want)
	}
}

// A rate that is only the lower bound is shown as the worker measured it; one that was timed is not.
func TestSlowRatesAreShownAsMeasured(t *testing.T) {
	h := &internalv1.Hello{CommandVersion: fsm.CommandVersion, Devices: []*internalv1.DeviceOffer{{Name: "w/0", Threads: 1, Rates: map[string]float64{"slow": 3738, "timed": 3738}}}}
	s, err := NewSession([32]byte{}, "w", &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Hello{Hello: h}})
	if err != nil {
		t.Fatal(err)
	}
	d := scheduler.DeviceView{ID: "w/0", Rates: map[string]float64{"slow": claimedRateMin, "timed": 5000}}
	if s.slowRates.applyTo(d); d.Rates["slow"] != 3738 || d.Rates["timed"] != 5000 {
		t.Errorf("shown: %v", d.Rates)
	}
}

func TestStuckDeviceDoesNotReachTheScheduler(t *testing.T) {
	e, err := parseHello("w", &internalv1.Hello{Devices: []*internalv1.DeviceOffer{{Name: "w/0", Threads: 1, Stuck: true}, {Name: "w/1", Threads: 1}}})
	if err != nil || len(e.Devices) != 1 || e.Devices[0].ID != "w/1" {
		t.Errorf("devices %v, error %v; want only w/1", e.Devices, err)
	}
}
