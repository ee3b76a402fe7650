package jobspec

import (
	"rpp-node/cluster/fsm"
	"rpp-node/prover/driver"
	"rpp-node/scheduler"
)

// ShapeOf returns the record of the prover's model of a split.
func ShapeOf(m driver.Split) fsm.Shape {
	return fsm.Shape{
		Blocks: uint8(m.Blocks), BaseBytes: uint64(m.SeatBytes), BlockBytes: uint64(m.BlockBytes), ThreadBytes: uint64(m.ThreadBytes),
		Repeated: uint32(m.Repeated * fsm.WholeTime), Extension: uint32(m.Extension * fsm.WholeTime), WireBytes: uint64(m.WireBytes),
	}
}

// SchedulerShape returns a recorded shape for the scheduler.
func SchedulerShape(h fsm.Shape) scheduler.Shape {
	return scheduler.Shape{
		Blocks: int(h.Blocks), BaseBytes: h.BaseBytes, BlockBytes: h.BlockBytes, ThreadBytes: h.ThreadBytes,
		Repeated: float64(h.Repeated) / fsm.WholeTime, Extension: float64(h.Extension) / fsm.WholeTime, WireBytes: h.WireBytes,
	}
}
