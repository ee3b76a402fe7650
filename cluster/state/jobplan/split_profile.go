package jobplan

import (
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/engine"
	"rpp-node/scheduler/costmodel"
)

// SplitProfileOf returns the record of the prover's model of a split.
func SplitProfileOf(m engine.Split) fsm.StoredSplitProfile {
	return fsm.StoredSplitProfile{
		Blocks: uint8(m.Blocks), BaseBytes: uint64(m.SeatBytes), BlockBytes: uint64(m.BlockBytes), ThreadBytes: uint64(m.ThreadBytes),
		Repeated: uint32(m.Repeated * fsm.WholeTime), Extension: uint32(m.Extension * fsm.WholeTime), WireBytes: uint64(m.WireBytes),
	}
}

// SchedulerSplitProfile returns a recorded shape for the scheduler.
func SchedulerSplitProfile(h fsm.StoredSplitProfile) costmodel.SplitProfile {
	return costmodel.SplitProfile{
		Blocks: int(h.Blocks), BaseBytes: h.BaseBytes, BlockBytes: h.BlockBytes, ThreadBytes: h.ThreadBytes,
		Repeated: float64(h.Repeated) / fsm.WholeTime, Extension: float64(h.Extension) / fsm.WholeTime, WireBytes: h.WireBytes,
	}
}
