package packet

import (
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/platform/kernels"
)

const (
	// The kernels evaluate any positive multiple of minLanes rows.
	minLanes, maxLanes = 32, 128
	// cacheBytes is the most that the registers may take in a packet of more than minLanes rows.
	cacheBytes = 384 << 10
	// LongPacketBytes bounds the memory that a machine takes because its packets are longer than minLanes.
	LongPacketBytes = cacheBytes
)

// lanes is the number of rows in the longest packet of a set's kernels.
func lanes(set kernels.Set) int {
	if set == kernels.Portable {
		return portableLanes
	}
	return maxLanes
}

// lanes is the number of rows in a packet. A long packet shares each mispredicted jump of the interpreter
// among more rows, but its registers must fit the second-level cache.
func (p *Program) lanes(set kernels.Set) int {
	n := lanes(set)
	for set != kernels.Portable && n > minLanes && p.registers*n*field.WordBytes > cacheBytes {
		n /= 2
	}
	return n
}

// lanesFor is the number of lanes that are evaluated for n rows. A short table does not pay for a long packet.
func (m *Machine) lanesFor(n int) int {
	if m.set == kernels.Portable {
		return m.lanes
	}
	return (n + minLanes - 1) &^ (minLanes - 1)
}

// LeastLanes is the number of rows below which a packet takes no less time.
func (m *Machine) LeastLanes() int { return m.lanesFor(1) }

// stride is the distance between two registers, in elements. Long registers take an odd number of cache
// lines, because their first rows would otherwise share a few sets of the cache.
func stride(lanes int) int {
	if lanes == minLanes {
		return lanes
	}
	return lanes + alignment
}
