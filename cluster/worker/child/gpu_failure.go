package child

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/jobspec"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// effectiveRole returns the role that the process has really had in t, its most recent task. A coordinator that
// accepted helpers but never had any has made the whole proof alone.
func (p *process) effectiveRole(t *worker.Task) device.Role {
	if t.Role == device.Coordinates|device.AcceptsHelpers && t.Helpers() == 0 && !p.helperJoined.Load() {
		return device.Whole
	}
	return t.Role
}

// handleGPUFault decides, after a task or a calibration of a circuit family, whether the GPU is at fault. f is the
// error of that work, or nil. A GPU that has failed is set aside, which means that its devices prove on the CPU until
// it passes a test (shared_gpu.go).
//
// After a GPU failure or a wrong result, the process is shut down, because the errors of a GPU driver persist within a
// process, and a new process begins with known-answer tests. The caller must hold the device lock.
func (d *Device) handleGPUFault(p *process, family string, role device.Role, usage device.Usage, f *device.Error) {
	switch {
	case usage.GPU.Failure != "":
		d.setGPUAside(usage.GPU.Failure, family)
		d.closeProcess()
	case f == nil: // The work has succeeded, or the caller has withheld its error (see measure).
	case f.Code == fault.CodeWrongResult: // The leader quarantines the GPU.
		d.closeProcess()
	case !p.onGPU || jobspec.KindOfFamily(family).Untrusted:
		// This is no evidence against the GPU: the work ran on the CPU, or it was a tenant's own circuit, which may be
		// slow or crash on any device.
	case f.Outcome == device.TimeLimit && role == device.Whole,
		f.Outcome == device.Crashed && d.failureCount >= gpuCrashesMax:
		// A timeout counts only for a whole proof, because a split proof may have waited for another device.
		d.setGPUAside(f.Reason, "")
		d.closeProcess()
	}
}
