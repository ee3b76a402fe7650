package workerstate

const reasonStuck = "the device's process hangs and cannot be killed"

// Stuck reports whether the device is fenced off.
func (d *Device) Stuck() bool { return d.stuck }

// SetStuck fences a device off, or returns it to service, and reports whether that is a change.
// A stuck device hands its parts back, declines grants, and is marked in the next hello.
func (s *State) SetStuck(d *Device, stuck bool) (changed bool) {
	changed = d.stuck != stuck
	d.stuck = stuck
	for stuck && len(d.queue) > 0 {
		s.handBack(d.queue[0], reasonStuck)
	}
	return changed
}
