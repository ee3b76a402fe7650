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

// sampled tells whether a proof is to be repeated by another worker before its release: a GPU's wrong node
// can give a proof that verifies. The job's identifier, a digest, chooses; so every leader chooses alike.
func (s *Scheduler) sampled(j *job, r result) bool {
	every := uint64(s.config.RepeatEvery)
	if every == 0 || j.wanted > 1 || binary.LittleEndian.Uint64(j.ID[:])%every != 0 {
		return false
	}
	return slices.ContainsFunc(append(r.helpers[:], r.device), func(id DeviceID) bool { return s.byID[id] != nil && IsGPU(s.byID[id].kind) })
}
