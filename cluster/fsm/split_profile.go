package fsm

import "rpp-node/cluster/internal/wire"

// WholeTime is the time of a whole proof, in the unit of a StoredSplitProfile's fractions, which are millionths.
const WholeTime = 1_000_000

// StoredSplitProfile describes how the work and the memory of a job divide among the devices that compute one proof
// together. It is the replicated form of scheduler.SplitProfile, with integers for the fractions. It is zero if the job
// was accepted before the log version TenantsVersion, or cannot be split.
type StoredSplitProfile struct {
	// Blocks is the number of independent parts (usually cosets) of the proof's low-degree extension.
	Blocks uint8
	// A device with n blocks needs BaseBytes + n*BlockBytes, and ThreadBytes for each thread after the first.
	BaseBytes, BlockBytes, ThreadBytes uint64
	// Repeated is the work that every device repeats, and Extension is the work of extending all blocks. Both are
	// fractions of WholeTime.
	Repeated, Extension uint32
	// WireBytes is the size of the quotient polynomial's values, which the devices exchange.
	WireBytes uint64
}

// serialize writes or reads the profile. The zero profile is encoded as Blocks alone.
func (h *StoredSplitProfile) serialize(w *wire.Coder) {
	w.U8(&h.Blocks, "blocks")
	if h.Blocks == 0 {
		if *h != (StoredSplitProfile{}) {
			w.Fail("blocks", "missing")
		}
		return
	}
	w.U64(&h.BaseBytes, "seat bytes")
	w.U64(&h.BlockBytes, "block bytes")
	w.U64(&h.ThreadBytes, "thread bytes")
	w.U32(&h.Repeated, "repeated work")
	w.U32(&h.Extension, "extension work")
	w.U64(&h.WireBytes, "wire bytes")
	if uint64(h.Repeated)+uint64(h.Extension) > WholeTime {
		w.Fail("repeated work, extension work", "more than the whole proof")
	}
}
