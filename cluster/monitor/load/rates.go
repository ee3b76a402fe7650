package load

import (
	"maps"
	"math"
	"slices"
	"strings"

	"rpp-node/prover/definition/spec"
)

// relayRateName is the entry of a recorded Device.Rates that has the bytes a second which one core of the device's worker
// relays. The stored format has no field of its own for it.
const relayRateName = "transfer/relay"

// WithRelayTime returns the device as it is recorded for a worker with that costmodel.Host.RelayTime.
func (d Device) WithRelayTime(nanos float64) Device {
	if rate := 1e9 / nanos; rate > 0 && !math.IsInf(rate, 1) {
		rates := map[string]float64{relayRateName: rate}
		maps.Copy(rates, d.Rates)
		d.Rates = rates
	}
	return d
}

// CutRelayTime is the inverse of WithRelayTime. The time is zero if none was recorded.
func (d Device) CutRelayTime() (_ Device, nanos float64) {
	if rate := d.Rates[relayRateName]; rate > 0 {
		nanos = 1e9 / rate
	}
	d.Rates = maps.Clone(d.Rates)
	delete(d.Rates, relayRateName)
	return d, nanos
}

// Nearest names the rate that a scheduler would go by for a key: its own, its variant's, its
// family's, or else the fastest of a built-in family. Without any it is empty.
func Nearest(rates map[string]float64, key string) (name string) {
	for ; key != ""; key = key[:max(strings.LastIndexByte(key, '/'), 0)] {
		if rates[key] > 0 {
			return key
		}
	}
	for _, other := range slices.Sorted(maps.Keys(rates)) {
		if rates[other] > rates[name] && (other != spec.Registered || len(rates) == 1) {
			name = other
		}
	}
	return name
}
