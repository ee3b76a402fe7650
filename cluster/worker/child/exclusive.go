package child

import (
	"context"
	"slices"
)

// reclaimGPUMemory makes room on the device's GPU for a task that exceeds a slot's share. The other slots free their buffers. Their
// processes end only if the task also needs the memory that an idle process takes.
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
	c := d.o.SharedGPU
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.slots), func(slot *Device) bool { return slot == d })
}

// forEachLocked calls a method of each device while it has the device's turn.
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

// fitsWithIdleSlots reports whether a task is known to fit beside the idle processes of other slots. A task takes no larger a
// fraction of the GPU's memory, or of the main memory, than its peak is of Options.GPUBytes.
func (d *Device) fitsWithIdleSlots(others []*Device, peakBytes int64) bool {
	if peakBytes == 0 || d.o.GPUBytes == 0 {
		return false
	}
	var hostBytes int64
	for _, other := range others {
		resident := other.ResidentBytes()
		if resident == 0 && other.PID() != 0 { // The system does not report it.
			return false
		}
		hostBytes += resident
	}
	usedFraction := contextMargin * d.o.ContextFraction
	if d.o.MemoryBytes > 0 {
		usedFraction = max(usedFraction, float64(hostBytes)/float64(d.o.MemoryBytes))
	}
	return float64(peakBytes)/float64(d.o.GPUBytes)+usedFraction <= 1
}
