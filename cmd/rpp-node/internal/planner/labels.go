package planner

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/monitor/load"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/definition/spec"
)

// circuitLabel names a user's circuit with the height of its tallest table.
func circuitLabel(name string, logRows int) string {
	return fmt.Sprintf("%s (2^%d rows)", name, logRows)
}

// labelCircuits names the recorded jobs of users' circuits after the newest jobs that the cluster still has. The
// answer does not depend on the names, so an error only leaves them out.
func labelCircuits(ctx context.Context, from *caller.Caller, r *load.Recording, untilMS int64) {
	if !slices.ContainsFunc(r.Jobs, func(j load.Job) bool { return strings.HasPrefix(j.Key, spec.Registered+"/") }) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, remote.HealthTimeout())
	defer cancel()
	resp, err := from.Jobs.List(ctx, &rppv1.ListRequest{Family: spec.Registered, UntilMs: untilMS, Limit: api.ListCountMax})
	if err == nil {
		applyLabels(r.Jobs, resp.Jobs)
	}
}

// applyLabels matches jobs by the time of their acceptance and the size of their witness, because a recording has no IDs.
func applyLabels(recorded []load.Job, listed []*rppv1.Job) {
	type mark struct {
		acceptedMS   int64
		witnessBytes uint64
	}
	labels := map[mark]string{}
	for _, j := range listed {
		heights := j.GetSpec().GetLogHeights()
		if len(heights) == 0 {
			continue
		}
		at := mark{j.AcceptedMs, j.WitnessBytes}
		label := circuitLabel(cmp.Or(j.CircuitName, output.ShortHex(j.Spec.KeyFingerprint)), int(slices.Max(heights)))
		if other, taken := labels[at]; taken && other != label {
			label = ""
		}
		labels[at] = label
	}
	for i := range recorded {
		j := &recorded[i]
		j.Label = labels[mark{j.AtMS + int64(math.Round(float64(j.Retried))), j.Split.StoredBytes + j.Split.AttachedBytes}]
	}
}
