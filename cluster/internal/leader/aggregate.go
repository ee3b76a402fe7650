package leader

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/aggregate"
)

// Aggregate is a tenant's request for an aggregation, and the means to have it accepted.
type Aggregate struct {
	Tenant  string
	History string // to append to, or empty
	Seal    string // the Merkle hash of the seal, or empty
	Class   uint8
	Inputs  []fsm.Input
	// Head is the condition on the head of the history, or nil.
	Head *rppv1.ExpectedHead
	// Propose commits the command. Its error is the log's, or the state machine's.
	Propose func(fsm.Command) (*fsm.Result, error)
}

// Aggregate checks the inputs of an aggregation, plans its tree, admits it and commits it. The term
// then submits the nodes. A repeated request is neither planned nor admitted again.
func (l *Leader) Aggregate(ctx context.Context, r Aggregate) (*fsm.Result, error) {
	if !l.Leading() { // the state of another node may lack the inputs
		return nil, errNotLeading()
	}
	set := aggregate.SetOf(l.cfg.ChainID)
	c := &fsm.SubmitAggregation{AggregationLayout: fsm.AggregationLayout{Tenant: r.Tenant, Set: set.ID(), Seal: r.Seal, History: r.History, Class: r.Class, Inputs: r.Inputs}}
	var (
		repeated *fsm.Aggregation
		specs    [][]byte
		refused  *fault.Error
	)
	l.cfg.Machine.View(func(s *fsm.State) { repeated, specs, refused = s.PrepareAggregation(&c.AggregationLayout) })
	if refused != nil {
		return nil, refused
	}
	if repeated != nil {
		if err := r.checkHead(&repeated.AggregationLayout); err != nil {
			err.Message = "these inputs were submitted earlier, as aggregation " + repeated.ID.String() + "; " + err.Message
			return nil, err
		}
		return r.commit(&fsm.SubmitAggregation{AggregationLayout: repeated.AggregationLayout})
	}
	if err := r.checkHead(&c.AggregationLayout); err != nil {
		return nil, err
	}
	tree, err := planTree(set, &c.AggregationLayout, specs)
	if err != nil {
		return nil, err
	}
	tree.Fill(&c.AggregationLayout)
	if err := l.try(ctx, func(t *term) error { return t.AdmitAggregation(&c.AggregationLayout, tree) }); err != nil {
		return nil, err
	}
	unreserve, err := l.cfg.Quota.Reserve(r.Tenant, uint64(len(tree.Nodes))*fsm.NodeProofBytes)
	if err != nil {
		return nil, err
	}
	defer unreserve()
	return r.commit(c)
}

// checkHead compares the head in a layout with the request's condition. The condition need not enter the log, because
// the state machine refuses a layout whose head is no longer the head of the history.
func (r *Aggregate) checkHead(l *fsm.AggregationLayout) *fault.Error {
	var head []byte
	if l.OntoHead {
		head = l.Inputs[0].Job[:]
	}
	return jobspec.CheckHead(r.Head, r.History, head)
}

// commit proposes the command. The result may be the aggregation of a concurrent request with another head.
func (r *Aggregate) commit(c *fsm.SubmitAggregation) (*fsm.Result, error) {
	result, err := r.Propose(c)
	if err != nil {
		return result, err
	}
	if err := r.checkHead(&result.Aggregation.AggregationLayout); err != nil {
		return nil, err
	}
	return result, nil
}
