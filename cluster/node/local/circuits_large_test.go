package local

import (
	"bytes"
	"testing"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/node/backup"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/store/artifact"
)

// largeCircuit returns a job whose circuit has 68 MiB of preprocessed values.
func largeCircuit(t *testing.T) caller.CircuitRequest {
	t.Helper()
	r, _ := wideCircuit(t, 272)
	return r
}

// wideCircuit returns a job whose circuit has 256 KiB of values for each preprocessed column, and the definition file.
func wideCircuit(t *testing.T, prepWidth int) (caller.CircuitRequest, []byte) {
	t.Helper()
	const logRows = 16
	f, params := field.KoalaBear, fri.Params{LogBlowup: 1, MaxLogArity: 2, NumQueries: 2}
	table := air.Table{
		Name: "large", Width: 1, PrepWidth: prepWidth, Prep: make([]field.Elem, prepWidth<<logRows), Packed: true, MaxDegree: air.NoDegreeHint,
		Nodes: []air.Node{{Op: air.OpMain}, {Op: air.OpPrep}, {Op: air.OpSub, A: 0, B: 1}}, Constraints: []air.NodeID{2},
	}
	for row := range 1 << logRows {
		table.Prep[row*prepWidth+1] = f.FromUint(uint64(row))
	}
	s := must(system.NewCustom(&air.Circuit{Field: f, Tables: []air.Table{table}}, field.ChallengeExt(f, 4), merkle.Keccak, params,
		system.DefaultProtocol(merkle.Keccak, params)))(t)
	var traces bytes.Buffer
	if err := definition.WriteTraces(&traces, []matrix.Matrix{matrix.New(1<<logRows, 1)}); err != nil {
		t.Fatal(err)
	}
	file := definition.Encode(s)
	return caller.CircuitRequest{
		Circuit: must(caller.NewCircuit(file))(t), Traces: traces.Bytes(),
		Statement: definition.EncodeStatement(&verifier.Statement{LogHeights: []int{logRows}, Publics: [][]field.Elem{nil}}),
	}, file
}

func TestLargeCircuitFitsTheDefaultLimits(t *testing.T) {
	if api.DefinitionBytesMax > min(artifact.MaxWitnessBytes, backup.MaxProofBytes) {
		t.Fatal("the largest definition does not fit the store or a backup")
	}
	testenv.FullOnly(t, "moves 68 MiB between four nodes")
	ctx, w := start(t, 3, 1)
	w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
	if job := awaitCircuit(ctx, t, w.validator(ctx, t, "acme"), largeCircuit(t)); job.State != rppv1.JobState_JOB_STATE_RELEASED {
		t.Errorf("the job is %s: %s %s", job.State, job.Code, job.Reason)
	}
}
