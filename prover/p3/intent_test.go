package p3_test

import (
	"bytes"
	"errors"
	"flag"
	"log/slog"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/p3"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/proof"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/lint"
)

var update = flag.Bool("update", false, "write the golden file anew")

// quiet tolerates every warning, so that Findings returns them.
var quiet = p3.Config{Tolerate: allCodes(), Logger: slog.New(slog.DiscardHandler)}

func allCodes() (codes []string) {
	for _, code := range lint.Codes() {
		codes = append(codes, string(code))
	}
	return codes
}

func TestAllowCoversOnlyItsBody(t *testing.T) {
	b := air.NewBuilder(koala, "t", 3, 0)
	x := b.Main(0)
	b.AssertBool(x)
	b.Allow("always-true", func() {
		b.AssertEqual(x, x)
		b.Allow("reduced-constant", func() { b.AssertEqual(x.AddConst(1<<40), x.AddConst(1<<40)) })
		b.Allow("unread-column", func() { b.Main(1) })
	})
	b.AssertEqual(x, x)
	got := map[lint.Code][]int{}
	for _, f := range must(must(p3.Compile(quiet, b)).Findings()) {
		got[f.Code] = f.Indexes
	}
	if want := (map[lint.Code][]int{lint.AlwaysTrue: {3}, lint.UnreadColumn: {2}}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	b.Allow("always-true", nil)
	b.Allow("unread-column", nil)
	if findings := must(must(p3.Compile(quiet, b)).Findings()); len(findings) > 0 {
		t.Errorf("for the whole table: %v", findings)
	}
	b.Allow("always_true", nil)
	if _, err := p3.Compile(quiet, b); !errors.Is(err, air.ErrCircuit) || !strings.Contains(err.Error(), "(intent_test.go:") {
		t.Errorf("a wrong code: %v", err)
	}
}

func TestLookupAssertsEachBitOnce(t *testing.T) {
	short, long := air.NewBuilder(koala, "t", 2, 0), air.NewBuilder(koala, "t", 2, 0)
	long.AssertBool(long.Main(0))
	for range 2 {
		short.Lookup("bus", short.Main(0), short.Const(1))
		long.Send("bus", long.Main(0), 1, long.Const(1))
	}
	short.Lookup("bus", short.Const(1), short.Main(1))
	long.Send("bus", long.Const(1), 1, long.Main(1))
	if !reflect.DeepEqual(short.Table(), long.Table()) {
		t.Errorf("got %v, want %v", short.Table(), long.Table())
	}
}

func TestPreprocessedColumnsMayBeSetLateOrWidened(t *testing.T) {
	b := air.NewBuilder(koala, "t", 1, 0)
	b.SetPreprocessed(1, nil)
	b.SetPreprocessed(1, []field.Elem{1, 2})
	b.SetPreprocessed(2, []field.Elem{1, 7, 2, 8})
	b.AssertEqual(b.Main(0), b.Prep(0).Add(b.Prep(1)))
	if findings := must(must(p3.Compile(quiet, b)).Findings()); len(findings) > 0 {
		t.Error(findings)
	}
}

func TestGadgetsGiveTheirCallerNoFinding(t *testing.T) {
	b := air.NewBuilder(gadget.Field, "t", xmss.Width+1, 0)
	b.AssertBool(b.Main(xmss.Width))
	xmss.Verify(b, 0, b.Main(xmss.Width))
	b.Allow("one-sided-bus", nil)
	paths := air.Extend(gadget.Field, new(path.Table()), 0, 0)
	paths.Inherit()
	if findings := must(must(p3.Compile(quiet, b, paths)).Findings()); len(findings) > 0 {
		t.Error(findings)
	}
}

func TestBlindedDefinitionHasNoFinding(t *testing.T) {
	for _, blind := range []bool{true, false} {
		c := must(p3.Compile(p3.Config{Hiding: true, BlindBuses: blind, AcceptWeaknesses: []string{"revealed-bus"}, Tolerate: quiet.Tolerate, Logger: quiet.Logger}, permutationTables(koala)...))
		exported := must(usercircuit.File(must(c.Export(p3.Statement{LogHeights: []int{8, 8}})).Definition))
		if findings := exported.Findings(custom.Knowledge{}).Findings; blind && len(findings) > 0 || !blind && !hasCode(findings, lint.RevealedBus) {
			t.Errorf("with BlindBuses %v: %v", blind, findings)
		}
	}
}

// A prover has the verifier's definition, but chooses its own periodic values.
func TestExportedFilesKeepPeriodicColumnsFixed(t *testing.T) {
	compile := func(period ...uint64) *p3.Circuit {
		b := air.NewBuilder(koala, "t", 1, 0)
		b.AssertEqual(b.Main(0), b.FixedPeriodic(period...).Add(b.NewPeriodic()).Add(b.FixedPeriodic(0)))
		return must(p3.Compile(quiet, b))
	}
	honest, forged := compile(5, 6), compile(5, 7)
	st := p3.Statement{LogHeights: []int{3}, Periodic: air.Periodic{{{0}}}}
	files, forgedFiles := must(honest.Export(st)), must(forged.Export(st))
	traceOf := func(last uint64) matrix.Matrix {
		return matrix.Matrix{Width: 1, Values: slices.Repeat([]field.Elem{koala.FromUint(5), koala.FromUint(last)}, 4)}
	}
	made := must(honest.Prove(t.Context(), st, traceOf(6)))
	if _, err := proof.VerifyCircuit(made, files.Definition, files.Statement); err != nil {
		t.Errorf("the honest proof: %v", err)
	}
	if _, err := proof.VerifyCircuit(must(forged.Prove(t.Context(), st, traceOf(7))), files.Definition, forgedFiles.Statement); err == nil || !strings.Contains(err.Error(), "fixes periodic column 0") {
		t.Errorf("the forged proof: %v", err)
	}

	// The files give the same proof as the circuit. A cluster wraps it in a file that names the definition.
	s := must(definition.Decode(files.Definition))
	job := engine.Job{
		Key: must(engine.NewKey(s, device.NewCPU(1))), Statement: must(definition.DecodeStatement(files.Statement, s)),
		Policy: engine.Local, Traces: engine.LentTraces([]matrix.Matrix{traceOf(6)}), Plan: new(engine.ProvingPlan),
	}
	again := must(job.Prove(engine.Options{Device: device.NewCPU(1), Plan: shard.DefaultPlan()}))
	if !bytes.Equal(again, made) {
		t.Error("the files give another proof")
	}
	unfixed := must(definition.Decode(files.Definition))
	nodes := &unfixed.Circuit.Tables[0].Nodes
	expressions := len(*nodes) - 2 - (2 + 2) - (2 + 1)
	*nodes = slices.Delete(*nodes, expressions, expressions+2) // as release 0.8.0 exports it
	unmarked := definition.Fingerprint(unfixed)
	*nodes = (*nodes)[:expressions] // as release 0.6.0 exports it
	for fingerprint, want := range map[[32]byte]error{definition.Fingerprint(s): nil, unmarked: nil, definition.Fingerprint(unfixed): nil, {}: p3.ErrRejected} {
		file := container.File{
			Family: spec.Registered, Hash: s.Hash.String(), Field: koala.Name(), Fingerprint: fingerprint, Statement: files.Statement, Proof: made,
		}
		if err := honest.Verify(st, file.Encode()); !errors.Is(err, want) {
			t.Errorf("the file of circuit %x: %v", fingerprint, err)
		}
		if _, err := proof.VerifyCircuit(file.Encode(), files.Definition, files.Statement); (err == nil) != (want == nil) {
			t.Errorf("the file of circuit %x with the exported files: %v", fingerprint, err)
		}
	}
}

// The golden file shows how a definition fixes a periodic column. The tests of the commands read it too.
func TestDefinitionWithFixedPeriodicColumnIsStable(t *testing.T) {
	b := falseClaims()["a period ends with zero"].table(true)
	b.Allow("unread-public", nil)
	c := must(p3.Compile(quiet, b))
	files := must(c.Export(p3.Statement{LogHeights: []int{4}, Publics: [][]field.Elem{{0}}}))
	golden := testenv.Golden(t, "testdata/counter.circuit", files.Definition, *update)
	if got := definition.FixedPeriodic(must(definition.Decode(golden)).Circuit); !reflect.DeepEqual(got, air.Periodic{{{koala.One(), 0}}}) {
		t.Errorf("the golden file fixes %v", got)
	}
}

// The golden file shows how a definition marks a periodic column.
func TestOnlyFilesNeedAStatementForACompleteCheck(t *testing.T) {
	b := air.NewBuilder(koala, "t", 1, 0)
	b.AssertEqual(b.Main(0), b.NewPeriodic())
	c := must(p3.Compile(quiet, b))
	if findings := must(c.Findings()); len(findings) > 0 {
		t.Error(findings)
	}
	files := must(c.Export(p3.Statement{LogHeights: []int{4}, Periodic: air.Periodic{{{0}}}}))
	exported := must(usercircuit.File(testenv.Golden(t, "testdata/marked.circuit", files.Definition, *update)))
	if report := exported.Findings(custom.Knowledge{Author: lint.Author{WantsAll: true}}); !hasCode(report.Findings, lint.NotChecked) {
		t.Error(report)
	}
}

// The file is the definition of this circuit from release 0.8.0. It does not say whether its column is meant to vary.
func TestProverCannotBindAnUnmarkedPeriodicColumn(t *testing.T) {
	unmarked := must(os.ReadFile("testdata/periodic.circuit"))
	b := air.NewBuilder(koala, "t", 1, 0)
	b.AssertEqual(b.Main(0), b.NewPeriodic())
	c := must(p3.Compile(quiet, b))
	st := p3.Statement{LogHeights: []int{4}, Periodic: air.Periodic{{{0}}}}
	files, made := must(c.Export(st)), must(c.Prove(t.Context(), st, matrix.New(16, 1)))
	refused := func(circuit, statement []byte) bool {
		_, err := proof.VerifyCircuit(made, circuit, statement)
		e, ok := errors.AsType[*p3.WeaknessError](err)
		return ok && e.Name == weakness.UnboundPeriodic
	}
	if !refused(unmarked, files.Statement) {
		t.Error("a binding start is enough for an unmarked column")
	}
	st.Publics = [][]field.Elem{nil}
	if !refused(files.Definition, definition.EncodeStatement(&st)) {
		t.Error("a marked column needs no binding start")
	}
	if _, err := (&proof.Verifier{AcceptWeaknesses: []string{"unbound-periodic"}}).VerifyCircuit(made, unmarked, files.Statement); err != nil {
		t.Errorf("the mark changes the proof: %v", err)
	}
	s := must(definition.Decode(unmarked))
	file := container.File{
		Family: spec.Registered, Hash: s.Hash.String(), Field: koala.Name(), Fingerprint: definition.Fingerprint(s), Statement: files.Statement, Proof: made,
	}
	if _, err := proof.VerifyCircuit(file.Encode(), files.Definition, files.Statement); err != nil {
		t.Errorf("a proof file that names the unmarked definition: %v", err)
	}
	findings := func(circuit []byte) lint.Report {
		return must(usercircuit.File(circuit)).Findings(custom.Knowledge{Author: lint.Author{WantsAll: true}})
	}
	if got, want := findings(files.Definition), findings(unmarked); !reflect.DeepEqual(got, want) {
		t.Errorf("the mark changes the findings from %v to %v", want, got)
	}
}

func TestFixedPeriodicValuesAddNoWorkToEachRow(t *testing.T) {
	const logRows = 12
	work := func(fixed bool) float64 {
		b := air.NewBuilder(koala, "t", 1, 0)
		st := p3.Statement{LogHeights: []int{logRows}}
		if fixed {
			b.AssertEqual(b.Main(0), b.FixedPeriodic(make([]uint64, 1<<logRows)...))
		} else {
			b.AssertEqual(b.Main(0), b.NewPeriodic())
			st.Periodic = air.Periodic{{make([]field.Elem, 1<<logRows)}}
		}
		files := must(must(p3.Compile(quiet, b)).Export(st))
		return engine.CommittedCells(must(definition.Decode(files.Definition)), st.LogHeights)
	}
	if got, want := work(true), work(false); got != want {
		t.Errorf("the estimate is %v cells, want %v", got, want)
	}
}
