package child

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// handleGPUFault decides whether the outcome of a task or a calibration shows that the GPU is broken. A broken GPU would
// fail job after job, so it is set aside: its devices prove on the CPU until it passes a test (shared_gpu.go). But a
// crash or a timeout may also be the job's fault, and should not then cost the use of a good GPU. The first matching
// row applies:
//
//	outcome                                             GPU                         process
//	the process reports a failure of the GPU            set aside                   shut down
//	a wrong result                                      quarantined by the leader   shut down
//	an error on the CPU, or in a tenant's own circuit   no action                   no action
//	a timeout of a proof that is not split              set aside                   shut down
//	a crash, at gpuCrashesMax failures in a row         set aside                   shut down
//
// The process is shut down because the errors of a GPU driver persist within a process, and a new process begins with
// known-answer tests.
//
// family names the kind of circuit, and f is the error of the work, or nil. The caller must hold the device lock.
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
		d.setGPUAside(f.Reason, "" /* sample */)
		d.closeProcess()
	}
}

// effectiveRole returns the role to pass to handleGPUFault for t, the most recent task of the process. A coordinator
// that was open to helpers but never had any has waited for no other device, so its proof counts as not split (Whole).
func (p *process) effectiveRole(t *worker.Task) device.Role {
	if t.Role == device.Coordinates|device.AcceptsHelpers && t.Helpers() == 0 && !p.helperJoined.Load() {
		return device.Whole
	}
	return t.Role
}
