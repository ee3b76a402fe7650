package scheduler

// TimeFraction is how much of a whole proof's time a lease should take: 1 unless the proof is split, 0 if
// that is not known.
func (s *Scheduler) TimeFraction(f Fence) float64 {
	switch l := s.leases[f]; {
	case l == nil:
		return 0
	case l.isSplit():
		return l.timeFraction
	}
	return 1
}

// ClassNamed is the class whose String is name.
func ClassNamed(name string) (Class, bool) {
	for c := range classCount {
		if classNames[c] == name {
			return c, true
		}
	}
	return 0, false
}

// DevicesInService lists the devices that take work, if only after a rest, in the order of their IDs.
func (s *Scheduler) DevicesInService() (list []DeviceID) {
	for _, d := range s.devices {
		if d.isInService() {
			list = append(list, d.id)
		}
	}
	return list
}

// HasDevice tells whether a device is there, working or not.
func (s *Scheduler) HasDevice(id DeviceID) bool { return s.deviceByID[id] != nil }
