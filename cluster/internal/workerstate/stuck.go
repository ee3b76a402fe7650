package workerstate

const reasonStuck = "the device's process hangs and cannot be killed"

// Stuck reports whether the device is out of service because its process hangs and cannot be killed.
func (d *Device) Stuck() bool { return d.stuck }

// SetStuck takes a device out of service or returns it, and reports whether that is a change. A stuck device hands its
// waiting parts (its work on jobs) back to the leader, and declines new ones. It is marked as stuck in the next Hello,
// the message with which the worker opens a session.
func (s *State) SetStuck(d *Device, stuck bool) (changed bool) {
	changed = d.stuck != stuck
	d.stuck = stuck
	for stuck && len(d.queue) > 0 {
		s.handBack(d.queue[0], reasonStuck) // This removes the part from d.queue.
	}
	return changed
}
