package worker

import (
	"slices"

	"rpp-node/cluster/internal/workerstate"
)

// These are the reasons why a worker is not ready after its start. Package health chooses a remedy by their text.
const (
	Starting    = "the worker is starting its devices"
	Calibrating = "the worker is calibrating its devices"
)

// NotReadyReason returns why the worker can get no work, or "" if it is ready.
func (w *Worker) NotReadyReason() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case !slices.ContainsFunc(w.state.Devices, func(d *workerstate.Device) bool { return !d.Stuck() }):
		return "every device of the worker is stuck"
	case !w.calibrated:
		return Calibrating
	case !w.state.Connected():
		return "the worker has no session with a leader"
	}
	return ""
}
