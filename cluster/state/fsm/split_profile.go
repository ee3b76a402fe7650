package fsm

import "rpp-node/cluster/internal/base/wire"

// WholeTime stands for the time of a whole proof on one device. A StoredSplitProfile states times as millionths of it.
const WholeTime = 1_000_000

// StoredSplitProfile describes how the work and the memory of a job divide among the devices that compute one proof
// together. It is the replicated form of costmodel.SplitProfile, with integers for the fractions. It is zero if the job
// was accepted before the log version TenantsVersion, or cannot be split.
type StoredSplitProfile struct {
	// Blocks is the number of independent parts (usually cosets) of the proof's low-degree extension.
	Blocks uint8
	// A device that holds n blocks needs BaseBytes + n*BlockBytes, and ThreadBytes for each thread after the first.
	BaseBytes, BlockBytes, ThreadBytes uint64
	// Repeated is the work that every device repeats, and Extension is the work of extending all blocks. Both are
	// fractions of WholeTime.
	Repeated, Extension uint32
	// WireBytes estimates the network traffic: it is the size of the quotient polynomial's values, which the devices
	// exchange.
	WireBytes uint64
}

// serialize writes or reads the profile. The zero profile is encoded as Blocks alone. The strings name the fields in
// errors.
func (p *StoredSplitProfile) serialize(w *wire.Coder) {
	w.U8(&p.Blocks, "blocks")
	if p.Blocks == 0 {
		if *p != (StoredSplitProfile{}) {
			w.Fail("blocks", "missing")
		}
		return
	}
	w.U64(&p.BaseBytes, "seat bytes")
	w.U64(&p.BlockBytes, "block bytes")
	w.U64(&p.ThreadBytes, "thread bytes")
	w.U32(&p.Repeated, "repeated work")
	w.U32(&p.Extension, "extension work")
	w.U64(&p.WireBytes, "wire bytes")
	if uint64(p.Repeated)+uint64(p.Extension) > WholeTime {
		w.Fail("repeated work, extension work", "more than the whole proof")
	}
}
