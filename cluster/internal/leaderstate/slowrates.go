package leaderstate

import (
	"maps"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/scheduler"
)

// slowRates are the rates below claimedRateMin that a worker has measured, by device and key. The
// scheduler plans with claimedRateMin until it has timed a proof, but operators see the measurement.
type slowRates map[scheduler.DeviceID]map[string]float64

func slowRatesOf(offers []*internalv1.DeviceOffer) slowRates {
	slow := slowRates{}
	for _, o := range offers {
		rates := reportedRates(o)
		maps.DeleteFunc(rates, func(_ string, rate float64) bool { return rate >= claimedRateMin })
		slow[scheduler.DeviceID(o.Name)] = rates
	}
	return slow
}

// applyTo replaces those rates of a device that are still the lower bound.
func (s slowRates) applyTo(d scheduler.DeviceView) {
	for key, rate := range s[d.ID] {
		if d.Rates[key] == claimedRateMin {
			d.Rates[key] = rate
		}
	}
}
