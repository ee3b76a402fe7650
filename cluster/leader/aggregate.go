package leader

import (
	"context"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/prover/aggregate"
)

// Aggregate is a tenant's request for an aggregation, and the means to have it accepted.
type Aggregate struct {
	Tenant  string
	History string // to append to, or empty
	Seal    string // the Merkle hash of the seal, or empty
	Class   uint8
	Inputs  []fsm.Input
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
	c := &fsm.SubmitAggregation{Layout: fsm.Layout{Tenant: r.Tenant, Set: set.ID(), Seal: r.Seal, History: r.History, Class: r.Class, Inputs: r.Inputs}}
	var (
		repeated *fsm.Aggregation
		specs    [][]byte
		refused  *fault.Error
	)
	l.cfg.Machine.View(func(s *fsm.State) { repeated, specs, refused = s.Prepare(&c.Layout) })
	if refused != nil {
		return nil, refused
	}
	if repeated != nil {
		return r.Propose(&fsm.SubmitAggregation{Layout: repeated.Layout})
	}
	tree, err := planTree(set, &c.Layout, specs)
	if err != nil {
		return nil, err
	}
	tree.Fill(&c.Layout)
	if err := l.try(ctx, func(t *term) error { return t.AdmitAggregation(&c.Layout, tree) }); err != nil {
		return nil, err
	}
	return r.Propose(c)
}
