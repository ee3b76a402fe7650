package scheduler

import (
	"cmp"
	"math"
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
//
// On a fast link the CPU limits a transfer, because a worker decrypts, stores, hashes and encrypts each byte. Each worker
// measures its relay time, in which one core does all this for one byte. For example, a relay time of 2 ns consists of
// 1.4 ns for receiving and 0.6 ns for sending. On an unlimited link:
//
//	cores      Rate        RelayRate
//	1          714 MB/s    500 MB/s
//	2          1,429 MB/s  1,000 MB/s
//	3 or more  1,429 MB/s  1,429 MB/s

// coresPerTransfer is how many cores can share one direction of a transfer. One goroutine serves the connection, and another
// copies and hashes the pieces. Their work is assumed to be equal, because only workers with one core have been timed.
const coresPerTransfer = 2

// receiveFraction is the part of a measured relay time that receiving takes, with the hash.
const receiveFraction = 0.7

// A reported relay time is clamped to this range of nanoseconds, so that a false report cannot make a transfer seem free or endless.
const relayTimeMin, relayTimeMax = 0.1, 1000

// assumedCellsPerByte is the CPU work of receiving or sending one byte on a worker that has reported no relay time. It
// is in cells (the cost of proving one field element of a trace), and fits workers of 0.8.0 with AVX2.
const assumedCellsPerByte = 0.03

// referenceCellTime is the nanoseconds for one cell on the reference core, which defines the unit.
const referenceCellTime = 100

// Host describes the CPU that does the transfers of a device.
type Host struct {
	Threads int // of the device
	// RelayTime is the nanoseconds in which one core receives a byte and passes it on. If it is zero, CellTime gives an estimate.
	RelayTime float64
	// CellTime is the nanoseconds in which these threads together do one cell of work. Zero means that each core has
	// the reference speed. A GPU device uses zero, because its proving time says nothing about its host's CPU.
	CellTime float64
}

// Rate returns the bytes per second that the worker can receive. link is the link's bytes per second.
func (h Host) Rate(link float64) float64 {
	receive, _ := h.byteTimes()
	return min(link, min(h.cores(), coresPerTransfer)*1e9/receive)
}

// RelayRate is Rate for a worker that passes on what it receives.
func (h Host) RelayRate(link float64) float64 {
	receive, send := h.byteTimes()
	return min(h.Rate(link), h.cores()*1e9/(receive+send))
}

// SendingSeconds returns the time that a busy CPU device loses while its worker sends so many bytes.
func (h Host) SendingSeconds(bytes uint64) float64 {
	_, send := h.byteTimes()
	return float64(bytes) * send / h.cores() / 1e9
}

// byteTimes returns the nanoseconds that one core needs for a byte. Sending never takes longer than receiving.
func (h Host) byteTimes() (receive, send float64) {
	// The conversions round the products, which rules out a fused multiply-add, whose result would differ between CPUs.
	if relay := plausibleRelayTime(h.RelayTime); relay > 0 {
		return float64(receiveFraction * relay), float64((1 - receiveFraction) * relay)
	}
	assumed := float64(assumedCellsPerByte * h.coreCellTime())
	return assumed, assumed
}

// plausibleRelayTime returns zero for a value that no measurement can give.
func plausibleRelayTime(reported float64) float64 {
	if !(reported > 0) { // This form also rejects NaN.
		return 0
	}
	return min(max(reported, relayTimeMin), relayTimeMax)
}

func (h Host) cores() float64 { return float64(min(max(h.Threads, 1), threadsMax)) }

// coreCellTime is the nanoseconds for a cell on one core, whereas CellTime is for all cores together.
func (h Host) coreCellTime() float64 { return cmp.Or(h.CellTime*h.cores(), referenceCellTime) }

// noteRelayTime ignores a report that is absent or impossible.
func (w *worker) noteRelayTime(reported float64) {
	if relay := plausibleRelayTime(reported); relay > 0 {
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

func (d *device) host(j *job) Host {
	host := Host{Threads: d.threads, RelayTime: d.worker.relayTime / d.unmeasuredSlowdown(j)}
	if !d.isGPU {
		host.CellTime = d.cellTime(j.rateIndex)
	}
	return host
}

// transferRate is the bytes per second that a device's worker receives.
func (p *groups) transferRate(d *device, j *job) float64 {
	return d.host(j).Rate(p.bandwidth(d.worker))
}

// relayRate is the bytes per second that pass through d in the group of the coordinator.
func (p *groups) relayRate(j *job, d, coordinator *device) float64 {
	host := d.host(j)
	host.RelayTime = d.worker.relayTime / coordinator.unmeasuredSlowdown(j) // The coordinator's rate predicts the computation.
	// Proving speeds are noisy, so an estimate from the lowest of them would be too pessimistic. d therefore counts as
	// having the coordinator's speed, unless it is clearly slower or faster (rateRatio).
	if !d.isGPU && !coordinator.isGPU {
		host.CellTime = coordinator.cellTime(j.rateIndex) * rateRatio(d, coordinator, j)
	}
	return host.RelayRate(p.bandwidth(d.worker))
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
		lost = sender.host(j).SendingSeconds(j.witnessBytes())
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
