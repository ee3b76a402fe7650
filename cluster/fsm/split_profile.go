package fsm

import "rpp-node/cluster/internal/wire"

// WholeTime is the time of a whole proof, in the unit of a Shape's fractions.
const WholeTime = 1_000_000

// StoredSplitProfile says how the work and the memory of a job divide among devices. The fields are those of scheduler.SplitProfile.
// It is zero if the job was accepted before TenantsVersion, or cannot be split.
type StoredSplitProfile struct {
	Blocks                             uint8
	BaseBytes, BlockBytes, ThreadBytes uint64
	Repeated, Extension                uint32 // fractions of WholeTime
	WireBytes                          uint64
}

func (h *StoredSplitProfile) serialize(w *wire.Coder) {
	if w.U8(&h.Blocks, "blocks"); h.Blocks == 0 {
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
