package console

import (
	"context"
	"fmt"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// crowdTenantCount is more than the page lists or plots at one time.
const crowdTenantCount = 40

func crowdTenantName(i int) string { return fmt.Sprintf("team-%02d", i+1) }

// crowdTenants lists the simulated tenants. The first tenant is at its limit of devices, and the third is suspended.
func crowdTenants(context.Context, *rppv1.ListTenantsRequest) (*rppv1.ListTenantsResponse, error) {
	resp, now := &rppv1.ListTenantsResponse{}, time.Now().Unix()
	for i := range crowdTenantCount {
		t := &rppv1.Tenant{
			Name: crowdTenantName(i), Suspended: i == 2, Users: 1, Devices: uint32(16 / (i + 1)), UnfinishedJobs: uint32(900/(i+1) + int(now%7)),
			StoredBytes: 150 << 30 / uint64(i+1), Limits: &rppv1.TenantLimits{Weight: 1, Jobs: 1024, StoredBytes: 200 << 30},
		}
		if i == 0 {
			t.Limits.Weight, t.Limits.Devices = 3, t.Devices
		}
		resp.Tenants = append(resp.Tenants, t)
	}
	return resp, nil
}

// crowdUsage gives the tenant with index i about 1/(i+1) of the first tenant's device time and bytes, and one job in each period.
func crowdUsage(_ context.Context, req *rppv1.UsageRequest) (*rppv1.UsageResponse, error) {
	resp, step := &rppv1.UsageResponse{SinceMs: req.SinceMs}, time.Hour.Milliseconds()
	if req.Period == "day" {
		step *= 24
	}
	for start := req.SinceMs; start <= time.Now().UnixMilli(); start += step {
		for i := range crowdTenantCount {
			share := uint64(8+(start/step+int64(3*i))%7) * uint64(step) / uint64(i+1)
			resp.Usage = append(resp.Usage, &rppv1.TenantUsage{
				Tenant: crowdTenantName(i), StartMs: start, EndMs: start + step, Jobs: 1, DeviceMs: share, WitnessBytes: 90 * share, ProofBytes: 10 * share,
			})
		}
	}
	return resp, nil
}
