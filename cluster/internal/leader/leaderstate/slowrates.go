package leaderstate

import (
	"maps"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/scheduler"
)

// slowRates holds the proving speeds below claimedRateMin that a worker has measured, in trace cells per second, by
// device and rate key (the kind of job; see rateKey). The scheduler assumes claimedRateMin for such a device until it
// has timed a proof, but the status shows operators the real measurement.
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

// applyTo edits d.Rates in place: it restores the measured value of each rate that is still clamped to claimedRateMin.
func (s slowRates) applyTo(d scheduler.DeviceView) {
	for key, rate := range s[d.ID] {
		if d.Rates[key] == claimedRateMin {
			d.Rates[key] = rate
		}
	}
}
