package local

import (
	"bytes"
	"slices"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/fri"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/proving"
	"rpp-node/prover/registered"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// tallCircuit returns a circuit whose column is the square of a preprocessed column, with the proof that local mode
// makes. Its definition lacks the preprocessed commitment, which the client has to compute.
func tallCircuit(t *testing.T) golden {
	const logRows = 14
	f := field.KoalaBear
	table := air.Table{
		Name: "squares", Width: 1, PrepWidth: 1, Packed: true, MaxDegree: air.NoDegreeHint,
		Nodes:       []air.Node{{Op: air.OpMain}, {Op: air.OpPrep}, {Op: air.OpMul, A: 1, B: 1}, {Op: air.OpSub, A: 0, B: 2}},
		Constraints: []air.NodeID{3},
	}
	trace := matrix.Matrix{Width: 1}
	for row := range uint64(1 << logRows) {
		x := f.FromUint(row)
		table.Prep, trace.Values = append(table.Prep, x), append(trace.Values, f.Mul(x, x))
	}
	params := fri.Params{LogBlowup: 1, MaxLogArity: 2, NumQueries: 20}
	s := must(system.NewCustom(&air.Circuit{Field: f, Tables: []air.Table{table}}, field.ChallengeExt(f, 4), merkle.Poseidon2, params,
		system.DefaultProtocol(merkle.Poseidon2, params)))(t)
	statement := &verifier.Statement{LogHeights: []int{logRows}, Publics: [][]field.Elem{nil}}
	var traces bytes.Buffer
	if err := definition.WriteTraces(&traces, []matrix.Matrix{trace}); err != nil {
		t.Fatal(err)
	}
	g := golden{definition: definition.Encode(s)}
	g.Name, g.Statement, g.Traces = "squares", definition.EncodeStatement(statement), traces.Bytes()
	g.Circuit = must(caller.NewCircuit(g.definition))(t)

	cpu := device.NewCPU(1)
	local := must(proving.NewCustom(s, cpu))(t)
	defer local.Release()
	read := must(definition.TraceFile{Data: bytes.NewReader(g.Traces), Size: int64(len(g.Traces))}.Read(s, statement.LogHeights, cpu.For))(t)
	g.proof = must(local.Prove(statement, read, stark.Options{Device: cpu}))(t)
	return g
}

// Each case has its own cluster, because the rates that the scheduler learns from a job decide whether it splits the next.
func TestRegisteredProofIsShared(t *testing.T) {
	t.Parallel()
	split := func(t *testing.T, g golden) (coordinator *rppv1.Span) {
		ctx, w := start(t, 1, 2, splitting)
		w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
		acme := w.validator(ctx, t, "acme")
		job, file, err := circuitProof(ctx, acme, g.CircuitRequest)
		if err != nil {
			t.Fatal(err)
		}
		g.check(t, file)
		leases := spansOf(ctx, t, acme, job.Id, "lease")
		if len(leases) < 2 || leases[0].Name != "conduct" {
			t.Fatalf("not shared: %v", leases)
		}
		return leases[0]
	}
	t.Run("a golden circuit, whose tables are too short for shards", func(t *testing.T) {
		all := goldens(t)
		i := slices.IndexFunc(all, func(g golden) bool { return registered.Splittable(g.system(t)) })
		if i < 0 {
			t.Fatal("no golden circuit can be split")
		}
		split(t, all[i])
	})
	t.Run("a tall circuit", func(t *testing.T) {
		if coordinator := split(t, tallCircuit(t)); coordinator.RowsExtended == 0 {
			t.Errorf("no shard was computed: %v", coordinator)
		}
	})
}
