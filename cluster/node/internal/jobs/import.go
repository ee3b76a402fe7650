package jobs

import (
	"context"
	"runtime"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/state/keys"
	"rpp-node/prover/aggregate"
)

// Import verifies an aggregate file, and accepts a job whose witness and proof are that file.
func (js *Service) Import(ctx context.Context, caller api.Caller, tenant string, file []byte) (*rppv1.SubmitResponse, error) {
	began := js.Self.Now()
	o, err := js.resolveImport(ctx, tenant, file)
	if err != nil {
		return nil, err
	}
	return js.submitOrder(ctx, caller, &rppv1.SubmitRequest{Tenant: tenant}, o, began)
}

// resolveImport is resolve for an aggregate file.
func (js *Service) resolveImport(ctx context.Context, tenant string, file []byte) (*order, error) {
	done, err := js.Slots.Acquire(ctx, verify.QueueKey(tenant, ""))
	if err != nil {
		return nil, err
	}
	defer done()
	set := aggregate.SetOf(js.Self.ChainID)
	s, err := set.ImportSpec(file)
	if err != nil {
		return nil, jobspec.AggregateError(err)
	}
	cost, err := set.Cost(s, runtime.GOMAXPROCS(0))
	return &order{
		variant: fsm.VariantID{Family: s.Family, Variant: s.Variant, Profile: s.Profile, Hash: s.Hash},
		spec:    s, witness: file, cost: cost, class: keys.ClassOf(s.Family),
	}, err
}
