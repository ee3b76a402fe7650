package replica

import (
	"math"
	"slices"
	"time"
)

// Policy has the inputs of the tenants' limits that must not depend on which voter leads.
type Policy struct {
	KeepWitnesses time.Duration
	QuotaBytes    uint64 // 0 for none
	// OtherCapacities has the CapacityBytes of the other voters that have reported it.
	OtherCapacities []uint64
}

// CapacityBytes returns the bytes of artifacts that this voter's disk can hold, including the stored ones, or 0 if that is
// unknown. Unlike the free space, it does not change with every job, so it can be compared with older reports.
func (rep *Replica) CapacityBytes() uint64 {
	disk, err := rep.Data.Space()
	if err != nil || disk.TotalBytes == 0 {
		return 0
	}
	free := disk.FreeBytes - min(disk.KeptBytes, disk.FreeBytes)
	return max(free+uint64(rep.Artifacts.Usage().HeldBytes), 1)
}

// sharedRoom returns the bytes that new work may take on a majority of the voters, within the cluster's quota.
func (rep *Replica) sharedRoom() freeSpace {
	policy, usage := rep.Policy(), rep.Artifacts.Usage()
	held := uint64(usage.HeldBytes)
	room := freeSpace{bytes: math.MaxInt64}
	if own := rep.CapacityBytes(); own > 0 {
		capacities := slices.Sorted(slices.Values(append(policy.OtherCapacities, own)))
		majority := capacities[(len(capacities)-1)/2]
		room = freeSpace{majority - min(held, majority), true}
	}
	if quota := policy.QuotaBytes; quota > 0 {
		room = freeSpace{min(room.bytes, quota-min(held+uint64(usage.ReservedBytes), quota)), true}
	}
	room.bytes -= min(rep.reserved(), room.bytes)
	return room
}
