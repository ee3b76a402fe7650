package demo

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cmd/rpp-node/internal/jobs"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/merkle"
)

// aggregate restarts the killed worker, and has the cluster make one sealed aggregate of the proofs of the built-in
// families. The samples are unrelated, so they are not linked. It also returns the number of nodes.
func (d *demo) aggregate(ctx context.Context) (*offline.AggregateResult, uint64, error) {
	req := &rppv1.SubmitAggregationRequest{Seal: merkle.Poseidon2.String()}
	for _, j := range d.jobs {
		if j.own == nil {
			req.Inputs = append(req.Inputs, &rppv1.AggregationInput{Job: j.id, Loose: true})
		}
	}
	d.heading("Many proofs become one")
	if err := d.cluster.Restart(ctx, d.victims[0]); err != nil {
		return nil, 0, err
	}
	accepted, err := d.as.SubmitAggregation(ctx, req)
	if err != nil {
		return nil, 0, err
	}
	d.say("Restarted %s, and submitted the aggregation of %d proofs.", d.victims[0], len(req.Inputs))
	var held string
	var quarters uint32
	ended, err := d.as.WatchAggregation(ctx, accepted.Aggregation.Id, func(now *rppv1.Aggregation) error {
		if now.Held != held && now.Held != "" {
			d.say("%s", jobs.AggregationNote(now))
		}
		held = now.Held
		if done := 4 * now.NodesReleased / max(now.Nodes, 1); done > quarters {
			quarters = done
			d.say("%d of the aggregation's %d jobs are finished.", now.NodesReleased, now.Nodes)
		}
		d.count(int(now.NodesReleased), int(now.Nodes), "jobs are finished")
		return nil
	})
	if err == nil {
		err = jobs.AggregationError(ended)
	}
	if err != nil {
		return nil, 0, err
	}
	file, err := d.as.FetchAggregate(ctx, accepted.Aggregation.Root)
	if err != nil {
		return nil, 0, err
	}
	stated, err := offline.CheckMadeAggregate(aggregate.SetOf(d.as.Membership.ChainID), file)
	return stated, uint64(ended.Nodes), err
}
