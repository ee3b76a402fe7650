package verify

import (
	"context"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/definition/spec"
	"rpp-node/scheduler/costmodel"
)

// ListPlans computes the plans of an accepted job. For a registered circuit, it takes a turn like a verification.
func (c *Catalog) ListPlans(ctx context.Context, j *fsm.Job) (costmodel.Plans, error) {
	sp, err := spec.Decode(j.Spec)
	if err != nil {
		return nil, err
	}
	if jobspec.KindOf(sp).Key != jobspec.RegisteredKey {
		plans, _ := c.builtIn.Plans(sp) // A circuit that this release does not know keeps its record.
		return plans, nil
	}
	done, err := c.RegisteredSlots.Acquire(ctx, j.Owner())
	if err != nil {
		return nil, err
	}
	defer done()
	sys, err := c.Systems.System(ctx, j.Fingerprint)
	if err != nil {
		return nil, err
	}
	return jobplan.SchedulerPlans(sys.ClusterPlans(sp.LogHeights, jobplan.RecordOf(j))), nil
}
