package replica

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
)

// Policy has the inputs of the tenants' limits that must not depend on which voter leads.
type Policy struct {
	KeepWitnesses time.Duration
	QuotaBytes    uint64 // 0 for none
	// OtherCapacities has the CapacityBytes of the other voters that have reported it, by name.
	OtherCapacities map[string]uint64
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
		capacities := map[string]uint64{rep.Name: own}
		maps.Copy(capacities, policy.OtherCapacities)
		majority := slices.Sorted(maps.Values(capacities))[(len(capacities)-1)/2]
		maps.DeleteFunc(capacities, func(_ string, bytes uint64) bool { return bytes > majority })
		space = freeSpace{bytes: majority - min(held, majority), known: true, limit: nameNodes(slices.Sorted(maps.Keys(capacities)))}
	}
	if quota := policy.QuotaBytes; quota > 0 {
		space.limitByQuota("store.quota", quota-min(held+uint64(usage.ReservedBytes), quota))
	}
	space.bytes -= min(rep.reserved(), space.bytes)
	return space
}

func nameNodes(names []string) string {
	if len(names) == 1 {
		return "node " + names[0]
	}
	return "nodes " + strings.Join(names, ", ")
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
