package demo

import (
	"context"
	"fmt"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cmd/rpp-node/internal/aggregatecmd"
	"rpp-node/cmd/rpp-node/internal/validator"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/merkle"
)

// submitAggregation asks the cluster for one sealed aggregate of the jobs of the built-in families, which are
// still unfinished. The samples are unrelated, so they are not linked.
func (d *demo) submitAggregation(ctx context.Context) error {
	req := &rppv1.SubmitAggregationRequest{Seal: merkle.Poseidon2.String()}
	for _, j := range d.jobs {
		if j.own == nil {
			req.Inputs = append(req.Inputs, &rppv1.AggregationInput{Job: j.id, Loose: true})
		}
	}
	d.say(fmt.Sprintf("submitting an aggregation of %d jobs", len(req.Inputs)))
	accepted, err := d.as.SubmitAggregation(ctx, req)
	if err == nil {
		d.aggregation = accepted.Aggregation
	}
	return err
}

// awaitAggregate restarts the killed worker, waits for the aggregation, and verifies its result.
func (d *demo) awaitAggregate(ctx context.Context) (*aggregatecmd.Result, error) {
	d.say(fmt.Sprintf("restarting %s, to help with the aggregation", d.victims[0]))
	if err := d.cluster.Restart(ctx, d.victims[0]); err != nil {
		return nil, err
	}
	ended, err := d.as.WatchAggregation(ctx, d.aggregation.Id, func(now *rppv1.Aggregation) error {
		d.say(validator.AggregationNote(now))
		return nil
	})
	if err == nil {
		err = validator.AggregationError(ended)
	}
	if err != nil {
		return nil, err
	}
	file, err := d.as.FetchAggregate(ctx, d.aggregation.Root)
	if err != nil {
		return nil, err
	}
	return aggregatecmd.Verify(aggregate.SetOf(d.as.Membership.ChainID), file)
}
