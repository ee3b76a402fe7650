package workerstate

import "slices"

// Several devices, called slots, can share one GPU. Each slot has a share of the GPU's memory, and runs one part (its
// work on one job) at a time. A part that needs more than a share is exclusive: the other slots stay idle while it
// runs.

// linkSiblingSlots lists in Device.Siblings the other slots of each slot's GPU. A device is a slot if it has ShareBytes,
// and its Kind, such as cuda:0, then identifies the GPU.
func (s *State) linkSiblingSlots() {
	for _, d := range s.Devices {
		for _, e := range s.Devices {
			if d != e && d.ShareBytes > 0 && d.Kind == e.Kind {
				d.Siblings = append(d.Siblings, e)
			}
		}
	}
}

// Exclusive reports whether the part needs more memory than a slot's share, so that it runs alone on its GPU.
func (p *Part) Exclusive() bool { return p.Device.ShareBytes > 0 && p.peakBytes > p.Device.ShareBytes }

// waitsForGPU reports whether a part of another slot must end first. Two parts conflict if either is exclusive.
// p waits for a conflicting part that is running, or that is next on its slot and was granted earlier (has a lower
// fence). That order keeps both large and small parts from starving.
func (p *Part) waitsForGPU() bool {
	excludes := func(q *Part) bool { return q != nil && (p.Exclusive() || q.Exclusive()) }
	return slices.ContainsFunc(p.Device.Siblings, func(d *Device) bool {
		next := d.nextReady()
		return excludes(d.running) || excludes(next) && next.fence.Compare(p.fence) < 0
	})
}

// SetGPUAside records whether a device's GPU is out of service, so that the CPU proves instead, and reports whether that
// is a change. The worker's next Hello to the leader offers the proving speeds of the hardware that is in use.
func (s *State) SetGPUAside(d *Device, aside bool) (changed bool) {
	changed = d.gpuSetAside != aside
	d.gpuSetAside = aside
	return changed
}

func (d *Device) currentRates() map[string]float64 {
	if d.gpuSetAside {
		return d.CPUFallbackRates
	}
	return d.Rates
}
