package worker

import (
	"errors"

	"rpp-node/cluster/internal/workerstate"
)

// errDevicesChanged ends a session so that the next one offers the devices that work now.
var errDevicesChanged = errors.New("worker: the set of working devices has changed")

// watchStuck takes a device out of service while it is stuck, which means that its process hangs and cannot be killed.
// The leader learns of a worker's devices only when a session begins, so each change ends the session. The work on
// other devices continues.
func (w *Worker) watchStuck(d *workerstate.Device, dev StuckReporter) {
	for {
		stuck, changed := dev.Stuck()
		w.update(func() {
			isChange := w.state.SetStuck(d, stuck)
			if isChange && w.endSession != nil {
				w.endSession(errDevicesChanged)
			}
		})
		select {
		case <-changed:
		case <-w.ctx.Done():
			return
		}
	}
}

// StuckDevices names the devices that are out of service because their processes cannot be killed.
func (w *Worker) StuckDevices() (names []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, d := range w.state.Devices {
		if d.Stuck() {
			names = append(names, d.Name)
		}
	}
	return names
}
