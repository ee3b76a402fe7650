package registered

import (
	"bytes"
	"cmp"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/usercircuit/shapetest"
)

// blobs are what a worker is given for a job.
type blobs struct{ body, values, witness []byte }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// goldenNames lists the golden cases of package definition, whose proofs Plonky3 has made.
func goldenNames(tb testing.TB) (names []string) {
	for _, path := range must(filepath.Glob("../../definition/testdata/*.circuit")) {
		names = append(names, strings.TrimSuffix(filepath.Base(path), ".circuit"))
	}
	if len(names) == 0 {
		tb.Fatal("there are no golden definitions")
	}
	return names
}

func golden(name string) (b blobs, proof []byte) {
	read := func(extension string) []byte {
		return must(os.ReadFile("../../definition/testdata/" + name + extension))
	}
	s := must(definition.Decode(read(".circuit")))
	return blobs{definition.EncodeBody(s), definition.EncodeValues(s), EncodeWitness(read(".statement"), read(".traces"))}, read(".proof")
}

// scene is a circuit with a valid witness, which a test may change before it calls blobs. Column 0
// of its table is a preprocessed column times a periodic one, and column 1 is column 0 reversed,
// which a bus checks.
type scene struct {
	field     *field.Field
	tables    []air.Table
	degree    int
	hash      merkle.Kind
	fri       fri.Params
	protocol  system.Protocol
	statement verifier.Statement
	traces    []matrix.Matrix
	seed      [32]byte
}

// hide makes the scene's circuit a hiding one. The table needs at least 2^6 rows.
func (sc *scene) hide() {
	sc.protocol.Hiding = system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	sc.tables[0].LogChunks, sc.fri.LogBlowup = 3, 2
	sc.seed = *shapetest.Seed(0)
}

func newScene(logRows int) *scene { return newSceneOver(field.KoalaBear, logRows) }

func newSceneOver(f *field.Field, logRows int) *scene {
	period := []field.Elem{f.FromUint(3), f.FromUint(5)}
	t := air.Table{
		Name: "products", Width: 2, PrepWidth: 1, Periodic: 1, Packed: true, LogChunks: 1, MaxDegree: air.NoDegreeHint,
		Nodes: []air.Node{
			{Op: air.OpMain}, {Op: air.OpMain, B: 1}, {Op: air.OpPrep}, {Op: air.OpPeriodic},
			{Op: air.OpMul, A: 2, B: 3}, {Op: air.OpSub, A: 0, B: 4}, {Op: air.OpConst, Value: f.One()}, {Op: air.OpNeg, A: 6},
		},
		Constraints: []air.NodeID{5},
		Lookups: []air.Lookup{{Kind: air.Global, Bus: "mirror", Tuples: []air.Tuple{
			{Count: 6, Fields: []air.NodeID{0}, Weight: 1}, {Count: 7, Fields: []air.NodeID{1}},
		}}},
	}
	rows := 1 << logRows
	trace := matrix.Matrix{Width: 2, Values: make([]field.Elem, 2*rows)}
	for r := range rows {
		t.Prep = append(t.Prep, f.FromUint(uint64(7001+r)))
		v := f.Mul(t.Prep[r], period[r%2])
		trace.Row(r)[0], trace.Row(rows - 1 - r)[1] = v, v
	}
	sc := &scene{
		field: f, tables: []air.Table{t}, degree: 4, hash: merkle.Poseidon2, traces: []matrix.Matrix{trace},
		fri:       fri.Params{LogBlowup: 1, MaxLogArity: 2, NumQueries: 20, QueryPoWBits: 4},
		statement: verifier.Statement{LogHeights: []int{logRows}, Publics: [][]field.Elem{nil}, Periodic: air.Periodic{{period}}},
	}
	sc.protocol = system.DefaultProtocol(sc.hash, sc.fri)
	sc.protocol.Format = system.Format08
	return sc
}

// system returns the scene's system, without a preprocessed commitment.
func (sc *scene) system() *system.System {
	c := &air.Circuit{Field: sc.field, Tables: sc.tables}
	return must(system.NewCustom(c, field.ChallengeExt(c.Field, sc.degree), sc.hash, sc.fri, sc.protocol))
}

func (sc *scene) blobs() blobs {
	s := sc.system()
	if s.Hides() && s.HasPreprocessed() {
		s.PrepSalts = system.Salts{make([]field.Elem, s.PrepSaltElements(0))}
	}
	must(engine.NewKey(s, device.NewCPU(1))).Release()
	var traces bytes.Buffer
	if err := definition.WriteTraces(&traces, sc.traces); err != nil {
		panic(err)
	}
	witness := append(EncodeWitness(definition.EncodeStatement(&sc.statement), traces.Bytes()), sc.seed[:seedBytes(s)]...)
	return blobs{definition.EncodeBody(s), definition.EncodeValues(s), witness}
}

func (b blobs) load() (*Key, error) {
	return Load(b.body, engine.KeyValues{Bytes: b.values}, 0, device.NewCPU(1), func(int64) error { return nil }, nil)
}

// task is a job that has been accepted and whose key is loaded.
type task struct {
	blobs
	sys  *system.System
	spec *spec.Spec
	job  Job
	key  *Key
}

func (b blobs) accept(tb testing.TB) *task {
	tb.Helper()
	t := &task{blobs: b}
	var err error
	if t.sys, err = Open(b.body); err != nil {
		tb.Fatal(err)
	}
	if t.spec, t.job, err = Prepare(t.sys, "acme", b.witness); err != nil {
		tb.Fatal(err)
	}
	if t.key, err = b.load(); err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(t.key.Release)
	return t
}

func options() engine.Options {
	return engine.Options{Device: device.NewCPU(1), Plan: shard.DefaultPlan(), KeepMemory: true}
}

func (t *task) whole() (*engine.Made, error) {
	return t.key.Make(t.spec, Witness{Bytes: t.witness}, options())
}

// split proves with one helper, and cuts even small tables. It also returns the helper's journal.
func (t *task) split(helper *engine.SplitState) (made *engine.Made, helped []split.Entry, err error) {
	here, there := net.Pipe()
	o := options()
	o.Plan = shard.Plan{LogCrown: 1, LogGather: 2}
	done := make(chan struct{})
	var helperErr error
	go func(o engine.Options) {
		defer close(done)
		defer there.Close()
		defer helper.Release()
		o.Group = &engine.Group{State: &engine.StateHolder{Held: helper}}
		helperErr = t.key.Help(there, t.spec, Witness{Bytes: t.witness}, o)
		helped = helper.Journal
	}(o)
	o.Device = device.NewCPU(1)
	o.Group = &engine.Group{State: new(engine.StateHolder), Helpers: []*split.Peer{{Stream: here}}}
	defer o.Group.State.Release()
	made, err = t.key.Make(t.spec, Witness{Bytes: t.witness}, o)
	here.Close()
	<-done
	return made, helped, cmp.Or(err, helperErr)
}

// wantTenantFault checks that an error fails only its own job, and says the given words.
func wantTenantFault(t *testing.T, err error, words string) {
	t.Helper()
	if _, ok := errors.AsType[*engine.InvalidWitness](err); !ok || errors.Is(err, engine.ErrFault) || !strings.Contains(err.Error(), words) {
		t.Errorf("%v, want an invalid witness with %q", err, words)
	}
}
