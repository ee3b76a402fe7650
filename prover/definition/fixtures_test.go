package definition_test

import (
	"bytes"
	"encoding/json"
	"path"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/vectors"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
)

// files are the three files of one proof.
type files struct{ circuit, statement, traces []byte }

func encode(tb testing.TB, s *system.System, st *verifier.Statement, traces []matrix.Matrix) files {
	tb.Helper()
	var b bytes.Buffer
	if err := definition.WriteTraces(&b, traces); err != nil {
		tb.Fatal(err)
	}
	return files{definition.Encode(s), definition.EncodeStatement(st), b.Bytes()}
}

// open reads the definition and the statement.
func (f files) open(tb testing.TB) (*engine.Key, *verifier.Statement) {
	tb.Helper()
	s, err := definition.Decode(f.circuit)
	if err != nil {
		tb.Fatal(err)
	}
	st, err := definition.DecodeStatement(f.statement, s)
	if err != nil {
		tb.Fatal(err)
	}
	s.Accepted = weakness.Of(weakness.ShortSalt, weakness.RevealedBus)
	c, err := engine.NewKey(s, device.NewCPU(1))
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(c.Release)
	return c, st
}

func readTraces(file []byte, s *system.System, st *verifier.Statement) ([]matrix.Matrix, error) {
	return definition.TraceFile{Data: bytes.NewReader(file), Size: int64(len(file))}.Read(s, st.LogHeights, tree.Sequential)
}

func (f files) prove(tb testing.TB, o stark.Options) ([]byte, error) {
	tb.Helper()
	return f.proveWithSeed(tb, &[32]byte{1}, o)
}

func (f files) proveWithSeed(tb testing.TB, seed *[32]byte, o stark.Options) ([]byte, error) {
	tb.Helper()
	c, st := f.open(tb)
	traces, err := readTraces(f.traces, c.Sys, st)
	if err != nil {
		tb.Fatal(err)
	}
	o.Consume = true
	return engine.ProveUnchecked(c.Key, engine.NewWitnessOn(o.Device, c.Sys, st, traces, seed), o)
}

func (f files) verify(tb testing.TB, proof []byte) error {
	tb.Helper()
	c, st := f.open(tb)
	return verifier.VerifyBytes(c.Sys, st, proof, definition.MaxProofBytes)
}

func whole() stark.Options { return stark.Options{Device: device.NewCPU(2), Plan: shard.DefaultPlan()} }

// seeded returns the state of a system's challenger after it has observed a seed.
func seeded(tb testing.TB, s *system.System, seed []field.Elem) challenger.State {
	tb.Helper()
	t, err := s.Challenger().Start(s.Ext, &challenger.State{})
	if err != nil {
		tb.Fatal(err)
	}
	t.Observe("seed", seed...)
	return t.State()
}

// The JSON of the vectors is rpp-circuit-1 with more keys, which package interop refuses.
type (
	vectorCircuit struct {
		Field, Hash   string
		Tables        json.RawMessage // the tables, or the name of their file
		Degree        int
		Seed          []uint32
		LookupPoWBits int `json:"lookup_pow_bits"`
		OODPoWBits    int `json:"ood_pow_bits"`
		FRI           map[string]int
	}
	vectorTable struct {
		Name           string
		Width, Publics int
		Preprocessed   *struct {
			Width  int
			Values []uint32
		}
		MainNext    bool `json:"main_next"`
		PrepNext    bool `json:"preprocessed_next"`
		MaxDegree   *int `json:"max_degree"`
		Budget      int  `json:"lookup_budget"`
		Periodic    [][]uint32
		Nodes       [][]json.RawMessage
		Constraints []air.NodeID
		Lookups     []struct {
			Kind, Bus string
			air.Tuple
			Tuples, Branches []air.Tuple
		}
	}
	vectorInstance struct {
		LogHeights []int      `json:"log_heights"`
		Publics    [][]uint32 `json:"public_values"`
		Traces     [][]uint32
	}
)

func elems(f *field.Field, canonical []uint32) (out []field.Elem) {
	for _, v := range canonical {
		out = append(out, f.FromUint(uint64(v)))
	}
	return out
}

func (v *vectorTable) table(tb testing.TB, f *field.Field) air.Table {
	t := air.Table{
		Name: v.Name, Width: v.Width, Publics: v.Publics, MainNext: v.MainNext, PrepNext: v.PrepNext,
		MaxDegree: air.NoDegreeHint, Constraints: v.Constraints, Periodic: len(v.Periodic),
	}
	if v.MaxDegree != nil {
		t.MaxDegree = *v.MaxDegree
	}
	if p := v.Preprocessed; p != nil {
		t.PrepWidth, t.Prep = p.Width, elems(f, p.Values)
	}
	ops := map[string]air.Op{}
	for op, name := range strings.Fields("const main prep pub first last trans add sub mul neg periodic") {
		ops[`"`+name+`"`] = air.Op(op)
	}
	for _, parts := range v.Nodes {
		n := air.Node{Op: ops[string(parts[0])]}
		for i, to := range []*int32{&n.A, &n.B}[:len(parts)-1] {
			if err := json.Unmarshal(parts[1+i], to); err != nil {
				tb.Fatal(err)
			}
		}
		if n.Op == air.OpConst {
			n = air.Node{Value: f.FromUint(uint64(n.A))}
		}
		t.Nodes = append(t.Nodes, n)
	}
	for _, l := range v.Lookups {
		t.Lookups = append(t.Lookups, map[string]air.Lookup{
			"local":     {Kind: air.Local, Tuples: l.Tuples},
			"global":    {Kind: air.Global, Bus: l.Bus, Tuples: []air.Tuple{l.Tuple}},
			"exclusive": {Kind: air.Exclusive, Bus: l.Bus, Tuples: l.Branches},
		}[l.Kind])
	}
	return t
}

// inFolder names a file of a folder of vectors. Format 0.8 shares its tables and instances with batch2.
func inFolder(folder, name string) string {
	if shared := path.Base(path.Dir(name)); folder == "format08" && (shared == "tables" || shared == "instances") {
		return path.Join("batch2", shared, path.Base(name))
	}
	return path.Join(folder, name)
}

// loadVector turns the JSON files of a vector into the three binary files.
func loadVector(tb testing.TB, folder, circuit, instance string, format system.Format, kind system.Kind) files {
	tb.Helper()
	var (
		v      vectorCircuit
		tables []vectorTable
		in     vectorInstance
	)
	vectors.JSON(tb, inFolder(folder, circuit), &v)
	if name := ""; json.Unmarshal(v.Tables, &name) == nil {
		v.Tables = vectors.Bytes(tb, inFolder(folder, name))
	}
	if err := json.Unmarshal(v.Tables, &tables); err != nil {
		tb.Fatal(err)
	}
	vectors.JSON(tb, inFolder(folder, instance), &in)
	f := field.ByName(v.Field)
	c, st := &air.Circuit{Field: f}, &verifier.Statement{LogHeights: in.LogHeights}
	var rules []lookup.Rules
	var traces []matrix.Matrix
	for i, t := range tables {
		c.Tables = append(c.Tables, t.table(tb, f))
		r := lookup.Rules{HintRaises: format == system.Format08, Budget: t.Budget, LogHeight: in.LogHeights[i]}
		var columns [][]field.Elem
		for _, column := range t.Periodic {
			columns, r.Periods = append(columns, elems(f, column)), append(r.Periods, len(column))
		}
		rules, st.Periodic = append(rules, r), append(st.Periodic, columns)
		st.Publics = append(st.Publics, elems(f, in.Publics[i]))
		if in.Traces != nil {
			traces = append(traces, matrix.Matrix{Width: t.Width, Values: elems(f, in.Traces[i])})
		}
	}
	hash := merkle.Poseidon2
	for hash.String() != v.Hash && hash <= merkle.KeccakBytes {
		hash++
	}
	p := fri.Params{
		LogBlowup: v.FRI["log_blowup"], LogFinalPolyLen: v.FRI["log_final_poly_len"], MaxLogArity: v.FRI["max_log_arity"],
		NumQueries: v.FRI["num_queries"], CommitPoWBits: v.FRI["commit_pow_bits"], QueryPoWBits: v.FRI["query_pow_bits"], CapHeight: v.FRI["cap_height"],
	}
	protocol := system.DefaultProtocol(hash, p)
	protocol.Format, protocol.Kind = format, kind
	protocol.LookupPoWBits, protocol.OODPoWBits = v.LookupPoWBits+v.FRI["lookup_pow_bits"], v.OODPoWBits+v.FRI["ood_pow_bits"]
	protocol.BatchPoWBits = v.FRI["batch_pow_bits"]
	s, err := system.NewCustom(lookup.Pack(air.Must(c), rules), field.ExtOf(f, v.Degree), hash, p, protocol)
	if err != nil {
		tb.Fatal(err)
	}
	st.Start = seeded(tb, s, elems(f, v.Seed))
	return encode(tb, s, st, traces)
}

// vector is an entry of an index of vectors.
type vector struct {
	Name, Kind, Instance string
	Chunks               []int `json:"quotient_chunks"`
	Columns              []int `json:"lookup_columns"`

	folder string
	format system.Format
}

func index(tb testing.TB, folder string, format system.Format) (list []vector) {
	vectors.JSON(tb, folder+"/index.json", &list)
	for i := range list {
		list[i].folder, list[i].format = folder, format
	}
	return list
}

func format08(tb testing.TB) []vector {
	return append(index(tb, "format08", system.Format08), index(tb, "format08/extra", system.Format08)...)
}

func named(tb testing.TB, name string) vector {
	for _, v := range format08(tb) {
		if v.Name == name {
			return v
		}
	}
	tb.Fatalf("no vector is named %s", name)
	return vector{}
}

func (v vector) files(tb testing.TB) files {
	kind := system.Batch
	if v.Kind == "uni" {
		kind = system.Uni
	}
	return loadVector(tb, v.folder, v.Name+".circuit.json", v.Instance, v.format, kind)
}

func (v vector) proof(tb testing.TB) []byte { return vectors.Bytes(tb, v.folder+"/"+v.Name+".bin") }
