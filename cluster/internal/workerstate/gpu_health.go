package workerstate

import "time"

// GPUHealth decides whether a GPU is in service. The first failure sets it aside, so that the CPU proves instead,
// because every further attempt would cost a job a new process and a proof that is begun twice. The GPU is then tested
// after a pause, and returns to service when it passes. The pause doubles with each failure, up to gpuPauseMax, and
// starts again from gpuPauseMin once the GPU has been in service for gpuTrustedAfter.
//
// The zero value is a GPU in service.
type GPUHealth struct {
	failure  string
	pause    time.Duration
	returned time.Time // when the GPU last returned to service
}

// Failure says why the GPU is set aside. It is empty while the GPU is in service.
func (h *GPUHealth) Failure() string { return h.failure }

// Pause is the time from the latest failure to the next test.
func (h *GPUHealth) Pause() time.Duration { return h.pause }

// Failed sets the GPU aside. It returns false if another slot (a device on the same GPU) has done that already.
func (h *GPUHealth) Failed(now time.Time, reason string) bool {
	if h.failure != "" {
		return false
	}
	if now.Sub(h.returned) >= gpuTrustedAfter {
		h.pause = 0
	}
	h.TestFailed(reason)
	return true
}

// TestFailed keeps the GPU set aside for a longer pause.
func (h *GPUHealth) TestFailed(reason string) {
	h.failure, h.pause = reason, min(max(2*h.pause, gpuPauseMin), gpuPauseMax)
}

// TestPassed returns the GPU to service.
func (h *GPUHealth) TestPassed(now time.Time) { h.failure, h.returned = "", now }
