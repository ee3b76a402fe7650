package scheduler

import (
	"encoding/binary"
	"slices"
	"strings"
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
	return d.worker == e.worker && d.kind == e.kind && IsGPU(d.kind)
}

// card names the device's GPU by its UUID, or is "". The name includes the worker, because only that worker
// vouches for the UUID, and it must not be able to have the GPU of another worker quarantined.
func (d *device) card() DeviceID {
	if d.uuid == "" {
		return ""
	}
	return DeviceID(string(d.worker.id) + "/" + d.uuid)
}

func (id DeviceID) isCardOf(w WorkerID) bool {
	return strings.HasPrefix(string(id), string(w)+"/"+UUIDPrefix)
}

// sampled tells whether a proof is to be repeated by another worker before its release: a GPU's wrong node
// can give a proof that verifies. The job's identifier, a digest, chooses; so every leader chooses alike.
func (s *Scheduler) sampled(j *job, r result) bool {
	every := uint64(s.config.RepeatEvery)
	if every == 0 || j.wanted > 1 || j.attached() || binary.LittleEndian.Uint64(j.ID[:])%every != 0 {
		return false
	}
	return slices.ContainsFunc(append(r.helpers[:], r.device), func(id DeviceID) bool { return s.byID[id] != nil && IsGPU(s.byID[id].kind) })
}

// sampling tells whether the job has a proof, and is only being repeated.
func (j *job) sampling() bool { return j.wanted > 1 && len(j.rejected) == 0 }

// likelier is the proof to go by where the reference does not say: of a sample, not the GPU's.
func (j *job) likelier() result {
	if j.sampling() {
		return j.round[len(j.round)-1]
	}
	return j.round[0]
}
