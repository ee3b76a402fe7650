package child

import (
	"context"
	"slices"
)

// reclaimGPUMemory prepares for an exclusive task: a task that needs more than one slot's share of a GPU that several
// devices (slots) share. The other slots free their buffers. Their processes are shut down only if the task may also
// need the memory that an idle process takes. peakBytes is the task's predicted peak memory, or 0 if unknown.
func (d *Device) reclaimGPUMemory(ctx context.Context, peakBytes int64) error {
	others := d.otherSlots()
	if err := forEachLocked(ctx, others, (*Device).cancelAndFreeBuffers); err != nil {
		return err
	}
	if d.fitsWithIdleSlots(others, peakBytes) {
		return nil
	}
	return forEachLocked(ctx, others, (*Device).closeProcess)
}

func (d *Device) otherSlots() []*Device {
	gpu := d.o.SharedGPU
	gpu.mu.Lock()
	defer gpu.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(gpu.slots), func(slot *Device) bool { return slot == d })
}

// forEachLocked calls method on each device in turn, while holding the lock of that device.
func forEachLocked(ctx context.Context, devices []*Device, method func(*Device)) error {
	for _, d := range devices {
		if err := d.lock(ctx); err != nil {
			return err
		}
		method(d)
		d.unlock()
	}
	return nil
}

// fitsWithIdleSlots reports whether a task is known to fit beside the idle processes of the other slots.
//
// Options.ProofPeakBytesMax is the peak of the largest proof that the device can take, so the task needs at most the
// fraction peakBytes/ProofPeakBytesMax of both the GPU's memory and the main memory. The idle processes take a fraction
// of each too: of the GPU's memory for their driver contexts, and of the main memory for their resident pages. The task
// fits if its fraction plus the larger of these two is at most 1. For example, with a ContextFraction of 0.05, which
// contextMargin doubles, and idle processes that take 4% of the main memory, the task may take up to 90%.
func (d *Device) fitsWithIdleSlots(others []*Device, peakBytes int64) bool {
	if peakBytes == 0 || d.o.ProofPeakBytesMax == 0 {
		return false
	}
	var hostBytes int64
	for _, other := range others {
		resident := other.ResidentBytes()
		if resident == 0 && other.PID() != 0 { // The process exists, but its size is unknown.
			return false
		}
		hostBytes += resident
	}
	usedFraction := contextMargin * d.o.ContextFraction
	if d.o.MemoryBytes > 0 {
		usedFraction = max(usedFraction, float64(hostBytes)/float64(d.o.MemoryBytes))
	}
	return float64(peakBytes)/float64(d.o.ProofPeakBytesMax)+usedFraction <= 1
}
