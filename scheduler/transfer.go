package scheduler

import "cmp"

// Splitting a proof saves computing time, but adds network time. This file predicts that time, so that the scheduler can
// decide whether a group is worthwhile (split_decision.go). There are four transfers:
//
//	uploadSeconds    the witness goes to the device that begins the proof
//	relaySeconds     attached traces, which the submitting program sends, go on from there to the helpers
//	downloadSeconds  a witness that the cluster stores goes from the leader to each helper
//	quotientSeconds  the quotient goes from the helpers to the coordinator, and then back to all helpers
//
// Attached traces and the quotient reach the helpers through a pipeline, in which each worker relays them to the next.
//
// On a fast link the CPU limits a transfer, because a worker decrypts, copies and encrypts each byte. That work is
// measured in cells (the cost of proving one field element of a trace), so that a device's proving speed also predicts
// its transfers. For example, a reference core needs 0.03 cells · 100 ns = 3 ns for a byte. On an unlimited link:
//
//	cores      Rate      RelayRate
//	1          333 MB/s  167 MB/s
//	2          667 MB/s  333 MB/s
//	4 or more  667 MB/s  667 MB/s

// coresPerTransfer is how many cores can share one direction of a transfer. One goroutine serves the connection, and another
// copies and hashes the pieces. Their work is assumed to be equal, because only workers with one core have been timed.
const coresPerTransfer = 2

// transferCellsPerByte is the CPU work of receiving or sending one byte. It is an empirical estimate, from the runs of
// 'make measure MEASURE=split'.
const transferCellsPerByte = 0.03

// referenceCellTime is the nanoseconds for one cell on the reference core, which defines the unit.
const referenceCellTime = 100

// Host describes the CPU that does the transfers of a device.
type Host struct {
	Threads int // of the device
	// CellTime is the nanoseconds in which these threads together do one cell of work. Zero means that each core has
	// the reference speed. A GPU device uses zero, because its proving time says nothing about its host's CPU.
	CellTime float64
}

// Rate returns the bytes per second that the worker can receive, or send. link is the link's bytes per second.
func (h Host) Rate(link float64) float64 { return h.rateOfEach(1 /* directions */, link) }

// RelayRate is Rate for a worker that passes on what it receives.
func (h Host) RelayRate(link float64) float64 { return h.rateOfEach(2 /* directions */, link) }

// rateOfEach returns the bytes per second in each direction, if the cores are shared among 1 or 2 directions.
func (h Host) rateOfEach(directions int, link float64) float64 {
	cores := min(h.cores()/float64(directions), coresPerTransfer)
	// One core needs transferCellsPerByte*coreCellTime nanoseconds for a byte.
	return min(link, cores*1e9/(transferCellsPerByte*h.coreCellTime()))
}

func (h Host) cores() float64 { return float64(min(max(h.Threads, 1), threadsMax)) }

// coreCellTime is the nanoseconds for a cell on one core, whereas CellTime is for all cores together.
func (h Host) coreCellTime() float64 { return cmp.Or(h.CellTime*h.cores(), referenceCellTime) }

func (d *device) host(j *job) Host {
	if d.isGPU {
		return Host{Threads: d.threads}
	}
	return Host{Threads: d.threads, CellTime: d.cellTime(j.rateIndex)}
}

// transferRate is the bytes per second that a device's worker receives or sends.
func (p *groups) transferRate(d *device, j *job) float64 {
	return d.host(j).Rate(p.bandwidth(d.worker))
}

// pipelineRate is the bytes per second that pass through all members of a group, whose coordinator is devices[0]. It is
// the rate of the slowest member. Each member is rated as a relay, including the two ends of the pipeline.
func (p *groups) pipelineRate(j *job, devices []*device) float64 {
	coordinator := devices[0]
	slowest := p.transferRate(coordinator, j)
	for _, d := range devices {
		host := d.host(j)
		// Measured speeds are noisy, so their minimum would be too pessimistic. d therefore counts as having the
		// coordinator's speed, unless it is clearly slower or faster (rateRatio).
		if !d.isGPU && !coordinator.isGPU {
			host.CellTime = coordinator.cellTime(j.rateIndex) * rateRatio(d, coordinator, j)
		}
		slowest = min(slowest, host.RelayRate(p.bandwidth(d.worker)))
	}
	return slowest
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
