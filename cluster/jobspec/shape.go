package jobspec

import (
	"rpp-node/cluster/fsm"
	"rpp-node/prover/driver"
	"rpp-node/prover/registered"
	"rpp-node/scheduler"
)

// ShapeOf returns the record of the prover's model of a split.
func ShapeOf(m driver.Split) fsm.Shape {
	return fsm.Shape{
		Blocks: uint8(m.Blocks), SeatBytes: uint64(m.SeatBytes), BlockBytes: uint64(m.BlockBytes), ThreadBytes: uint64(m.ThreadBytes),
		Repeated: uint32(m.Repeated * fsm.WholeTime), Extension: uint32(m.Extension * fsm.WholeTime), WireBytes: uint64(m.WireBytes),
	}
}

// SchedulerShape returns a recorded shape for the scheduler.
func SchedulerShape(h fsm.Shape) scheduler.Shape {
	return scheduler.Shape{
		Blocks: int(h.Blocks), SeatBytes: h.SeatBytes, BlockBytes: h.BlockBytes, ThreadBytes: h.ThreadBytes,
		Repeated: float64(h.Repeated) / fsm.WholeTime, Extension: float64(h.Extension) / fsm.WholeTime, WireBytes: h.WireBytes,
	}
}

// ThreadSavings returns what a device saves of a job's recorded memory, by its threads.
func ThreadSavings(m registered.ThreadModel, memoryBytes uint64) (savings scheduler.ThreadSavings) {
	list := m.Savings(int64(memoryBytes))
	for i := range min(len(list), len(savings)) {
		savings[i] = uint64(list[i])
	}
	return savings
}

// AllBlocksSaving returns scheduler.Job.AllBlocksSaving. It is zero for a shape that another release has predicted differently.
func AllBlocksSaving(m registered.ThreadModel, h fsm.Shape) uint64 {
	if uint64(m.BlockBytes) != h.BlockBytes {
		return 0
	}
	return uint64(m.AllBlocksSaving)
}

// FrugalMode returns scheduler.Job.Frugal. Nobody joins a frugal proof whose shape another release has predicted differently.
func FrugalMode(m registered.ThreadModel, h fsm.Shape) scheduler.FrugalMode {
	mode := scheduler.FrugalMode{BelowBytes: uint64(m.FrugalBelow), Even: m.FrugalEven}
	if m.BlockBytes > 0 && uint64(m.BlockBytes) == h.BlockBytes {
		mode.OpenBytes = uint64(m.FrugalSeatBytes)
	}
	return mode
}

// GPUMemory returns scheduler.Job.GPU for a job with that recorded memory, which may be that of frugal mode.
func GPUMemory(m registered.ThreadModel, memoryBytes uint64) scheduler.GPUMemory {
	if m.CardBytes == 0 {
		return scheduler.GPUMemory{}
	}
	return scheduler.GPUMemory{CardBytes: uint64(m.CardBytes), HostBytes: max(memoryBytes, uint64(m.NormalBytes)) + uint64(m.TakeoverBytes)}
}
