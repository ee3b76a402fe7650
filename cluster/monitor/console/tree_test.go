package console

import (
	"bytes"
	"context"
	"fmt"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

// simulatedTree is an aggregation of the simulated cluster. web/gate/trees.mts depends on the shapes in simulatedTrees.
type simulatedTree struct {
	inputs int
	// proved is the number of inputs that are released. The next inputs are running.
	proved int
	// failed is the number of the input that has failed, or 0.
	failed int
	// onto makes the first input an aggregate of an earlier set.
	onto bool
	seal string
}

var simulatedTrees = []simulatedTree{
	{inputs: 1024, proved: 600, seal: "keccak"},
	{inputs: 100, proved: 100, failed: 77},
	{inputs: 5, proved: 3, onto: true, seal: "poseidon2"},
	{inputs: 1, proved: 1},
}

// answer lays the tree out as a plan does: neighbours are paired level by level, and an odd entry moves up.
func (s simulatedTree) answer() *rppv1.GetAggregationResponse {
	const running, released, failed = rppv1.JobState_JOB_STATE_RUNNING, rppv1.JobState_JOB_STATE_RELEASED, rppv1.JobState_JOB_STATE_FAILED
	start := time.Now().UnixMilli()/60e3*60e3 - 60e3
	a := &rppv1.Aggregation{Id: jobID(int64(s.inputs)), Tenant: "acme", State: running, AcceptedMs: start, Seal: s.seal, Set: jobID(0), Leaves: uint32(s.inputs)}
	var tree []*rppv1.TreeEntry
	add := func(e *rppv1.TreeEntry) uint32 {
		place := int64(len(tree))
		if e.State != 0 {
			e.Job, e.Device, e.AcceptedMs = jobID(place), fmt.Sprintf("worker-%d", 1+place%crowdWorkers), start+place
		}
		if e.State >= released {
			e.FinishedMs = e.AcceptedMs + 900 + place%7*60
		}
		tree = append(tree, e)
		return uint32(place)
	}
	// A node waits for its children. In an unfinished aggregation, every 50th node that can run is still running.
	node := func(kind string, children ...uint32) uint32 {
		e := &rppv1.TreeEntry{Kind: kind, Children: children}
		if tree[children[0]].State == released && tree[children[len(children)-1]].State == released {
			if e.State = running; s.proved == s.inputs || len(tree)%50 != 7 {
				e.State = released
				a.NodesReleased++
			}
		}
		a.Nodes++
		return add(e)
	}
	for i := range s.inputs {
		e := &rppv1.TreeEntry{Kind: "input", Family: "state", Variant: "block-512", State: rppv1.JobState_JOB_STATE_ACCEPTED}
		switch {
		case i+1 == s.failed:
			e.State, a.State, a.FailedJob, a.FinishedMs = failed, failed, jobID(int64(i)), start+41e3
			why := fault.New(fault.CodeChildFailed, "input %d has failed", s.failed)
			a.Code, a.Reason, a.Remedy = string(why.Code), why.Message, why.Remedy
		case i < s.proved:
			e.State = released
			a.InputsReleased++
		case i < s.proved+crowdWorkers/2:
			e.State = running
		}
		a.Inputs++
		add(e)
	}
	level := make([]uint32, s.inputs)
	for i := range level {
		kind := "lift"
		if s.onto && i == 0 {
			kind, tree[0].Family, tree[0].Variant = "adopt", "aggregate", "join"
		}
		level[i] = node(kind, uint32(i))
	}
	for len(level) > 1 {
		var above []uint32
		for ; len(level) > 1; level = level[2:] {
			above = append(above, node("join", level[0], level[1]))
		}
		level = append(above, level...)
	}
	if s.seal != "" {
		node("seal", level[0])
	}
	if root := tree[len(tree)-1]; root.State == released {
		a.State, a.Root, a.FinishedMs = released, root.Job, root.FinishedMs
	}
	return &rppv1.GetAggregationResponse{Aggregation: a, Tree: tree}
}

func crowdAggregation(_ context.Context, req *rppv1.GetAggregationRequest) (*rppv1.GetAggregationResponse, error) {
	for _, s := range simulatedTrees {
		if bytes.Equal(req.Id, jobID(int64(s.inputs))) {
			resp := s.answer()
			if !req.Tree {
				resp.Tree = nil
			}
			return resp, nil
		}
	}
	return nil, fault.New(fault.CodeNoAggregation, "no such aggregation")
}

func crowdAggregations(context.Context, *rppv1.ListAggregationsRequest) (*rppv1.ListAggregationsResponse, error) {
	resp := &rppv1.ListAggregationsResponse{Total: uint32(len(simulatedTrees))}
	for _, s := range simulatedTrees {
		resp.Aggregations = append(resp.Aggregations, s.answer().Aggregation)
	}
	return resp, nil
}

func crowdHistories(context.Context, *rppv1.ListHistoriesRequest) (*rppv1.ListHistoriesResponse, error) {
	chain := &rppv1.AggregateHistory{Tenant: "acme", Name: "chain", Head: &rppv1.Job{Id: jobID(3)}, Leaves: 30, UpdatedMs: time.Now().UnixMilli()}
	return &rppv1.ListHistoriesResponse{Histories: []*rppv1.AggregateHistory{chain}}, nil
}

// crowdHeads gives every history three heads.
func crowdHeads(_ context.Context, req *rppv1.GetHistoryRequest) (*rppv1.GetHistoryResponse, error) {
	h := &rppv1.AggregateHistory{Tenant: req.Tenant, Name: req.Name}
	for n := int64(3); n > 0; n-- {
		h.Heads = append(h.Heads, &rppv1.HistoryHead{Job: jobID(n), Appends: uint64(n), Leaves: uint32(10 * n), AppendedMs: time.Now().UnixMilli() - (4-n)*6e5})
	}
	return &rppv1.GetHistoryResponse{History: h}, nil
}
