package steps

import (
	"fmt"

	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/gpu/internal/hardware"
)

// A user's circuit is untrusted, so nothing that it asks for may count as a failure of the GPU. A device
// declines such a job before it does any work, and the CPU proves it.

// declines returns the reason why the device leaves a user's circuit to the CPU, or nil.
func (d *Device) declines(j *shard.Job) error {
	if j.Sys.Custom == nil {
		return nil
	}
	if err := capability.GPU.Check(capability.Needs(j.Sys)); err != nil {
		return err
	}
	if need, limit := gpusize.Footprint(j), d.userLimit(j); need > limit {
		return fmt.Errorf("the proof needs %d MiB, but may take only %d MiB of %s", need>>20+1, limit>>20, d.Name)
	}
	if need := gpusize.LargestBuffer(j); d.BufferBytes > 0 && need > d.BufferBytes {
		return fmt.Errorf("the proof needs a buffer of %d MiB, but the driver of %s allows only %d MiB", need>>20+1, d.Name, d.BufferBytes>>20)
	}
	return nil
}

// userLimit is the most memory that the job of a user's circuit may take. That is the device's share of the GPU,
// or the whole GPU if the job was planned to need more, because the worker has then emptied the other slots.
// It is never more than is free, unless so little is free that the GPU is of no use to any job.
func (d *Device) userLimit(j *shard.Job) int64 {
	const leastBytes = 2 * gpusize.AllowanceBytes
	limit := d.OwnShare()
	if gpusize.Planned(j.Sys, j.LogHeights) > limit {
		limit = hardware.UsableBytes(d.Info)
	}
	return min(limit, max(d.Obtainable(), leastBytes))
}
