package scheduler

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"
)

// This file has two independent rules that apply only to GPUs.
//
// Sharing: a small proof does not need a whole GPU, so a worker may offer one GPU as several devices, called slots. Each
// slot has a share of the GPU's memory. A part (one device's work on a job, tracked by a lease) that needs more than that
// share takes the whole GPU. An idle slot therefore cannot always start a job, and the scheduler must allow for that.
//
// For example, take the slots A and B with 12 GB each. A is idle, and a job is large if it needs more than 12 GB. A part
// is long if it takes more than longPartThreshold.
//
//	B's part                  job for A   consequence
//	large and long            any         A gets no job (isGPUTakenByOtherSlot)
//	long                      large       the job would wait until B's part ends (waitForGPU)
//	granted, but not started  large       the job would delay B's older part (wouldOvertakeOtherSlot)
//
// Sampling: a GPU that computes a wrong Merkle node can still produce a proof that verifies. Some of the proofs that
// GPUs make are therefore repeated by another worker and compared. See takeSample.

// IsGPU reports whether a device of the given kind is a GPU.
func IsGPU(kind string) bool {
	return strings.HasPrefix(kind, "cuda") || strings.HasPrefix(kind, "opencl")
}

// UUIDPrefix begins the UUID of every GPU.
const UUIDPrefix = "GPU-"

// sharesGPU reports whether two devices are slots of one GPU.
func (d *device) sharesGPU(e *device) bool {
	return d.isGPU && d.worker == e.worker && d.kind == e.kind
}

// longLeaseOnOtherSlot returns the lease of the long part that runs on e, if e is another slot of d's GPU. Otherwise it
// returns nil. A part counts as long while its age is unknown, as it can be after its worker has reconnected.
func (s *Scheduler) longLeaseOnOtherSlot(d, e *device) *lease {
	if e == d || !d.sharesGPU(e) {
		return nil
	}
	l := e.currentLease()
	if l == nil || l.finished {
		return nil
	}
	if l.ageUnknown || l.isLong(s.now) {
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

// wouldOvertakeOtherSlot reports whether the job would take the device's whole GPU while another slot still downloads a
// witness. That slot's part was granted first, but would have to wait.
func (d *device) wouldOvertakeOtherSlot(j *job) bool {
	return d.isGPU && slices.ContainsFunc(d.worker.devices, func(e *device) bool {
		l := e.currentLease()
		isOtherSlot := e != d && d.sharesGPU(e)
		awaitsStart := l != nil && !l.isRunning()
		return isOtherSlot && awaitsStart && j.bytesOn(d) > e.memoryBytes
	})
}

// waitsForOtherSlot reports whether a part that has not started may be waiting for a part that runs on another slot of
// its GPU. Such a wait does not count towards the part's time limit.
//
// The other part must have been granted by the time that this part was due to start. Otherwise a worker could extend the
// wait for ever, with one later part after another.
func (l *lease) waitsForOtherSlot() bool {
	d := l.device
	return d.isGPU && !l.isRunning() && slices.ContainsFunc(d.worker.devices, func(e *device) bool {
		other := e.currentLease()
		runsOnSameGPU := d.sharesGPU(e) && other != nil && other.isRunning()
		return runsOnSameGPU && !other.grantedAt.After(l.start)
	})
}

// gpuID returns a name for the device's GPU that is based on its UUID, or "" if the UUID is unknown. The name includes
// the worker, because the UUID is only that worker's claim, and a worker must not be able to have the GPU of another
// worker quarantined.
func (d *device) gpuID() DeviceID {
	if d.uuid == "" {
		return ""
	}
	return DeviceID(string(d.worker.id) + "/" + d.uuid)
}

// isGPUOf reports whether id is the gpuID of one of the worker's GPUs.
func (id DeviceID) isGPUOf(w WorkerID) bool {
	return strings.HasPrefix(string(id), string(w)+"/"+UUIDPrefix)
}

// takeSample decides whether the proof r becomes a sample, which another worker must repeat before its release.
//
// A sample is due for about one in Config.RepeatEvery jobs, chosen by the job's ID. It delays the job, so it is deferred
// to the GPU's next proof if no other worker is free soon. device.sampleDeferred records that:
//
//	a sample is               another worker is free soon   result
//	neither due nor deferred  yes or no                     no sample
//	due, deferred or both     yes                           sample, and clear sampleDeferred
//	either due or deferred    no                            no sample, and set sampleDeferred
//	both due and deferred     no                            sample, although the job must wait
//
// If RepeatEvery is 1, a sample is never deferred.
func (p *checks) takeSample(j *job, r result) bool {
	every := uint64(p.s.config.RepeatEvery)
	// There is no sample if sampling is off, if the job is already being proved twice, or if the job is attached, which
	// means that its caller streams the witness and the cluster does not store it.
	if every == 0 || j.checks.proofsWanted > 1 || j.isAttached() {
		return false
	}
	due := binary.LittleEndian.Uint64(j.ID[:])%every == 0
	var gpus []*device // the GPUs that worked on the proof, and whose sample is due or deferred
	for _, id := range r.participants() {
		d := p.s.deviceByID[id]
		if d == nil || !IsGPU(d.kind) {
			continue
		}
		if due || d.sampleDeferred {
			gpus = append(gpus, d)
		}
	}
	if gpus == nil {
		return false
	}
	// Another worker counts if it will be free within the GPU's own time for the job, or within longPartThreshold.
	soon := p.s.now.Add(max(longPartThreshold, gpus[0].predictRunTime(j)))
	unavailable := func(d *device) bool {
		return d.worker.id == r.worker || j.blame.avoids(d) || p.s.groups.emptyAt(d).After(soon)
	}
	samplesEveryProof := every == 1
	if samplesEveryProof || p.s.hasAlternative(j, unavailable) {
		for _, d := range gpus {
			d.sampleDeferred = false
		}
		return true
	}
	if due && slices.ContainsFunc(gpus, func(d *device) bool { return d.sampleDeferred }) {
		return true // An earlier sample is still deferred, so take this sample even though it must wait.
	}
	for _, d := range gpus {
		d.sampleDeferred = true
	}
	return false
}

// isSampleCheck reports whether the job is being repeated as a sample, and not because a proof was rejected.
func (j *job) isSampleCheck() bool {
	return j.checks.proofsWanted > 1 && len(j.checks.rejectedDigests) == 0
}
