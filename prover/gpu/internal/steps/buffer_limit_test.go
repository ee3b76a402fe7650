package steps

import (
	"math"
	"strings"
	"testing"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/hardware"
)

// A worker announces SlotUsableBytes as the memory of its GPU, and the leader sends it every job whose planned footprint fits.
// The device must not leave such a job to the CPU.
func TestDeviceTakesWhatItsWorkerAnnounces(t *testing.T) {
	key := newScene(field.KoalaBear4, 5, 250, false).order(t).Key
	for _, info := range []hardware.Info{
		{Name: "CUDA", MemoryBytes: 24 << 30},
		{Name: "OpenCL with buffers of a quarter", MemoryBytes: 24 << 30, BufferBytes: 6 << 30},
		{Name: "OpenCL with buffers of 4 GiB", MemoryBytes: 16 << 30, BufferBytes: 4 << 30},
	} {
		d := withDriver(info, &watched{free: math.MaxInt64})
		for logRows := 14; logRows <= 22; logRows++ {
			heights := []int{logRows}
			planned, announced := gpusize.Planned(key.Sys, heights), hardware.SlotUsableBytes(info, 1)
			if planned > announced {
				continue
			}
			if err := d.declines(shard.NewJob(key.Sys, nil, key.Programs, heights, nil, shard.DefaultPlan())); err != nil {
				t.Errorf("2^%d rows: the leader plans %d of %d MiB, but %v", logRows, planned>>20, announced>>20, err)
			}
		}
	}
}

// A driver's refusal would count as a failure of the GPU, so the device must decline before it allocates.
func TestDeviceDeclinesACommitmentBeyondOneBuffer(t *testing.T) {
	const logRows, commitmentBytes = 20, 4 * 250 << 22
	key := newScene(field.KoalaBear4, 5, 250, false).order(t).Key
	j := shard.NewJob(key.Sys, nil, key.Programs, []int{logRows}, nil, shard.DefaultPlan())
	d := withDriver(hardware.Info{MemoryBytes: 24 << 30, BufferBytes: commitmentBytes}, &watched{free: math.MaxInt64})
	if err := d.declines(j); err != nil {
		t.Errorf("the commitment fits a buffer exactly, but %v", err)
	}
	d.BufferBytes--
	if err := d.declines(j); err == nil || !strings.Contains(err.Error(), "a buffer") {
		t.Errorf("the commitment exceeds a buffer, and the device says %v", err)
	}
}
