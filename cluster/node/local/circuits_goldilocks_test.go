package local

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/shapetest"
)

// goldilocks returns a circuit with the proof that local mode makes.
func goldilocks(t *testing.T, design shapetest.Goldilocks) (g golden) {
	g.definition, g.Statement, g.Traces = design.Files(t)
	g.Name, g.Circuit, g.Seed = "goldilocks", must(caller.NewCircuit(g.definition))(t), shapetest.Seed(7)
	cpu, c := device.NewCPU(1), must(usercircuit.File(g.definition))(t)
	key := must(c.NewKey(engine.KeyOrdinary, cpu))(t)
	defer key.Release()
	file := custom.TraceFile{Data: bytes.NewReader(g.Traces), Size: int64(len(g.Traces))}
	traces := must(must(usercircuit.Statement(g.Statement, c))(t).ReadTraces(file, cpu))(t)
	g.proof = must(key.Prove(engine.ProvingPlan{}, traces, g.Seed, engine.Options{Device: cpu, Plan: shard.DefaultPlan()}))(t)
	return g
}

var smallGoldilocks = shapetest.Goldilocks{LogRows: 4, Width: 1, Degree: 2, Hash: merkle.Keccak, FRI: fri.Params{LogBlowup: 1, MaxLogArity: 1, NumQueries: 2}}

func TestGoldilocksJobs(t *testing.T) {
	t.Parallel()
	ctx, w := start(t, 1, 1)
	w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
	acme := w.validator(ctx, t, "acme")
	const folder = "../../../prover/usercircuit/testdata/"
	// The batch of degree 3 has fewer rounds of Poseidon2 than a cluster allows.
	for i, g := range slices.Concat(goldensLike(t, folder+"07-*"), goldensLike(t, folder+"08-batch-goldilocks[25]-*")) {
		g.Delivery = []caller.Delivery{caller.Automatic, caller.Attached}[i%2]
		job := awaitCircuit(ctx, t, acme, g.CircuitRequest)
		if job.State != rppv1.JobState_JOB_STATE_RELEASED || job.Spec.Field != "goldilocks" {
			t.Fatalf("%s: the job over %s is %s: %s %s", g.Name, job.Spec.Field, job.State, job.Code, job.Reason)
		}
		g.check(t, must(acme.FetchCircuitProof(ctx, g.Circuit, job.Id, job))(t))
	}
	for want, cell := range map[string][]byte{"does not vanish on row 15": {1, 0, 0, 0, 0, 0, 0, 0}, "not below the modulus, in row 15": bytes.Repeat([]byte{0xff}, 8)} {
		g := goldilocks(t, smallGoldilocks)
		copy(g.Traces[len(g.Traces)-len(cell):], cell)
		if job := awaitCircuit(ctx, t, acme, g.CircuitRequest); job.Code != string(fault.CodeInvalidWitness) || !strings.Contains(job.Reason, want) {
			t.Errorf("the job is %s: %s %s", job.State, job.Code, job.Reason)
		}
	}
}

func TestGoldilocksProofIsShared(t *testing.T) {
	t.Parallel()
	params := fri.Params{LogBlowup: 4, MaxLogArity: 2, NumQueries: 20}
	for name, design := range map[string]shapetest.Goldilocks{
		"stored": {LogRows: 13, Width: 3, Degree: 2, Hash: merkle.Poseidon2W8, FRI: params},
		"hiding": {LogRows: 12, Width: 3, Degree: 3, Hash: merkle.Keccak, FRI: params, Hiding: system.Hiding{RandomCodewords: 3, Salt: 2, FoldSalt: 2}},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, w := start(t, 1, 2, splitting)
			w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
			acme, g := w.validator(ctx, t, "acme"), goldilocks(t, design)
			job := awaitCircuit(ctx, t, acme, g.CircuitRequest)
			g.check(t, must(acme.FetchCircuitProof(ctx, g.Circuit, job.Id, job))(t))
			leases := spansOf(ctx, t, acme, job.Id, "lease")
			if !slices.ContainsFunc(leases, func(s *rppv1.Span) bool { return s.Name == "conduct" && s.RowsExtended > 0 }) {
				t.Errorf("not shared: %v", leases)
			}
		})
	}
}
