package device

import (
	"errors"
	"runtime/debug"

	"rpp-node/prover/platform/memory"
)

// Cancel stops all requests that were sent before it. Each of them still gets its answer, and Cancelled follows those
// answers.
type Cancel struct{}

// Cancelled answers a Cancel. The device then holds only its keys: it has released its state of any split proof, and
// has wiped and freed its buffers.
type Cancelled struct{}

func (*Cancel) kind() Kind    { return KindCancel }
func (*Cancelled) kind() Kind { return KindCancelled }

var errCancelled = errors.New("device: the worker has cancelled the task")

// checkCancelled returns errCancelled if a Cancel is queued behind the current request. Any goroutine may call it.
func (s *server) checkCancelled() error {
	if s.pendingCancels.Load() > 0 {
		return errCancelled
	}
	return nil
}

// finishCancel answers a Cancel. The earlier requests have ended, and server.handle has released the state of any
// split proof.
func (s *server) finishCancel() error {
	s.freeBuffers()
	memory.Wipe() // The working memory of the kernels is not among the freed buffers.
	s.needsWipe = false
	debug.FreeOSMemory()
	s.pendingCancels.Add(-1)
	return s.write(&Cancelled{})
}
