package device

import (
	"errors"
	"runtime/debug"

	"rpp-node/prover/memory"
)

// Cancel stops all requests that were sent before it. Each of them still gets its answer, and Cancelled follows those answers.
type Cancel struct{}

// Cancelled answers a Cancel. The device now holds only its keys: it has left its seat, and has wiped and freed its buffers.
type Cancelled struct{}

func (*Cancel) kind() Kind    { return KindCancel }
func (*Cancelled) kind() Kind { return KindCancelled }

var errCancelled = errors.New("device: the worker has cancelled the task")

// checkCancelled returns errCancelled while a Cancel waits behind the request at hand. Any goroutine may call it.
func (s *server) checkCancelled() error {
	if s.pendingCancels.Load() > 0 {
		return errCancelled
	}
	return nil
}

// finishCancel answers a Cancel, after the requests before it have ended and the seat has been left.
func (s *server) finishCancel() error {
	s.freeBuffers()
	memory.Wipe() // The working memory of the kernels is not among the freed buffers.
	s.needsWipe = false
	debug.FreeOSMemory()
	s.pendingCancels.Add(-1)
	return s.write(&Cancelled{})
}
