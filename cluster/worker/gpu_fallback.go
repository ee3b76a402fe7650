package worker

import (
	"errors"

	"rpp-node/cluster/internal/workerstate"
)

// A GPU that fails is set aside: its device proves on the CPU until the GPU passes a test (see workerstate.GPUHealth).

// errSpeedChanged ends a session so that the next one offers the speed that a device has now.
var errSpeedChanged = errors.New("worker: a GPU was set aside, or has returned to service")

// SetAsideReason says why a device's GPU is set aside, or returns "". The channel is closed when that may have changed.
func SetAsideReason(d Device) (reason string, changed <-chan struct{}) {
	if f, ok := d.(CPUFallback); ok {
		return f.SetAside()
	}
	return "", nil
}

// watchGPU informs the leader when a device changes between its GPU and the CPU. The leader learns of a worker's
// devices only when a session begins, so each change ends the session. All parts continue.
func (w *Worker) watchGPU(d *workerstate.Device) {
	for {
		reason, changed := SetAsideReason(w.cfg.Devices[d.Index])
		if changed == nil {
			return
		}
		w.update(func() {
			isChange := w.state.SetGPUAside(d, reason != "")
			if isChange && w.endSession != nil {
				w.endSession(errSpeedChanged)
			}
		})
		select {
		case <-changed:
		case <-w.ctx.Done():
			return
		}
	}
}
