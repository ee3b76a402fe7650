package local

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/usercircuit/custom"
)

// golden is a user's circuit with one job, and the expected proof of that job.
type golden struct {
	caller.CircuitRequest
	definition, proof []byte
}

// goldens reads the golden files of package definition, whose proofs Plonky3 has made.
func goldens(t *testing.T) []golden { return goldensLike(t, "../../../prover/definition/testdata/*") }

func goldensLike(t *testing.T, pattern string) (all []golden) {
	t.Helper()
	paths, err := filepath.Glob(pattern + ".circuit")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no golden definitions (%v)", err)
	}
	for _, path := range paths {
		base := strings.TrimSuffix(path, ".circuit")
		read := func(extension string) []byte { return must(os.ReadFile(base + extension))(t) }
		g := golden{definition: read(".circuit"), proof: read(".proof")}
		g.Name, g.Statement, g.Traces = filepath.Base(base), read(".statement"), read(".traces")
		g.Circuit = must(caller.NewCircuit(g.definition))(t)
		if g.Circuit.Circuit().Scheme().Hides() {
			g.Seed = (*custom.Seed)(must(hex.DecodeString(string(read(".seed"))))(t))
		}
		all = append(all, g)
	}
	return all
}

// squares returns a circuit whose first column is the square of a preprocessed column, with the proof that local mode
// makes. Its definition lacks the preprocessed commitment, which the client has to compute.
func squares(t *testing.T, logRows, width, queries int) golden {
	return squaresWith(t, logRows, width, fri.Params{LogBlowup: 1, MaxLogArity: 2, NumQueries: queries})
}

func squaresWith(t *testing.T, logRows, width int, params fri.Params) golden {
	return squaresUnder(t, merkle.Poseidon2, logRows, width, params)
}

func squaresUnder(t *testing.T, hash merkle.Kind, logRows, width int, params fri.Params) golden {
	f := field.KoalaBear
	table := air.Table{
		Name: "squares", Width: width, PrepWidth: 1, Packed: true, MaxDegree: air.NoDegreeHint,
		Nodes:       []air.Node{{Op: air.OpMain}, {Op: air.OpPrep}, {Op: air.OpMul, A: 1, B: 1}, {Op: air.OpSub, A: 0, B: 2}},
		Constraints: []air.NodeID{3},
	}
	trace := matrix.Matrix{Width: width, Values: make([]field.Elem, width<<logRows)}
	for row := range 1 << logRows {
		x := f.FromUint(uint64(row))
		table.Prep, trace.Row(row)[0] = append(table.Prep, x), f.Mul(x, x)
	}
	s := must(system.NewCustom(&air.Circuit{Field: f, Tables: []air.Table{table}}, field.ChallengeExt(f, 4), hash, params,
		system.DefaultProtocol(hash, params)))(t)
	statement := &verifier.Statement{LogHeights: []int{logRows}, Publics: [][]field.Elem{nil}}
	var traces bytes.Buffer
	if err := definition.WriteTraces(&traces, []matrix.Matrix{trace}); err != nil {
		t.Fatal(err)
	}
	g := golden{definition: definition.Encode(s)}
	g.Name, g.Statement, g.Traces = "squares", definition.EncodeStatement(statement), traces.Bytes()
	g.Circuit = must(caller.NewCircuit(g.definition))(t)

	cpu := device.NewCPU(1)
	local := must(engine.NewKey(s, cpu))(t)
	defer local.Release()
	read := must(definition.TraceFile{Data: bytes.NewReader(g.Traces), Size: int64(len(g.Traces))}.Read(s, statement.LogHeights, cpu.For))(t)
	g.proof = must(engine.ProveUnchecked(local.Key, engine.NewWitness(local.Sys, statement, read, nil), stark.Options{Device: cpu, Consume: true}))(t)
	return g
}

// must returns a function that fails the test if there was an error, and otherwise returns the value.
func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func (g golden) system(t *testing.T) *system.System {
	t.Helper()
	return must(definition.Decode(g.definition))(t)
}

func (g golden) fingerprint() []byte {
	f := g.Circuit.Fingerprint()
	return f[:]
}

// job returns another valid job of the same circuit for each number. Its transcript starts with the number.
func (g golden) job(t *testing.T, number int) caller.CircuitRequest {
	t.Helper()
	st := must(definition.DecodeStatement(g.Statement, g.system(t)))(t)
	st.Start = startOf(number)
	r := g.CircuitRequest
	r.Statement = definition.EncodeStatement(st)
	return r
}

// check fails the test unless a proof file contains the expected statement and proof.
func (g golden) check(t *testing.T, file []byte) {
	t.Helper()
	if f := must(container.Decode(file))(t); !bytes.Equal(f.Proof, g.proof) || !bytes.Equal(f.Statement, g.Statement) {
		t.Errorf("%s: the proof differs from the expected proof", g.Name)
	}
}

// configureCircuits replaces the cluster's settings. The golden circuits have test parameters, so they need floors of 0.
func (w *world) configureCircuits(ctx context.Context, t *testing.T, settings *rppv1.CircuitSettings) {
	t.Helper()
	must(w.op.Circuits.Configure(ctx, &rppv1.ConfigureCircuitsRequest{Settings: settings}))(t)
}

// circuitProof submits a job of a user's circuit and returns its verified proof file.
func circuitProof(ctx context.Context, c *caller.Caller, r caller.CircuitRequest) (*rppv1.Job, []byte, error) {
	resp, err := c.SubmitCircuit(ctx, r)
	if err != nil {
		return nil, nil, err
	}
	return finishCircuit(ctx, c, r.Circuit, resp.Job.Id)
}

// finishCircuit waits for a job's release, and fetches, verifies and confirms its proof.
func finishCircuit(ctx context.Context, c *caller.Caller, circuit *caller.Circuit, id []byte) (*rppv1.Job, []byte, error) {
	job, err := watch(ctx, c, id)
	if err != nil {
		return nil, nil, err
	}
	if job.State != rppv1.JobState_JOB_STATE_RELEASED {
		return job, nil, fmt.Errorf("job %x is %s: %s %s", id[:6], job.State, job.Code, job.Reason)
	}
	file, err := c.FetchCircuitProof(ctx, circuit, id, job)
	if err == nil {
		c.ConfirmFetched(ctx, id)
	}
	return job, file, err
}

func circuitsOf(ctx context.Context, t *testing.T, c *caller.Caller) []*rppv1.Circuit {
	t.Helper()
	return must(c.Circuits.List(ctx, &rppv1.ListCircuitsRequest{}))(t).Circuits
}

// errorOf drops the result of a call.
func errorOf[T any](_ T, err error) error { return err }

// zeros describes a circuit that a trace of zeros satisfies. Its one constraint is a long sum of the first column.
// A number that is left at zero takes a small value.
type zeros struct {
	name                                        string // of the table
	logRows, width, nodes, constraints, queries int
	grinding                                    int  // bits, at every place
	scattered                                   bool // each term is a random earlier sum, so that few operands are in the processor's caches
}

func (z zeros) system(t *testing.T) *system.System {
	t.Helper()
	table := air.Table{Name: z.name, Width: max(z.width, 1), Packed: true, MaxDegree: air.NoDegreeHint, Nodes: []air.Node{{Op: air.OpMain}}}
	random := rand.New(rand.NewPCG(1, 1))
	for n := int32(1); int(n) < z.nodes; n++ {
		sum := air.Node{Op: air.OpAdd, A: n - 1}
		if z.scattered {
			sum.B = random.Int32N(n)
		}
		table.Nodes = append(table.Nodes, sum)
	}
	table.Constraints = slices.Repeat([]air.NodeID{air.NodeID(len(table.Nodes) - 1)}, max(z.constraints, 1))
	params := fri.Params{LogBlowup: 1, MaxLogArity: 1, NumQueries: max(z.queries, 1), CommitPoWBits: z.grinding, QueryPoWBits: z.grinding}
	protocol := system.DefaultProtocol(merkle.Poseidon2, params)
	protocol.Format, protocol.OODPoWBits, protocol.BatchPoWBits = system.Format08, z.grinding, z.grinding
	f := field.KoalaBear
	return must(system.NewCustom(&air.Circuit{Field: f, Tables: []air.Table{table}}, field.ChallengeExt(f, 4), merkle.Poseidon2, params, protocol))(t)
}

// statement returns another statement for each number.
func (z zeros) statement(number int) []byte {
	return definition.EncodeStatement(&verifier.Statement{LogHeights: []int{max(z.logRows, 2)}, Publics: [][]field.Elem{nil}, Start: startOf(number)})
}

func (z zeros) request(t *testing.T) caller.CircuitRequest {
	t.Helper()
	width := max(z.width, 1)
	var traces bytes.Buffer
	if err := definition.WriteTraces(&traces, []matrix.Matrix{{Width: width, Values: make([]field.Elem, width<<max(z.logRows, 2))}}); err != nil {
		t.Fatal(err)
	}
	return caller.CircuitRequest{Circuit: must(caller.NewCircuit(definition.Encode(z.system(t))))(t), Statement: z.statement(0), Traces: traces.Bytes()}
}

// startOf returns a transcript that starts with a number.
func startOf(number int) challenger.State {
	return challenger.State{Input: binary.LittleEndian.AppendUint32(nil, uint32(number))}
}

// backup returns the replicated state as the request that restores it.
func (w *world) backup(ctx context.Context, t *testing.T) *rppv1.RestoreRequest {
	t.Helper()
	backup := &rppv1.RestoreRequest{}
	stream := must(w.op.Cluster.Backup(ctx, &rppv1.BackupRequest{}))(t)
	for m, err := range api.Messages(stream) {
		if err != nil {
			t.Fatal(err)
		}
		backup.Data, backup.Digest = append(backup.Data, m.Data...), m.Digest
	}
	if err := stream.Close(); err != nil {
		t.Fatal(err)
	}
	backup.Size = uint64(len(backup.Data))
	return backup
}

// restore replaces the replicated state with a backup.
func (w *world) restore(ctx context.Context, t *testing.T, backup *rppv1.RestoreRequest) {
	t.Helper()
	poll.Until(ctx, t, "the restore", waitLimit, func() error { // an election may come in between
		restore, err := w.op.Cluster.Restore(ctx)
		if err != nil {
			return err
		}
		if err := restore.Send(backup); err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		return errorOf(restore.CloseAndReceive())
	})
}

// recheck has the voters verify the proofs of an incident again, and returns the incident with the result.
func (w *world) recheck(ctx context.Context, t *testing.T, id string) (checked *rppv1.Incident) {
	t.Helper()
	stream := must(w.op.Incidents.Recheck(ctx, &rppv1.RecheckRequest{Id: id}))(t)
	for m, err := range api.Messages(stream) {
		if err != nil {
			t.Fatal(err)
		}
		checked = m.Incident
	}
	if err := stream.Close(); err != nil {
		t.Fatal(err)
	}
	return checked
}
