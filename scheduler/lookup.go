package scheduler

// TimeFraction returns the fraction of a whole proof's time that the lease with fence f should take. It is 1 unless the
// proof is split over several devices. It is 0 if the lease or the fraction is unknown.
func (s *Scheduler) TimeFraction(f Fence) float64 {
	switch l := s.leases[f]; {
	case l == nil:
		return 0
	case l.isSplit():
		return l.timeFraction
	}
	return 1
}

// ClassNamed returns the job class whose String is name, and reports whether that class exists.
func ClassNamed(name string) (Class, bool) {
	for c := range classCount {
		if classNames[c] == name {
			return c, true
		}
	}
	return 0, false
}

// DevicesInService lists the devices that accept work, in the order of their IDs. It includes devices that are only
// backing off after a failure.
func (s *Scheduler) DevicesInService() (list []DeviceID) {
	for _, d := range s.devices {
		if d.isInService() {
			list = append(list, d.id)
		}
	}
	return list
}

// HasDevice reports whether the scheduler knows the device, whether or not the device is in service.
func (s *Scheduler) HasDevice(id DeviceID) bool { return s.deviceByID[id] != nil }
