//width:31

package packet

import "rpp-node/prover/platform/kernels"

// LongPacketBytes is the extra memory of a machine with long packets, which only Goldilocks has.
const LongPacketBytes = 0

// lanes is the number of rows in a packet. It is the same for all programs.
func (*Program) lanes(set kernels.Set) int { return lanes(set) }

// lanesFor is the number of lanes that are evaluated for some rows. The kernels take only whole packets.
func (m *Machine) lanesFor(int) int { return m.lanes }

// stride is the distance between two registers, in elements.
func stride(lanes int) int { return lanes }
