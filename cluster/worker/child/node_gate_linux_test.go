package child

import (
	"bytes"
	"fmt"
	"testing"

	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	proverdevice "rpp-node/prover/engine/device"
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

// leafOf proves a sample of a family's default variant on chain 0, and returns its spec and its proof file.
func leafOf(f *circuit.Family) (*spec.Spec, []byte) {
	w := must(f.SampleOf(circuit.SampleOptions{Variant: f.Default, Size: must(f.SampleSize(f.Default)), Seed: 1, Chain: new(uint64)}))
	in, cpu := must(family.Prepare(f.Name, w.Binary())), proverdevice.NewCPU(2)
	k := &family.Keys{VK: must(derive.Verifying(in.Variant, must(soundness.ProfileByName("production")), merkle.Poseidon2, cpu))}
	k.PK = must(derive.Proving(k.VK, in.Variant.Circuit(), 0, cpu))
	defer k.Release()
	sp, witness, err := in.Spec(k.VK, 0)
	return sp, must(family.Make(k, must(sp, err), witness, engine.Options{Device: cpu, Plan: shard.DefaultPlan()})).File.Encode()
}

// TestNodeMemoryGate proves an aggregate of all families. Each node runs in a process whose memory limit is that
// of its fastest plan, and again with that of its leanest plan. The lifts and joins of a plan share one process,
// which must therefore evict each key for the next.
func TestNodeMemoryGate(t *testing.T) {
	testenv.Gate(t, "gate-memory")
	families, seal := circuit.Families(), merkle.Poseidon2.String()
	if !testenv.FullSize(t) {
		families, seal = families[:1], ""
	}
	var inputs []aggregate.JobInput
	var files [][]byte
	for i := range families {
		sp, file := leafOf(&families[i])
		inputs, files = append(inputs, aggregate.JobInput{Spec: sp}), append(files, file)
	}
	set, devices := aggregate.SetOf(0), map[int64]*rig{}
	prove := func(sp *spec.Spec, witness []byte, plan engine.ProvingPlan) []byte {
		limit := engine.Mebibytes(plan.Footprint.Peak) << 20
		if devices[limit] == nil {
			devices[limit] = open(t, func(o *Options) { o.MemoryBytes, o.Env = limit, append(o.Env, fmt.Sprint(limitVariable, "=", limit)) })
		}
		result, err := devices[limit].Run(t.Context(), &worker.Task{Spec: sp, Witness: bytes.Clone(witness)}, nil)
		if err == nil {
			_, err = set.VerifyJob(sp, result.ProofFile)
		}
		if err != nil {
			t.Fatalf("%s: %v", sp.Variant, err)
		}
		fmt.Printf("node-memory %s frugal=%t peak_mib=%d predicted_mib=%d cpu_seconds=%.2f\n",
			sp.Variant, plan.Frugal, result.Usage.PeakBytes>>20, limit>>20, result.Usage.CPU.Seconds())
		if result.Usage.PeakBytes > uint64(limit) {
			t.Errorf("%s needs more memory than predicted", sp.Variant)
		}
		return result.ProofFile
	}
	for _, j := range must(set.PlanJobs(inputs, seal)).Jobs {
		var witness []byte
		for _, place := range j.Children {
			witness = device.AppendChild(witness, files[place])
		}
		plans := must(aggregate.JobDimensions(j.Spec, 1)).Plans(engine.Mode{})
		file := prove(j.Spec, witness, plans[0])
		if !bytes.Equal(prove(j.Spec, witness, plans.Smallest()), file) {
			t.Errorf("%s has other bytes with the least memory", j.Spec.Variant)
		}
		files = append(files, file)
	}
}
