package caller

import (
	"context"
	"errors"
	"slices"
	"testing"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/merkle"
)

// fixedAggregation answers every submission with the same aggregation. Each call of Get first uses up one of failures.
type fixedAggregation struct {
	rppv1connect.AggregateServiceClient
	answer   *rppv1.GetAggregationResponse
	failures []error
}

func (f *fixedAggregation) Submit(context.Context, *rppv1.SubmitAggregationRequest) (*rppv1.SubmitAggregationResponse, error) {
	return &rppv1.SubmitAggregationResponse{Aggregation: f.answer.Aggregation}, nil
}

func (f *fixedAggregation) Get(context.Context, *rppv1.GetAggregationRequest) (*rppv1.GetAggregationResponse, error) {
	if len(f.failures) > 0 {
		err := f.failures[0]
		f.failures = f.failures[1:]
		return nil, err
	}
	return f.answer, nil
}

func (f *fixedAggregation) caller() *Caller {
	return &Caller{Client: &api.Client{Aggregates: f}, Membership: datadir.Membership{ChainID: 7}}
}

// planned is what an honest cluster answers for some inputs.
func planned(t *testing.T, seal string, inputs ...aggregate.JobInput) (*rppv1.GetAggregationResponse, *aggregate.JobPlan) {
	t.Helper()
	set := aggregate.SetOf(7)
	plan, err := set.PlanJobs(inputs, seal)
	if err != nil {
		t.Fatal(err)
	}
	setID := set.ID()
	m := &rppv1.GetAggregationResponse{Aggregation: &rppv1.Aggregation{Id: make([]byte, 32), Set: setID[:], Root: plan.Root[:], Inputs: uint32(len(inputs))}}
	for _, in := range inputs {
		id := in.Spec.ID()
		m.Tree = append(m.Tree, &rppv1.TreeEntry{Job: id[:], Spec: in.Spec.Encode()})
	}
	return m, plan
}

func TestClientAcceptsOnlyTheAggregationOfItsRequest(t *testing.T) {
	var leaves []aggregate.JobInput
	for seed := range uint64(3) {
		_, job := jobTerms{seed + 1, 7, "production", merkle.Poseidon2, 2}.job(t)
		s, err := jobspec.Spec(job)
		if err != nil {
			t.Fatal(err)
		}
		leaves = append(leaves, aggregate.JobInput{Spec: s, Loose: true})
	}
	a, b, other := leaves[0], leaves[1], leaves[2]
	_, earlier := planned(t, "", other)
	head := aggregate.JobInput{Spec: earlier.Jobs[0].Spec}
	withoutSpec := func(state rppv1.JobState) func(*rppv1.GetAggregationResponse) {
		return func(m *rppv1.GetAggregationResponse) { m.Aggregation.State, m.Tree[1].Spec = state, nil }
	}
	type inputs = []aggregate.JobInput
	for name, c := range map[string]struct {
		history string // of the request
		expect  *rppv1.ExpectedHead
		inputs  inputs // of the answer
		seal    string
		change  func(*rppv1.GetAggregationResponse)
		want    fault.Code
	}{
		"its own aggregation":      {inputs: inputs{a, b}},
		"a new history":            {history: "main", inputs: inputs{a, b}},
		"the head of a history":    {history: "main", inputs: inputs{head, a, b}},
		"a head without a history": {inputs: inputs{head, a, b}, want: fault.CodeProofRejected},
		"a leaf as the head":       {history: "main", inputs: inputs{{Spec: other.Spec}, a, b}, want: fault.CodeProofRejected},
		"another input":            {inputs: inputs{a, other}, want: fault.CodeProofRejected},
		"another order":            {inputs: inputs{b, a}, want: fault.CodeProofRejected},
		"a missing input":          {inputs: inputs{a}, want: fault.CodeProofRejected},
		"another flag":             {inputs: inputs{a, {Spec: b.Spec}}, want: fault.CodeProofRejected},
		"a seal":                   {inputs: inputs{a, b}, seal: "keccak", want: fault.CodeProofRejected},
		"a short tree":             {inputs: inputs{a, b}, change: func(m *rppv1.GetAggregationResponse) { m.Tree = m.Tree[:1] }, want: fault.CodeProofRejected},
		"an expired input":         {inputs: inputs{a, b}, change: withoutSpec(rppv1.JobState_JOB_STATE_RELEASED), want: fault.CodeFinal},
		"running without a spec":   {inputs: inputs{a, b}, change: withoutSpec(rppv1.JobState_JOB_STATE_RUNNING), want: fault.CodeProofRejected},
		"failed without a spec":    {inputs: inputs{a, b}, change: withoutSpec(rppv1.JobState_JOB_STATE_FAILED), want: fault.CodeProofRejected},
		"the expected head":        {history: "main", expect: &rppv1.ExpectedHead{Exists: true, Job: earlier.Root[:]}, inputs: inputs{head, a, b}},
		"another head":             {history: "main", expect: &rppv1.ExpectedHead{Exists: true, Job: make([]byte, 32)}, inputs: inputs{head, a, b}, want: fault.CodeProofRejected},
		"a missing head":           {history: "main", expect: &rppv1.ExpectedHead{Exists: true}, inputs: inputs{a, b}, want: fault.CodeProofRejected},
		"an unexpected head":       {history: "main", expect: &rppv1.ExpectedHead{}, inputs: inputs{head, a, b}, want: fault.CodeProofRejected},
		"released under another set": {inputs: inputs{a, b}, want: fault.CodeFinal, change: func(m *rppv1.GetAggregationResponse) {
			m.Aggregation.Set[0]++
			m.Aggregation.State = rppv1.JobState_JOB_STATE_RELEASED
		}},
		"another set":    {inputs: inputs{a, b}, change: func(m *rppv1.GetAggregationResponse) { m.Aggregation.Set[0]++ }, want: fault.CodeAggregateSet},
		"no aggregation": {inputs: inputs{a, b}, change: func(m *rppv1.GetAggregationResponse) { m.Aggregation = nil }, want: fault.CodeInternal},
	} {
		answer, _ := planned(t, c.seal, c.inputs...)
		if c.change != nil {
			c.change(answer)
		}
		req := &rppv1.SubmitAggregationRequest{History: c.history}
		for _, in := range (inputs{a, b}) {
			id := in.Spec.ID()
			req.Inputs = append(req.Inputs, &rppv1.AggregationInput{Job: id[:], Loose: true})
		}
		jobspec.ExpectHead(req, c.expect)
		got, err := (&fixedAggregation{answer: answer}).caller().SubmitAggregation(t.Context(), req)
		if c.want == "" && (err != nil || len(got.Inputs) != len(c.inputs)) || c.want != "" && !fault.Is(err, c.want) {
			t.Errorf("%s: %v, want the code %q", name, err, c.want)
		}
	}
}

func TestWatchOfAnAggregationOutlastsOnlyPassingErrors(t *testing.T) {
	released := &rppv1.Aggregation{Id: []byte{1}, State: rppv1.JobState_JOB_STATE_RELEASED}
	passing := []error{fault.New(fault.CodeNoLeader, "no leader"), fault.New(fault.CodeOverload, "overloaded")}
	watch := func(id byte, failures ...error) (*rppv1.Aggregation, error) {
		cluster := &fixedAggregation{answer: &rppv1.GetAggregationResponse{Aggregation: released}, failures: slices.Clone(failures)}
		return cluster.caller().WatchAggregation(t.Context(), []byte{id}, func(*rppv1.Aggregation) error { return nil })
	}
	if got, err := watch(1, passing...); got != released || err != nil {
		t.Errorf("after passing errors: %v, %v", got, err)
	}
	lasting := fault.New(fault.CodeNoAggregation, "no such aggregation")
	if _, err := watch(1, lasting); !errors.Is(err, lasting) {
		t.Errorf("after a lasting error: %v", err)
	}
	if _, err := watch(2); !fault.Is(err, fault.CodeProofRejected) {
		t.Errorf("with another aggregation in the answer: %v", err)
	}
}
