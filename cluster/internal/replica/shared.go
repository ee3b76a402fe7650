package replica

import (
	"fmt"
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

// clusterFreeSpace returns the bytes that new work may take on a majority of the voters, within the cluster's quota.
func (rep *Replica) clusterFreeSpace() freeSpace {
	policy, usage := rep.Policy(), rep.Artifacts.Usage()
	held := uint64(usage.HeldBytes)
	space := freeSpace{bytes: math.MaxInt64}
	if own := rep.CapacityBytes(); own > 0 {
		capacities := slices.Sorted(slices.Values(append(policy.OtherCapacities, own)))
		majority := capacities[(len(capacities)-1)/2]
		space = freeSpace{majority - min(held, majority), true}
	}
	if quota := policy.QuotaBytes; quota > 0 {
		space = freeSpace{min(space.bytes, quota-min(held+uint64(usage.ReservedBytes), quota)), true}
	}
	space.bytes -= min(rep.reserved(), space.bytes)
	return space
}

// UsedBytes returns the bytes that count against store.quota: the artifacts, and the space that is reserved for more.
func (rep *Replica) UsedBytes() uint64 {
	usage := rep.Artifacts.Usage()
	return uint64(usage.HeldBytes+usage.ReservedBytes) + rep.reserved()
}

// QuotaShortfall says why a value of store.quota refuses jobs, or nothing. The default limit of a tenant is only a share
// of the quota, so the refusals begin before the quota is exhausted.
func QuotaShortfall(quotaBytes, usedBytes uint64) string {
	switch needed := usedBytes + smallProofBytes; {
	case quotaBytes == 0:
	case needed > quotaBytes:
		return fmt.Sprintf("all jobs are refused, because %s are already in use", mebibytes(usedBytes))
	case float64(needed) > soleTenantShare*float64(quotaBytes):
		return fmt.Sprintf("jobs may be refused, because %s are already in use, and a tenant may fill at most %.0f%% of the quota by default",
			mebibytes(usedBytes), 100*soleTenantShare)
	}
	return ""
}
