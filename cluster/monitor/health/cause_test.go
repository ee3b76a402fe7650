package health

import (
	"strings"
	"testing"
	"time"

	"rpp-node/prover/platform/gpuremedy"
)

// Both the reason and the remedy must survive a node's report to the leader.
func TestErrorsOfNVIDIAsDriverHaveTheirOwnRemedies(t *testing.T) {
	const gpu = "the GPU cuda:0 (device worker-1/0, NVIDIA A100-SXM4-80GB MIG 1g.10gb, GPU-5354414e-442d-494e-0000-000000000000, 00000000:01:00.0) " +
		"has failed, so the CPU proves its jobs: no GPU: "
	for code, want := range map[int]string{
		100: "daemon-reload", 221: "libnvidia-ptxjitcompiler", 304: "sandbox", 802: "nvidia-fabricmanager",
		803: "reboot", 804: "cuda-compat", 999: "nvidia_uvm",
	} {
		for _, cause := range []Cause{GPUMissing, GPUFailing} {
			own := Health{Findings: []Finding{{Level: Degraded, Cause: cause, Reason: gpu + gpuremedy.Describe(code, "CUDA_ERROR_COMPAT_NOT_SUPPORTED_ON_DEVICE", "starting")}}}
			f := complete(FromMessages(own.Report()), nil, time.Unix(1, 0))[0]
			if f.Reason != own.Findings[0].Reason || !strings.Contains(f.Reason, want) || !strings.Contains(f.Remedy, want) {
				t.Errorf("%s, error %d: %+v", cause, code, f)
			}
		}
	}
}
