package device

import (
	"bytes"
	"fmt"
	"math"
	"runtime/debug"
	"slices"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/soundness"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// productionLeaf returns the spec and the proof file of a small job that a lift takes on chain 3.
func productionLeaf(t *testing.T) (*spec.Spec, []byte) {
	t.Helper()
	w := must(must(circuit.ByName("pruning")).SampleOf(circuit.SampleOptions{Variant: "block-16", Size: 4, Seed: 1}))
	in, cpu := must(family.Prepare("pruning", w.Binary())), device.NewCPU(2)
	k := &family.Keys{VK: must(derive.Verifying(in.Variant, must(soundness.ProfileByName("production")), merkle.Poseidon2, cpu))}
	k.PK = must(derive.Proving(k.VK, in.Variant.Circuit(), 3, cpu))
	defer k.Release()
	sp, witness, err := in.Spec(k.VK, 3)
	if err != nil {
		t.Fatal(err)
	}
	return sp, must(family.Make(k, sp, witness, engine.Options{Device: cpu, Plan: shard.DefaultPlan()})).File.Encode()
}

func loadOf(sp *spec.Spec) *Load {
	return &Load{KeyID: KeyIDOf(sp), Family: sp.Family, Variant: sp.Variant}
}

func TestNodeIsProvedWithinTheMemoryLimit(t *testing.T) {
	testenv.FullOnly(t, "proves a node of an aggregate")
	defer debug.SetMemoryLimit(math.MaxInt64)
	leaf, file := productionLeaf(t)
	set := aggregate.SetOf(3)
	plan := must(set.PlanJobs([]aggregate.JobInput{{Spec: leaf}}, "poseidon2"))
	lift, seal := plan.Jobs[0].Spec, plan.Jobs[1].Spec
	task := func(witness []byte) *Task { return &Task{ID: 1, Spec: lift.Encode(), Witness: witness} }
	cost := must(set.Cost(lift, 1))
	p := serveCancelling(t, Options{MemoryLimit: engine.Mebibytes(cost.PeakBytes) << 20})

	wantFailure(t, p.ask(t, task(AppendChild(nil, file))), Unavailable, fault.CodeKeyMissing, "no such key")
	p.hold(t, small(t).load(3))
	if held := p.hold(t, loadOf(lift)); !slices.Equal(held, []KeyID{KeyIDOf(lift)}) {
		t.Errorf("the device holds %x, but only the lift fits", held)
	}
	least := engine.Mebibytes(must(aggregate.JobDimensions(seal, 1)).Plans(engine.Mode{}).Smallest().Footprint.Peak)
	tooSmall := serve(t, Options{MemoryLimit: (least - 1) << 20})
	wantFailure(t, tooSmall.ask(t, loadOf(seal)), Declined, fault.CodeNoDevice, fmt.Sprintf("needs %d MiB, but the limit is", least))
	foreign := loadOf(lift)
	foreign.ChainID++
	wantFailure(t, p.ask(t, foreign), Unavailable, fault.CodeKeyMissing, "does not belong to set")
	wantFailure(t, p.ask(t, task(file)), Unavailable, fault.CodeCorrupt, "does not consist of")
	wantFailure(t, p.ask(t, task(AppendChild(nil, small(t).file))), InvalidWitness, fault.CodeInvalidWitness, "child 1")

	p.recordIdleMemory()
	for _, reading := range []int32{2, 4} {
		if !p.cancelAt(t, task(AppendChild(nil, file)), reading) {
			t.Errorf("the lift has not stopped at reading %d", reading)
		}
	}

	proved, ok := p.ask(t, task(AppendChild(nil, file))).(*Proved)
	if !ok {
		t.Fatal("the lift was not proved")
	}
	if _, err := set.VerifyJob(lift, proved.File); err != nil || proved.Usage.Cells != cost.Cells {
		t.Errorf("%d cells, want %d (%v)", proved.Usage.Cells, cost.Cells, err)
	}
}

func TestImportIsReturnedUnchanged(t *testing.T) {
	file, p := []byte("an aggregate"), serve(t, Options{})
	sp := spec.NewNode(3, spec.Import, make([]byte, 32))
	sp.Witness = spec.IDOf(file)
	if m, ok := p.ask(t, &Task{ID: 1, Spec: sp.Encode(), Witness: bytes.Clone(file)}).(*Proved); !ok || !bytes.Equal(m.File, file) {
		t.Errorf("%+v, want the file", m)
	}
	wantFailure(t, p.ask(t, &Task{ID: 2, Spec: sp.Encode(), Witness: file[1:]}), Unavailable, fault.CodeCorrupt, "does not match the digest")
}
