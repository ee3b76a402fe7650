package policy

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/system/soundness"
)

// shortfall says why the cluster cannot keep a value or refuses jobs because of it, or nothing.
func (l listing) shortfall(key string, value uint64) string {
	switch key {
	case settings.KeepProofs:
		return retentionShortfall(l.outlook, time.Duration(value))
	case settings.Quota:
		return replica.QuotaShortfall(value, l.usedBytes)
	case settings.SecurityFloor:
		return floorShortfall(math.Float64frombits(value))
	}
	return ""
}

// retentionShortfall says why the limit on finished jobs may cut a retention short, or nothing.
func retentionShortfall(o fsm.RetentionOutlook, retention time.Duration) string {
	stock := fmt.Sprintf("the cluster keeps at most %d finished jobs, and has %d", o.Limit, o.Finished)
	switch {
	case o.SustainableRetention < retention:
		return fmt.Sprintf("%s; at the present rate, it deletes fetched proofs after about %s, and refuses jobs if too few proofs are fetched", stock, roughly(o.SustainableRetention))
	case o.NearLimit():
		return stock + "; at that limit, it deletes the oldest fetched proofs early, and refuses jobs if too few proofs are fetched"
	}
	return ""
}

func roughly(d time.Duration) string {
	const day = 24 * time.Hour
	if d >= 2*day {
		return fmt.Sprintf("%d days", d/day)
	}
	return d.Round(time.Minute).String()
}

// floorShortfall names the built-in families of which a security floor refuses jobs in the default profile, or nothing.
func floorShortfall(floor float64) string {
	if floor <= soundness.DefaultFloor { // Every family reaches it, so most clusters need no analysis.
		return ""
	}
	var refused []string
	lowest := floor
	for family, bits := range leastBits() {
		if bits < floor {
			refused = append(refused, family)
			lowest = min(lowest, bits)
		}
	}
	if len(refused) == 0 {
		return ""
	}
	slices.Sort(refused)
	return fmt.Sprintf("jobs of %s are refused, because the profile %s gives them as few as %s proven bits",
		strings.Join(refused, ", "), jobspec.DefaultProfile, soundness.FormatBits(lowest))
}

// leastBits has the proven bits of the weakest variant of each built-in family in the default profile.
var leastBits = sync.OnceValue(func() map[string]float64 {
	var predictor family.Predictor
	least := map[string]float64{}
	for _, f := range circuit.Families() {
		least[f.Name] = math.Inf(1)
		for _, v := range f.Variants {
			job := &spec.Spec{Family: f.Name, Variant: v.Name, Profile: jobspec.DefaultProfile, Hash: jobspec.DefaultHash}
			if cost, err := predictor.Cost(job, 1); err == nil {
				least[f.Name] = min(least[f.Name], cost.Bits)
			}
		}
	}
	return least
})
