package child

import (
	"cmp"
	"time"

	"rpp-node/cluster/worker/device"
)

// haltSignalInterval is the time between two halt signals. The signal is repeated because a process that has only just
// started misses it.
const haltSignalInterval = 100 * time.Millisecond

// usesGPU reports whether the process uses a GPU.
func (p *process) usesGPU() bool { return p.onGPU || p.device.o.UsesGPU }

// halt ends a process that uses a GPU, by sending device.HaltSignal, on which the process lets the GPU finish its
// current step and exits. SIGKILL could leave work in flight, which under NVIDIA's Multi-Process Service harms the
// other processes on the GPU. The process is therefore killed only if it has not exited in time.
func (p *process) halt() {
	deadline := time.After(cmp.Or(p.device.o.haltTimeout, device.HaltTimeout))
	for {
		_ = p.cmd.Process.Signal(device.HaltSignal) // This fails only if the process has ended.
		select {
		case <-p.done:
			return
		case <-deadline:
			p.device.o.Log.Warn("a GPU's process has not stopped in time, and is killed", "device", p.device.o.Name, "pid", p.cmd.Process.Pid)
			p.killNow()
			return
		case <-time.After(haltSignalInterval):
		}
	}
}
