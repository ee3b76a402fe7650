package engine

import (
	"bytes"
	"errors"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/verifier"
)

// fakeGPU does its steps on the CPU. If it lies, only the verifier can notice.
type fakeGPU struct {
	lies bool
	err  error
	part shard.Participant
}

func (g *fakeGPU) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	if g.part != nil {
		panic("the GPU was given a second job")
	}
	g.part = shard.NewParticipant(j, traces, device.NewCPU(1), shard.Part{})
	return g
}

func (g *fakeGPU) Do(s *shard.Step, at int) (shard.Result, error) {
	results, err := g.part.Do(s, at)
	if err != nil {
		return shard.Result{}, err
	}
	if g.lies && s.Kind == shard.Query && len(results[0].Digests) > 0 {
		results[0].Digests[0][0]++
	}
	return results[0], g.err
}

func (g *fakeGPU) Terminal(c *shard.Challenges, table int) (field.E, error) {
	if err := g.part.SetChallenges(c); err != nil {
		return field.E{}, err
	}
	return *g.part.Terminals()[table], nil
}

func (*fakeGPU) Quotient(*shard.Challenges, int) ([]field.E, error) {
	return nil, errors.ErrUnsupported
}

func (*fakeGPU) Start(*shard.Step, []int, device.Device) {}

func (*fakeGPU) FillsPermutations(*field.Field) bool { return false }

func (g *fakeGPU) Release() { g.part.Release() }

// trial is a job with a valid witness, and the faults that it meets.
type trial struct {
	gpu         *fakeGPU
	helper      func([]matrix.Matrix) // sees the traces of the helper, if there is a helper
	open        bool                  // helpers may join, but none does
	limit       int64
	brokenLoads int   // so many copies of the traces have a false cell
	diagnosis   error // of every row
	refusal     error // of the admission
	stop        error // of every step
	unsolvable  bool  // no such transcript is known, so the trial panics where the search would
	lax         bool  // the prover accepts a false cell, and so makes a proof that the verifier rejects
}

// admitting is a planner with another admission.
type admitting struct {
	planner
	admission func(Mode) (StageHook, error)
}

func (a admitting) admit(m Mode) (StageHook, error) { return a.admission(m) }

func breakCell(traces []matrix.Matrix) { traces[0].Row(3)[0] = 1 }

// prove also returns the mode of each attempt.
func (c trial) prove(t *testing.T, k *stark.Key, policy Policy) (proof []byte, modes []Mode, err error) {
	st := &verifier.Statement{LogHeights: []int{6}, Publics: [][]field.Elem{nil}}
	valid := func(Mode) (*stark.Witness, error) {
		return NewWitness(k.Sys, st, []matrix.Matrix{matrix.New(1<<6, testWidth)}, nil), nil
	}
	job := Job{Key: &Key{Key: k}, Policy: policy, Statement: st}
	job.Traces = GeneratedTraces(func(m Mode) (*stark.Witness, error) {
		w, err := valid(m)
		if len(modes) <= c.brokenLoads {
			breakCell(w.Traces)
		}
		return w, err
	})
	plan := shard.Plan{LogCrown: 1, LogGather: 2}
	o := stark.Options{Device: device.NewCPU(1), Plan: plan, Force: c.lax, Stop: func() error { return c.stop }}
	o.Begin = func(s stark.Stage) {
		if policy == Local && len(modes) > 1 {
			t.Errorf("the second attempt reports the stage %s", s)
		}
	}
	if c.gpu != nil {
		o.Accelerator = new(*c.gpu)
	}
	var group *Group
	if c.open || c.helper != nil {
		group = &Group{State: new(StateHolder)}
		defer group.State.Release()
	}
	if c.open {
		group.Listener = new(split.Listener)
	}
	if c.helper != nil {
		here, there := net.Pipe()
		group.Helpers = []*split.Peer{{Stream: here}}
		var helping sync.WaitGroup
		defer helping.Wait()
		defer here.Close()
		helping.Go(func() {
			helper := Job{Key: job.Key, Traces: GeneratedTraces(valid), Plan: &ProvingPlan{Mode: Mode{Split: true}}}
			state := &StateHolder{Held: &SplitState{OnTraces: c.helper}}
			defer state.Release()
			if err := helper.Help(there, Options{Device: device.NewCPU(1), Plan: plan, Group: &Group{State: state}}); err != nil {
				t.Errorf("the helper: %v", err)
			}
		})
	}
	e := job.begin(Options{Device: o.Device, MemoryLimit: c.limit, Group: group})
	e.checkRows = func() error { return c.diagnosis }
	e.planner = admitting{e.planner, func(m Mode) (StageHook, error) {
		modes = append(modes, Mode{GPU: m.GPU, Split: m.Split}) // TestChoose covers frugal mode
		return func(s stark.Stage) {
			if c.unsolvable && s == stark.StageGrind {
				panic(challenger.ErrUnsolvable)
			}
		}, c.refusal
	}}
	proof, err = e.prove(o)
	return proof, modes, err
}

func TestRules(t *testing.T) {
	k := stark.NewKey(testSystem(t), device.NewCPU(1))
	defer k.Release()
	type errs = [3]error // by policy: BuiltIn, Local, Tenant
	var (
		cpu, gpu, split, both = Mode{}, Mode{GPU: true}, Mode{Split: true}, Mode{GPU: true, Split: true}
		all, tenant           = []Policy{BuiltIn, Local, Tenant}, []Policy{Tenant}
		errOwn                = errors.New("an error of the caller")
		contradiction         = stark.ErrContradiction
		always                = func(err error) errs { return errs{err, err, err} }
		honest                = func([]matrix.Matrix) {}
	)
	for name, c := range map[string]struct {
		trial
		first   Mode
		retried []Policy // these make a second attempt, on the CPU alone
		want    errs
		cause   error // every error names it, and an ErrFault wraps it
	}{
		"CPU":                         {trial{}, cpu, nil, errs{}, nil},
		"GPU":                         {trial{gpu: &fakeGPU{}}, gpu, nil, errs{}, nil},
		"helper":                      {trial{helper: honest}, split, nil, errs{}, nil},
		"GPU and helper":              {trial{gpu: &fakeGPU{}, helper: honest}, both, nil, errs{}, nil},
		"no memory for GPU or helper": {trial{gpu: &fakeGPU{}, helper: honest, limit: 1}, cpu, nil, errs{}, nil},
		"GPU fails":                   {trial{gpu: &fakeGPU{err: errOwn}}, gpu, nil, errs{}, nil},
		"GPU fails its audit":         {trial{gpu: &fakeGPU{err: shard.ErrWrong}}, gpu, nil, always(shard.ErrWrong), nil},
		"GPU lies":                    {trial{gpu: &fakeGPU{lies: true}}, gpu, all, always(shard.ErrWrong), nil},
		"GPU lies and nobody joins":   {trial{gpu: &fakeGPU{lies: true}, open: true}, both, all, always(shard.ErrWrong), nil},
		"GPU lies beside a helper":    {trial{gpu: &fakeGPU{lies: true}, helper: honest}, both, nil, always(ErrFault), nil},
		"helper has a false row":      {trial{helper: breakCell}, split, nil, always(ErrFault), nil},
		"not admitted":                {trial{refusal: errOwn, helper: honest}, split, nil, always(errOwn), nil},
		"stopped":                     {trial{stop: errOwn, gpu: &fakeGPU{}}, gpu, nil, always(errOwn), nil},
		"false witness":               {trial{brokenLoads: 2, diagnosis: errOwn}, cpu, nil, always(errOwn), nil},
		"false witness on a GPU":      {trial{brokenLoads: 2, diagnosis: errOwn, gpu: &fakeGPU{}}, gpu, nil, always(errOwn), nil},
		"no contradiction to explain": {trial{stop: system.ErrZeta, diagnosis: errOwn}, cpu, nil, errs{ErrFault, system.ErrZeta, errOwn}, nil},
		"passing fault":               {trial{brokenLoads: 1}, cpu, tenant, errs{ErrFault, contradiction, ErrFault}, contradiction},
		"CPU fails like the GPU":      {trial{brokenLoads: 2, gpu: &fakeGPU{}}, gpu, all, errs{ErrFault, contradiction, ErrUnprovable}, contradiction},
		"zeta in a trace domain":      {trial{stop: system.ErrZeta}, cpu, tenant, errs{ErrFault, system.ErrZeta, ErrUnprovable}, system.ErrZeta},
		"no proof of work":            {trial{unsolvable: true}, cpu, tenant, errs{ErrFault, challenger.ErrUnsolvable, ErrUnprovable}, challenger.ErrUnsolvable},
		"CPU's proof is rejected":     {trial{brokenLoads: 2, lax: true}, cpu, tenant, errs{Tenant: ErrUnprovable}, nil},
		"both proofs are rejected":    {trial{brokenLoads: 2, lax: true, gpu: &fakeGPU{}}, gpu, all, errs{ErrFault, nil, ErrUnprovable}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			for _, policy := range all {
				proof, modes, err := c.prove(t, k, policy)
				want, wantModes := c.want[policy], []Mode{c.first}
				if slices.Contains(c.retried, policy) {
					wantModes = append(wantModes, cpu)
				}
				if !errors.Is(err, want) || (proof == nil) == (err == nil) || !slices.Equal(modes, wantModes) {
					t.Fatalf("policy %d: %d bytes and %v after %+v, want %v after %+v", policy, len(proof), err, modes, want, wantModes)
				}
				for _, other := range []error{ErrFault, ErrUnprovable, shard.ErrWrong} {
					if other != want && errors.Is(err, other) {
						t.Errorf("policy %d: %v is also %v", policy, err, other)
					}
				}
				if c.cause != nil && (!strings.Contains(err.Error(), c.cause.Error()) || want == ErrFault && !errors.Is(err, c.cause)) {
					t.Errorf("policy %d: %v lacks its cause", policy, err)
				}
				if want == ErrFault && strings.Contains(err.Error(), "on a helper") != c.first.Split {
					t.Errorf("policy %d: %v in mode %+v", policy, err, c.first)
				}
				if plain, _, failed := (trial{}).prove(t, k, policy); failed != nil || err == nil && !c.lax && !bytes.Equal(proof, plain) {
					t.Errorf("policy %d: the next proof, without faults, differs (%v)", policy, failed)
				}
			}
		})
	}
}
