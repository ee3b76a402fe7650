package health

import (
	"fmt"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
)

// This file has the texts that 'rpp-node status' and the console share.

// DescribeLiveness returns the words by which texts call a member's liveness. JSON keeps the original value.
func DescribeLiveness(liveness string) string {
	if liveness == livenessLeft {
		return "shut down"
	}
	return liveness
}

// DescribeGain says what one more worker like w would add to the capacity. It is empty if nothing is known.
func DescribeGain(c *rppv1.Capacity, w *rppv1.WorkerCapacity) string {
	var parts []string
	if w.MostPerHour > 0 && c.MostPerHour > 0 {
		parts = append(parts, fmt.Sprintf("+%.0f/h (+%.0f %%)", w.AnotherPerHour, 100*w.AnotherPerHour/c.MostPerHour))
	}
	if w.SharesCores {
		parts = append(parts, "only on another machine: these cores are shared")
	}
	return strings.Join(parts, " ")
}

// Suspension is the note that a suspended tenant gets with the cluster's status.
func Suspension(tenant string, s fsm.Suspension) Finding {
	return Finding{
		Level: Healthy, Cause: TenantSuspended, Subject: tenant, Since: s.AtMS, Remedy: TenantSuspended.remedy(tenant),
		Reason: fmt.Sprintf("tenant %s is suspended, so its new jobs are refused: %s", tenant, s.Reason),
	}
}
