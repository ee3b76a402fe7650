package costmodel

import "cmp"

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
	if relay := PlausibleRelayTime(h.RelayTime); relay > 0 {
		return float64(receiveFraction * relay), float64((1 - receiveFraction) * relay)
	}
	assumed := float64(assumedCellsPerByte * h.CoreCellTime())
	return assumed, assumed
}

// PlausibleRelayTime returns zero for a value that no measurement can give.
func PlausibleRelayTime(reported float64) float64 {
	if !(reported > 0) { // This form also rejects NaN.
		return 0
	}
	return min(max(reported, relayTimeMin), relayTimeMax)
}

func (h Host) cores() float64 { return float64(min(max(h.Threads, 1), ThreadsMax)) }

// CoreCellTime is the nanoseconds for a cell on one core, whereas CellTime is for all cores together.
func (h Host) CoreCellTime() float64 { return cmp.Or(h.CellTime*h.cores(), referenceCellTime) }
