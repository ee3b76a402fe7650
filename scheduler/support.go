package scheduler

import "slices"

// A device announces the features that its own hardware supports, and a job of a tenant's circuit
// needs some features. The job goes only to devices that have them all. There is one exception, so
// that a fleet of GPUs strands no job: if no such device can take the job, any device that holds it
// may prove it on the CPU of its host.

// supports tells whether the device has every feature that the job needs.
func (d *device) supports(j *job) bool { return j.Needs&^d.features == 0 }

// suits tells whether the job may be granted to the device.
func (s *Scheduler) suits(d *device, j *job) bool {
	return d.fits(j) && (d.supports(j) || !slices.ContainsFunc(s.devices, func(other *device) bool {
		return other.supports(j) && other.standing() && other.fits(j) && !j.avoids(other)
	}))
}
