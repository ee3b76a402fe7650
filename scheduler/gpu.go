package scheduler

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"
)

// This file has two rules that apply only to GPUs.
//
// Sharing: a worker may offer one GPU as several devices, called slots, each with a share of the GPU's memory. A part
// (one device's work on a job) that needs more than its slot's share takes the whole GPU, so it waits for the other
// slots and blocks them. The scheduler predicts these waits. It tracks each part that it has granted with a lease.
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

// waitsForOtherSlot reports whether another slot of the GPU may be the reason why a part has not started. That slot must
// be running a part that was granted by the time that this part was due to start. Later parts do not count, so a worker
// cannot extend the wait for ever.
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

// takeSample decides whether the proof r becomes a sample, which another worker must repeat before its release. It
// records a deferred sample in device.sampleDeferred.
//
// A sample is due for about one in Config.RepeatEvery jobs, chosen by the job's ID. If no other worker could repeat the
// proof soon, the sample is deferred to the GPU's next proof, but only until another sample is due. It is not deferred
// if RepeatEvery is 1.
func (p *checks) takeSample(j *job, r result) bool {
	every := uint64(p.s.config.RepeatEvery)
	// There is no sample if sampling is off, if the job is already being proved twice, or if the job is attached, which
	// means that its caller streams the witness and the cluster does not store it.
	if every == 0 || j.checks.proofsWanted > 1 || j.isAttached() {
		return false
	}
	due := binary.LittleEndian.Uint64(j.ID[:])%every == 0
	var gpus []*device // the GPUs that worked on the proof and owe a sample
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
