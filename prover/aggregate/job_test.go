package aggregate

import (
	"bytes"
	"errors"
	"math"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
)

var jobOptions = engine.Options{Device: cpu, Plan: shard.DefaultPlan(), KeepMemory: true}

func leafJobs(files ...*container.File) (inputs []JobInput) {
	for _, f := range files {
		inputs = append(inputs, JobInput{Spec: &spec.Spec{
			Family: f.Family, Variant: f.Variant, Profile: f.Profile, Hash: f.Hash, Field: f.Field,
			ChainID: f.ChainID, Fingerprint: f.Fingerprint, Publics: f.Publics, Witness: [32]byte{1},
		}})
	}
	return inputs
}

// key returns the key of a program that the world has loaded.
func (w *world) key(name string) *Key {
	l := w.set.named(name)
	return &Key{prover: w.prover, listing: l, loaded: must(w.prover.load(l, cpu))}
}

// runJobs proves and verifies the jobs of a plan, each from its encoded spec, and returns the root's file.
func (w *world) runJobs(plan *JobPlan, files ...[]byte) []byte {
	for _, j := range plan.Jobs {
		var children [][]byte
		for _, place := range j.Children {
			children = append(children, files[place])
		}
		sp := must(spec.Decode(j.Spec.Encode()))
		file := must(w.key(sp.Variant).Make(sp, children, jobOptions))
		must(w.set.VerifyJob(sp, file))
		files = append(files, file)
	}
	return files[len(files)-1]
}

func TestJobsMakeTheSameBytes(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	plan := must(w.set.PlanJobs(leafJobs(w.segments...), "keccak"))
	got := w.runJobs(plan, w.segments[0].Encode(), w.segments[1].Encode(), w.segments[2].Encode())
	inputs := []Input{{Aggregate: w.lifts[0]}, {Aggregate: w.lifts[1]}, {Aggregate: w.lifts[2]}}
	local := must(w.set.Plan(inputs))
	if local.Seal(merkle.Keccak); !bytes.Equal(got, must(run(w.prover, local, inputs))) {
		t.Error("the jobs give another file than a local run")
	}
	root := plan.Jobs[len(plan.Jobs)-1]
	if plan.Root != root.Spec.ID() || root.Kind != Seal || must(RecordOf(root.Spec)) != plan.Record || root.Spec.Fingerprint != w.set.ID() {
		t.Errorf("the root is %+v", root)
	}
	if _, err := w.set.CheckItems(must(w.set.Verify(got)), must(EncodeJobItems(leafJobs(w.segments...)))); err != nil {
		t.Error(err)
	}
	values := plan.Record.Values()
	if !slices.Contains(values, circuit.Value{Name: "state.count", Value: "3"}) || !slices.Contains(w.lifts[0].Values(), circuit.Value{Name: "state.ends_within_block", Value: "true"}) {
		t.Errorf("the record's values are %v", values)
	}
}

func TestSetOf(t *testing.T) {
	s := SetOf(testChain)
	if s != SetOf(testChain) || s.ID() != NewSet(testChain).ID() || s.ID() == SetOf(testChain+1).ID() || s.Bits() < 105 || s.Bits() > s.bits {
		t.Errorf("the set is %s with %.2f bits", s.Root(), s.Bits())
	}
}

func TestPlanJobs(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	block := must(w.set.PlanJobs(leafJobs(w.segments...), ""))
	root := JobInput{Spec: block.Jobs[len(block.Jobs)-1].Spec}
	if alone := must(w.set.PlanJobs([]JobInput{root}, "")); len(alone.Jobs) != 0 || alone.Root != block.Root {
		t.Errorf("the plan of a root alone is %+v", alone)
	}
	// A node as an input stands for its subtree.
	mixed := append([]JobInput{{Spec: block.Jobs[2].Spec}}, leafJobs(w.segments[2])...)
	if got := must(w.set.PlanJobs(mixed, "")); len(got.Jobs) != 2 || got.Root != block.Root {
		t.Errorf("a join and a leaf give %d jobs with the root %s, want the root %s", len(got.Jobs), got.Root, block.Root)
	}
	other := leafJobs(w.segments...)
	other[1].Spec.Witness[0]++
	if got := must(w.set.PlanJobs(other, "")); got.Root == block.Root || got.Jobs[0].ID != block.Jobs[0].ID {
		t.Error("another job as the second leaf must change the root, but not the first lift")
	}

	sealed := must(w.set.PlanJobs([]JobInput{root}, "poseidon2")).Jobs[0].Spec
	foreign, damaged := *root.Spec, *root.Spec
	foreign.ChainID, damaged.Record = testChain+1, root.Spec.Record[:40]
	for name, c := range map[string]struct {
		second JobInput
		want   error
	}{
		"a wrong link":     {root, bundle.ErrLink},
		"a seal":           {JobInput{Spec: sealed}, ErrInput},
		"a loose node":     {JobInput{Spec: root.Spec, Loose: true}, ErrInput},
		"a user's circuit": {JobInput{Spec: &spec.Spec{Family: spec.Registered}}, ErrInput},
		"another chain":    {JobInput{Spec: &foreign}, ErrSet},
		"a short record":   {JobInput{Spec: &damaged}, spec.ErrSpec},
	} {
		wantChild(t, name, second(w.set.PlanJobs([]JobInput{root, c.second}, "")), 2, c.want)
	}
	for _, hash := range []string{"sha256", merkle.KeccakBytes.String()} {
		if _, err := w.set.PlanJobs([]JobInput{root}, hash); !errors.Is(err, ErrInput) {
			t.Errorf("a seal with %s: %v", hash, err)
		}
	}
}

func TestVerifyJobRejectsOtherFiles(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	sp := must(w.set.PlanJobs(leafJobs(w.segments...), "")).Jobs[0].Spec
	changed := func(change func(*File)) []byte {
		f := *w.lifts[0]
		change(&f)
		return f.Encode()
	}
	for code, file := range map[engine.Code][]byte{
		engine.CodeFile:    w.segments[0].Encode(),
		family.CodeChain:   changed(func(f *File) { f.ChainID++ }),
		family.CodeVariant: changed(func(f *File) { f.Program = Join.String() }),
		engine.CodePublics: w.lifts[1].Encode(),
		"V":                changed(func(f *File) { f.Proof = w.lifts[1].Proof }),
	} {
		_, err := w.set.VerifyJob(sp, file)
		if r, ok := errors.AsType[*engine.Rejection](err); !ok || !strings.HasPrefix(string(r.Code), string(code)) {
			t.Errorf("%v, want %s", err, code)
		}
	}
	// A voter that lacks the set has no verdict.
	_, err := w.set.earlier[0].VerifyJob(sp, w.lifts[0].Encode())
	if _, rejected := errors.AsType[*engine.Rejection](err); rejected || !errors.Is(err, ErrSet) {
		t.Errorf("an unknown set: %v", err)
	}
}

func TestKeyRefusesWhatTheSpecDoesNotState(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	join, k := must(w.set.PlanJobs(leafJobs(w.segments...), "")).Jobs[2].Spec, w.key(Join.String())
	corrupted := *w.lifts[1]
	corrupted.Proof = damaged(corrupted.Proof)
	for name, children := range map[string][][]byte{
		"other children": {w.lifts[1].Encode(), w.lifts[2].Encode()},
		"a false child":  {w.lifts[0].Encode(), corrupted.Encode()},
		"one child":      {w.lifts[0].Encode()},
	} {
		if _, invalid := errors.AsType[*engine.InvalidWitness](second(k.Make(join, children, jobOptions))); !invalid {
			t.Errorf("%s are not an invalid witness", name)
		}
	}
	children := [][]byte{w.lifts[0].Encode(), w.lifts[1].Encode()}
	if _, err := w.key(Adopt.String()).Make(join, children, jobOptions); !errors.Is(err, engine.ErrKey) {
		t.Errorf("the key of another program: %v", err)
	}
	tight := jobOptions
	tight.MemoryLimit = 1 << 20
	e, ok := errors.AsType[*engine.MemoryError](second(k.Make(join, children, tight)))
	plans := w.set.ProgramDimensions(join.Variant, cpu.Workers()).Plans(engine.Mode{})
	least := plans.Smallest()
	if !ok || e.Need != least.Footprint.Peak {
		t.Fatalf("%v, want the need of the plan %+v", e, least)
	}
	if cost := must(w.set.Cost(join, cpu.Workers())); cost.PeakBytes != plans[0].Footprint.Peak || cost.Cells != k.Cells() {
		t.Errorf("the cost is %+v, with %d cells and the first plan %+v", cost, k.Cells(), plans[0])
	}
	defer debug.SetMemoryLimit(math.MaxInt64)
	tight.MemoryLimit = engine.Mebibytes(e.Need) << 20
	if !bytes.Equal(must(k.Make(join, children, tight)), must(k.Make(join, children, jobOptions))) {
		t.Error("the least memory gives another node")
	}
}

func TestImportOfAnEarlierSetIsAdopted(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	earlier := NewProver(w.set.earlier[0])
	defer earlier.Release()
	block := leaves(w.set, "state", "segment-4", 1)[0]
	old := must(earlier.Prove(Witness{Kind: Lift}, [][]byte{block.Encode()}, onCPU)).Encode()
	imported := must(spec.Decode(must(w.set.ImportSpec(old)).Encode()))
	if v, err := w.set.VerifyJob(imported, old); err != nil || !v.Earlier || v.Bits != must(w.set.Cost(imported, 1)).Bits {
		t.Errorf("the import: %v", err)
	}
	plan := must(w.set.PlanJobs([]JobInput{{Spec: imported}}, ""))
	if len(plan.Jobs) != 1 || plan.Jobs[0].Kind != Adopt || plan.Jobs[0].Spec.Children[0] != imported.ID() {
		t.Fatalf("the jobs are %+v", plan.Jobs)
	}
	adopted := w.runJobs(plan, old)
	if f := must(Decode(adopted)); f.Record != must(w.set.Plan(inputsOf(block))).Record {
		t.Errorf("the adopt states %+v", f.Record)
	}
	imported.Witness[0]++
	if _, rejected := errors.AsType[*engine.Rejection](second(w.set.VerifyJob(imported, old))); !rejected {
		t.Error("an import accepts a file with another digest")
	}
	if _, err := w.set.ImportSpec(w.lifts[0].Encode()); !errors.Is(err, bundle.ErrLink) {
		t.Errorf("the import of a part of a block: %v", err)
	}
}

// faultyGPU answers every step with an empty result, or with its error.
type faultyGPU struct{ err error }

func (g faultyGPU) Take(*shard.Job, []matrix.Matrix) shard.Accelerated { return g }
func (g faultyGPU) Terminal(*shard.Challenges, int) (field.E, error)   { return field.E{}, g.err }
func (g faultyGPU) Do(*shard.Step, int) (shard.Result, error)          { return shard.Result{}, g.err }
func (g faultyGPU) Quotient(*shard.Challenges, int) ([]field.E, error) { return nil, g.err }
func (faultyGPU) Start(*shard.Step, []int, device.Device)              {}
func (faultyGPU) FillsPermutations(*field.Field) bool                  { return false }
func (faultyGPU) Release()                                             {}

func TestFaultyGPUCorruptsNoNode(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	lift, leaf := must(w.set.PlanJobs(leafJobs(w.segments...), "")).Jobs[0].Spec, [][]byte{w.segments[0].Encode()}
	o := jobOptions
	o.Accelerator = faultyGPU{errors.New("the driver has failed")}
	if file, err := w.key(segmentLift).Make(lift, leaf, o); err != nil || !bytes.Equal(file, w.lifts[0].Encode()) {
		t.Errorf("the CPU does not take over: %v", err)
	}
	o.Accelerator = faultyGPU{}
	if _, err := w.key(segmentLift).Make(lift, leaf, o); !errors.Is(err, shard.ErrWrong) {
		t.Errorf("wrong results: %v", err)
	}
}
