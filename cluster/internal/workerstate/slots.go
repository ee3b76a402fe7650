package workerstate

import "slices"

// linkSiblingSlots tells each slot of a GPU about the others.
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

// waitsForGPU reports whether a part of another slot must end first. If one of two parts is exclusive, they run
// in the order of their fences, so that neither large nor small parts can starve.
func (p *Part) waitsForGPU() bool {
	excludes := func(q *Part) bool { return q != nil && (p.Exclusive() || q.Exclusive()) }
	return slices.ContainsFunc(p.Device.Siblings, func(d *Device) bool {
		next := d.nextReady()
		return excludes(d.running) || excludes(next) && next.fence.Compare(p.fence) < 0
	})
}

// SetAside notes whether a device's GPU is set aside, and reports whether that is a change. The next hello then
// offers the rates of the hardware that proves now.
func (s *State) SetAside(d *Device, aside bool) (changed bool) {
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
