package child

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/jobspec"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// effectiveRole is the role that the process has had in its last task. The coordinator of an open group that has never had a
// helper has made a whole proof.
func (p *process) effectiveRole(t *worker.Task) device.Role {
	if t.Role == device.Coordinates|device.AcceptsHelpers && t.Helpers() == 0 && !p.helperJoined.Load() {
		return device.Whole
	}
	return t.Role
}

// checkGPUFailure decides whether the GPU is to blame for how a process has ended its work on a family or a sample.
// f is the failure to judge, or nil. A process whose GPU has failed or erred is ended, because a driver's errors last,
// and the next process begins with known answers.
func (d *Device) checkGPUFailure(p *process, family string, role device.Role, usage device.Usage, f *device.Error) {
	switch {
	case usage.GPU.Failure != "":
		d.setGPUAside(usage.GPU.Failure, family)
		d.closeProcess()
	case f == nil:
	case f.Code == fault.CodeWrongResult: // The leader quarantines the GPU.
		d.closeProcess()
	case !p.onGPU || jobspec.KindOfFamily(family).Untrusted: // A tenant's circuit may itself be slow, or crash in every attempt.
	case f.Outcome == device.TimeLimit && role == device.Whole, // A shared proof may have waited for another device.
		f.Outcome == device.Crashed && d.failureCount >= gpuCrashesMax:
		d.setGPUAside(f.Reason, "")
		d.closeProcess()
	}
}
