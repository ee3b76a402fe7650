package scheduler

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"
)

// IsGPU tells whether a device of that kind is one.
func IsGPU(kind string) bool {
	return strings.HasPrefix(kind, "cuda") || strings.HasPrefix(kind, "opencl")
}

// UUIDPrefix begins the UUID of every GPU.
const UUIDPrefix = "GPU-"

// sharesGPU tells whether two devices are slots of one GPU. They then have the same worker, so they never check
// each other: hedges, samples and disputes all ask another worker.
func (d *device) sharesGPU(e *device) bool {
	return d.isGPU && d.worker == e.worker && d.kind == e.kind
}

// longLeaseOnOtherSlot returns the long part that runs on e, if e is another slot of the device's GPU. Otherwise it returns nil.
// An adopted part counts as long until its age is known.
func (s *Scheduler) longLeaseOnOtherSlot(d, e *device) *lease {
	if e == d || !d.sharesGPU(e) {
		return nil
	}
	if l := e.currentLease(); l != nil && !l.finished && (l.ageUnknown || l.isLong(s.now)) {
		return l
	}
	return nil
}

// isGPUTakenByOtherSlot reports whether the device is a slot of a GPU that a long part on another slot needs for itself.
func (s *Scheduler) isGPUTakenByOtherSlot(d *device) bool {
	return d.isGPU && slices.ContainsFunc(d.worker.devices, func(e *device) bool {
		l := s.longLeaseOnOtherSlot(d, e)
		return l != nil && max(l.peakBytes, l.job.bytesOn(e)) > d.memoryBytes
	})
}

// waitForGPU predicts how long a job that needs the device's whole GPU waits for the long parts of the other slots.
func (s *Scheduler) waitForGPU(d *device, j *job) (wait time.Duration) {
	for _, e := range d.worker.devices {
		if l := s.longLeaseOnOtherSlot(d, e); l != nil && j.bytesOn(d) > e.memoryBytes {
			wait = max(wait, l.timeLeft(s.now))
		}
	}
	return wait
}

// wouldOvertakeOtherSlot reports whether the job would take the device's whole GPU while another slot still downloads a witness.
func (d *device) wouldOvertakeOtherSlot(j *job) bool {
	return d.isGPU && slices.ContainsFunc(d.worker.devices, func(e *device) bool {
		l := e.currentLease()
		return e != d && d.sharesGPU(e) && l != nil && !l.isRunning() && j.bytesOn(d) > e.memoryBytes
	})
}

// waitsForOtherSlot reports whether a part that should be running may be waiting for another slot of its GPU. Later parts do not
// overtake it, so a worker cannot use this excuse for ever.
func (l *lease) waitsForOtherSlot() bool {
	d := l.device
	return d.isGPU && !l.isRunning() && slices.ContainsFunc(d.worker.devices, func(e *device) bool {
		other := e.currentLease()
		return d.sharesGPU(e) && other != nil && other.isRunning() && !other.grantedAt.After(l.start)
	})
}

// gpuID names the device's GPU by its UUID, or is "". The name includes the worker, because only that worker
// vouches for the UUID, and it must not be able to have the GPU of another worker quarantined.
func (d *device) gpuID() DeviceID {
	if d.uuid == "" {
		return ""
	}
	return DeviceID(string(d.worker.id) + "/" + d.uuid)
}

func (id DeviceID) isGPUOf(w WorkerID) bool {
	return strings.HasPrefix(string(id), string(w)+"/"+UUIDPrefix)
}

// takeSample reports whether another worker must repeat a proof before its release, because a GPU's wrong Merkle node can
// give a proof that verifies. The job's ID decides when a sample is due. While the other workers have much longer parts, the
// sample moves to the GPU's next proof, but only until another sample is due.
func (p *checks) takeSample(j *job, r result) bool {
	every := uint64(p.s.config.RepeatEvery)
	if every == 0 || j.checks.proofsWanted > 1 || j.isAttached() {
		return false
	}
	due := binary.LittleEndian.Uint64(j.ID[:])%every == 0
	var gpus []*device
	for _, id := range r.participants() {
		if d := p.s.deviceByID[id]; d != nil && IsGPU(d.kind) && (due || d.sampleDeferred) {
			gpus = append(gpus, d)
		}
	}
	if gpus == nil {
		return false
	}
	soon := p.s.now.Add(max(longPartThreshold, gpus[0].predictRunTime(j)))
	unavailable := func(d *device) bool {
		return d.worker.id == r.worker || j.blame.avoids(d) || p.s.groups.emptyAt(d).After(soon)
	}
	taken := every == 1 || p.s.hasAlternative(j, unavailable)
	if !taken && due && slices.ContainsFunc(gpus, func(d *device) bool { return d.sampleDeferred }) {
		return true // The earlier sample is still owed.
	}
	for _, d := range gpus {
		d.sampleDeferred = !taken
	}
	return taken
}

// isSampleCheck tells whether the job has a proof, and is only being repeated.
func (j *job) isSampleCheck() bool {
	return j.checks.proofsWanted > 1 && len(j.checks.rejectedDigests) == 0
}
