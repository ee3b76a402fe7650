package device

import (
	"time"

	"rpp-node/prover/definition/spec"
	"rpp-node/prover/platform/memory"
)

// A prover's buffers are large and slow to allocate, so a device keeps them for its next task. But they hold witness
// data, and other programs may need the memory, so an idle device must not keep them for ever. serveRequests therefore
// cleans up in two steps, and a new request starts the wait again. This file has the two waiting times.
//
//  1. After idleTimeout, the device drops what it has kept of a split proof, and overwrites its buffers.
//  2. After a further bufferRetention, it frees the buffers. If that time is 0, step 1 frees them instead of
//     overwriting them.
//
// For example, after an unsplit proof, a CPU device with small buffers overwrites them at 2 s, and frees them at 62 s.

// idleAfter is the usual idleTimeout.
const idleAfter = 2 * time.Second

// gpuBufferRetention is how long a GPU device keeps its overwritten buffers. Allocating them again would take about as
// long as a proof.
const gpuBufferRetention = 5 * time.Minute

// A CPU device keeps its overwritten buffers for cpuBufferRetention, because the page faults for new buffers can cost a
// sixth of a proof's time. It keeps at most cpuRetainedBytesMax, because other programs on the machine may need the
// memory.
const (
	cpuBufferRetention  = time.Minute
	cpuRetainedBytesMax = 1 << 30
)

// idleTimeout returns how long the device waits for another request before it begins to clean up. The wait is longer
// for a helper that has lost the coordinator of its split proof. It still has its share of the proof's data (the
// participant state), with which a new coordinator can resume the proof.
func (s *server) idleTimeout() time.Duration {
	switch {
	case s.witnessOwner.claimedWitness() != nil: // The state has the only copy of its witness.
		return witnessRetention
	case s.stateSpecID != (spec.ID{}): // The device has the state of a split proof.
		return StateRetention
	}
	return idleAfter
}

// bufferRetention returns how long a device that has become idle keeps its buffers, or 0 to free them at once.
func (s *server) bufferRetention() time.Duration {
	if s.gpu != nil {
		return gpuBufferRetention
	}
	mapped, _ := memory.Mapped() // the size of the buffers, in bytes
	// Under a memory limit, the buffers must also leave space for the next task's witness.
	if mapped > cpuRetainedBytesMax || s.o.MemoryLimit > 0 && mapped > s.o.MemoryLimit/2 {
		return 0
	}
	return cpuBufferRetention
}

func (s *server) wipeBuffers() {
	if s.gpu != nil {
		s.gpu.Wipe()
	}
	memory.Wipe()
}

func (s *server) freeBuffers() {
	if s.gpu != nil {
		s.gpu.Trim()
	}
	memory.Trim()
}
