package gpu

import (
	"fmt"

	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
)

// A user's circuit is untrusted, so nothing that it asks for may count as a failure of the GPU. A device
// declines such a job before it does any work, and the CPU proves it.

// declined is a job that a device has not taken.
type declined struct{ reason error }

func (d declined) Terminal(*shard.Challenges, int) (field.E, error) { return field.E{}, d.reason }
func (d declined) Do(*shard.Step, int) (shard.Result, error)        { return shard.Result{}, d.reason }
func (declined) Release()                                           {}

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
	limit := d.share()
	if gpusize.Planned(j.Sys, j.LogHeights) > limit {
		limit = UsableBytes(d.Info)
	}
	if free, err := d.available(); err == nil { // plan reports the error
		free = min(free, d.MemoryBytes) // a driver that does not know gives the largest number
		limit = min(limit, max(d.liveBytes+d.idleBytes+free-spareBytes, leastBytes))
	}
	return limit
}
