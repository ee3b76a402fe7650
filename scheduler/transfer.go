package scheduler

import (
	"cmp"
	"math"

	"rpp-node/scheduler/costmodel"
)

// Splitting a proof saves computing time, but adds network time. This file predicts that time, so that the scheduler can
// decide whether a group is worthwhile (split_decision.go). There are five transfers:
//
//	uploadSeconds    the witness goes to the device that begins the proof
//	relaySeconds     attached traces, which the submitting program sends, go on from there to the helpers
//	downloadSeconds  a witness that the cluster stores goes from the leader to each helper
//	joinSeconds      the witness goes from a member of a running proof to the helpers that join it
//	quotientSeconds  the quotient goes from the helpers to the coordinator, and then back to all helpers
//
// Attached traces and the quotient reach the helpers through a pipeline, in which each worker relays them to the next.
// costmodel.Host says how fast one worker does so.

// noteRelayTime ignores a report that is absent or impossible.
func (w *worker) noteRelayTime(reported float64) {
	if relay := costmodel.PlausibleRelayTime(reported); relay > 0 {
		w.relayTime = relay
		w.leastRelayTime = min(cmp.Or(w.leastRelayTime, relay), relay)
	}
}

// unmeasuredSlowdown is the factor by which the device's cores have become slower without a proof having corrected its
// rate. The worker's relay time shows that factor. Relay times are divided by it, because transfers would otherwise seem
// too expensive beside the computation.
func (d *device) unmeasuredSlowdown(j *job) float64 {
	if d.isGPU || d.rateHistory[j.rateIndex] != nil || d.worker.relayTime == 0 {
		return 1
	}
	return d.worker.relayTime / d.worker.leastRelayTime
}

// host describes the CPU that does the device's transfers in the group of the coordinator, which may be d itself. The
// coordinator's rate predicts the computation, so the transfers are judged by its slowdown and its speed too.
func (d *device) host(j *job, coordinator *device) costmodel.Host {
	host := costmodel.Host{Threads: d.threads, RelayTime: d.worker.relayTime / coordinator.unmeasuredSlowdown(j)}
	switch {
	case d.isGPU: // Its proving time says nothing about its CPU.
	case coordinator.isGPU:
		host.CellTime = d.cellTime(j.rateIndex)
	default:
		// Proving speeds are noisy, so an estimate from the lowest of them would be too pessimistic. d therefore counts
		// as having the coordinator's speed, unless it is clearly slower or faster (rateRatio).
		host.CellTime = coordinator.cellTime(j.rateIndex) * rateRatio(d, coordinator, j)
	}
	return host
}

// transferRate is the bytes per second that a device's worker receives.
func (p *groups) transferRate(d *device, j *job) float64 {
	return d.host(j, d).Rate(p.bandwidth(d.worker))
}

// relayRate is the bytes per second that pass through d in the group of the coordinator.
func (p *groups) relayRate(j *job, d, coordinator *device) float64 {
	return d.host(j, coordinator).RelayRate(p.bandwidth(d.worker))
}

// relaySlowness returns how many times slower d relays than the coordinator, or 1 if it is not clearly slower.
func (p *groups) relaySlowness(j *job, d, coordinator *device) float64 {
	if ratio := p.relayRate(j, coordinator, coordinator) / p.relayRate(j, d, coordinator); ratio > similarSpeedFactor {
		return ratio
	}
	return 1
}

// pipelineRate is the bytes per second that pass through all members of a group, whose coordinator is devices[0]. It is
// the rate of the slowest member. Each member is rated as a relay, including the two ends of the pipeline.
func (p *groups) pipelineRate(j *job, devices []*device) float64 {
	slowest := math.Inf(1)
	for _, d := range devices {
		slowest = min(slowest, p.relayRate(j, d, devices[0]))
	}
	return slowest
}

// joinSeconds returns what it costs to pass the witness from the first memberCount devices to the others, which join
// their proof. The witness has arrived after the time arrival. The member that sends it loses the time lost, because its
// device shares the cores with its worker.
func (p *groups) joinSeconds(j *job, devices []*device, memberCount int) (arrival, lost float64) {
	bytes, sender := float64(j.witnessBytes()), devices[memberCount-1]
	rate := min(p.transferRate(sender, j), p.transferRate(devices[len(devices)-1], j))
	for _, d := range devices[memberCount : len(devices)-1] { // The last device passes nothing on.
		rate = min(rate, p.relayRate(j, d, devices[0]))
	}
	if !sender.usesGPU() {
		lost = sender.host(j, sender).SendingSeconds(j.witnessBytes())
	}
	return bytes / rate, lost
}

// uploadSeconds returns the time in which the witness reaches a device. Splitting the proof does not shorten it.
func (p *groups) uploadSeconds(j *job, d *device) float64 {
	return float64(j.witnessBytes()) / p.transferRate(d, j)
}

// relaySeconds returns how much longer attached traces take to reach all helpers than to reach the coordinator,
// devices[0]. The two transfers overlap.
func (p *groups) relaySeconds(j *job, devices []*device) float64 {
	if len(devices) == 1 {
		return 0
	}
	traces := float64(j.AttachedBytes)
	return traces/p.pipelineRate(j, devices) - traces/p.transferRate(devices[0], j)
}

// downloadSeconds is the time in which all helpers download a stored witness from the leader. They share the leader's
// link, for which the configured bandwidth is assumed.
func (p *groups) downloadSeconds(j *job, helpers int) float64 {
	return float64(j.InputBytes) * float64(helpers) / p.s.config.SplitBandwidth
}

// quotientSeconds is the time in which the coordinator collects the quotient, which then goes down the pipeline. For
// example, with 3 helpers, 100 MB and 100 MB/s everywhere, it collects 75 MB in 0.75 s, and the pipeline takes 1 s.
func (p *groups) quotientSeconds(j *job, devices []*device) float64 {
	if len(devices) == 1 {
		return 0
	}
	// WireBytes is the quotient's size. The coordinator already has its own share, and collects only the helpers' shares.
	helpers, quotient := float64(len(devices)-1), float64(j.SplitProfile.WireBytes)
	// The conversion rounds the product, which rules out a fused multiply-add, whose result would differ between CPUs.
	collectSeconds := float64(quotient / p.transferRate(devices[0], j) * (helpers / (helpers + 1)))
	return collectSeconds + quotient/p.pipelineRate(j, devices)
}
