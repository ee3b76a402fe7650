package device

import (
	"time"

	"rpp-node/prover/memory"
	"rpp-node/prover/spec"
)

// A device without requests gives up its memory in two steps (see serveRequests). After idleTimeout, it releases its
// state of any split proof, and overwrites its buffers, which hold witness data. After a further bufferRetention, it
// frees them.

// idleAfter is how long a device waits for another task before it overwrites or frees its buffers.
const idleAfter = 2 * time.Second

// gpuBufferRetention is how long a GPU device keeps its overwritten buffers. Allocating them again would take about as
// long as a proof.
const gpuBufferRetention = 5 * time.Minute

// A CPU device keeps its overwritten buffers for cpuBufferRetention, because page faults can cost a sixth of a proof's
// time. It frees them at once if they exceed cpuRetainedBytesMax, because other programs on the machine may need that
// memory, or if they exceed half of its memory limit, because the next task's witness needs memory in addition.
const (
	cpuBufferRetention  = time.Minute
	cpuRetainedBytesMax = 1 << 30
)

// idleTimeout returns how long the device waits for another message before it becomes idle. The wait is longer while
// the device keeps the state of a split proof, which a new coordinator may resume.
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
