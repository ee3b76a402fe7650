package p3_test

import (
	"bytes"
	"context"
	"errors"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/p3"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/proof"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/soundness"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

var fields = []*field.Field{field.KoalaBear, field.BabyBear}

func heights(log int) p3.Statement { return p3.Statement{LogHeights: []int{log, log}} }

// The Rust tests require that Plonky3 makes and accepts the same file.
func TestDefaultProofHasTheBytesOfPlonky3(t *testing.T) {
	f := field.KoalaBear
	for _, config := range []p3.Config{{}, {Strict: true}} {
		c := must(p3.Compile(config, permutationTables(f)...))
		testenv.Golden(t, "testdata/permutation.proof", must(c.Prove(t.Context(), heights(5), permutationTraces(f, 32)...)), false)
	}
}

func TestDefaultsReachTheFloorAtEveryHeight(t *testing.T) {
	for _, f := range fields {
		for _, width := range []int{1, 4000} {
			b := air.NewBuilder(f, "bits", width, 0)
			for column := range width {
				b.AssertBool(b.Next(column))
			}
			b.Send("bus", b.Const(1), 1, b.Main(0))
			b.Allow("one-sided-bus", nil)
			for hiding, least := range map[bool]int{false: 1, true: 8} {
				c := must(p3.Compile(p3.Config{Hiding: hiding}, b))
				for log := least; log <= f.TwoAdicity()-3; log++ {
					st := p3.Statement{LogHeights: []int{log}}
					s := must(definition.Decode(must(c.Export(st)).Definition))
					if bits := must(key.Analyse(s, st.LogHeights)).Proven().Bits(); bits < 100 {
						t.Errorf("%s, 2^%d × %d, hiding %t: %.1f proven bits", f.Name(), log, width, hiding, bits)
					}
				}
			}
		}
	}
}

func TestProofsVerifyAndLeaveTheTracesUnchanged(t *testing.T) {
	for _, f := range fields {
		for config, logs := range map[*p3.Config][]int{
			{}:                                {1, 2, 3, 13},
			{Hiding: true, BlindBuses: true}:  {8},
			{Hash: merkle.Keccak, Threads: 3}: {6},
			{Hash: merkle.BLAKE3}:             {6},
		} {
			c := must(p3.Compile(*config, permutationTables(f)...))
			for _, log := range logs {
				traces := permutationTraces(f, 1<<log)
				made := must(c.Prove(t.Context(), heights(log), traces...))
				if !reflect.DeepEqual(traces, permutationTraces(f, 1<<log)) {
					t.Errorf("%+v: the traces have changed", config)
				}
				files := must(c.Export(heights(log)))
				_, err := proof.VerifyCircuit(made, files.Definition, files.Statement)
				if err := errors.Join(err, c.Verify(heights(log), made)); err != nil {
					t.Errorf("%+v, 2^%d rows: %v", config, log, err)
				}
				if c.Verify(heights(log+1), made) == nil {
					t.Errorf("%+v: the proof is accepted for other heights", config)
				}
				if again := must(c.Prove(t.Context(), heights(log), traces...)); bytes.Equal(again, made) == config.Hiding {
					t.Errorf("%+v: two proofs must differ exactly if they hide", config)
				}
			}
		}
	}
}

// The period decides the number of quotient chunks of this table, and its verifier is compiled separately.
func TestPreprocessedAndPeriodicColumns(t *testing.T) {
	f := field.KoalaBear
	fixed := permutationTraces(f, 256)[0].Values
	b := air.NewBuilder(f, "products", 1, 0)
	b.SetPreprocessed(1, fixed)
	b.AssertEqual(b.Main(0), b.Prep(0).Mul(b.NewPeriodic().Square().Square()))
	for _, config := range []p3.Config{{}, {Hiding: true}} {
		prover, verifier := must(p3.Compile(config, b)), must(p3.Compile(config, b))
		var calls sync.WaitGroup
		for _, period := range []int{1, 2, 2, 64} {
			calls.Go(func() {
				column, trace := fixed[2:][:period], matrix.New(256, 1)
				for i := range trace.Values {
					trace.Values[i] = f.Mul(fixed[i], f.Exp(column[i%period], 4))
				}
				st := p3.Statement{LogHeights: []int{8}, Periodic: air.Periodic{{column}}}
				made := must(prover.Prove(t.Context(), st, trace))
				files := must(verifier.Export(st))
				_, err := proof.VerifyCircuit(made, files.Definition, files.Statement)
				if err := errors.Join(err, verifier.Verify(st, made)); err != nil {
					t.Errorf("%+v, period %d: %v", config, period, err)
				}
				st.Periodic = air.Periodic{{fixed[3:][:period]}}
				if !errors.Is(verifier.Verify(st, made), p3.ErrRejected) || !errors.Is(verifier.Verify(st, nil), p3.ErrRejected) {
					t.Errorf("%+v: the proof is accepted for another periodic column", config)
				}
			})
		}
		calls.Wait()
	}
}

func TestMemoryLastsAsLongAsACopyOfTheCircuit(t *testing.T) {
	b, st, trace := fixedTable()
	mapped := func() int64 {
		runtime.GC()
		bytes, _ := memory.Mapped()
		return bytes
	}
	copied := *must(p3.Compile(p3.Config{}, b))
	if mapped() == 0 {
		t.Fatal("the key holds no memory outside the heap")
	}
	if err := copied.Verify(st, must(copied.Prove(t.Context(), st, trace))); err != nil {
		t.Error(err)
	}
	for deadline := time.Now().Add(time.Minute); mapped() > 0; {
		if time.Now().After(deadline) {
			t.Fatalf("%d bytes stay mapped", mapped())
		}
	}
}

func TestInvalidTracesAreLocated(t *testing.T) {
	f := field.BabyBear
	for _, config := range []p3.Config{{}, {Hiding: true, BlindBuses: true}} {
		c := must(p3.Compile(config, permutationTables(f)...))
		proveWith := func(table int, cell field.Elem) error {
			traces := permutationTraces(f, 256)
			traces[table].Row(77)[0] = cell
			_, err := c.Prove(t.Context(), heights(8), traces...)
			return err
		}
		err := proveWith(0, 0)
		if e, ok := errors.AsType[*air.ConstraintError](err); !ok || *e != (air.ConstraintError{Table: "counter", Row: 76, Constraint: 1}) {
			t.Errorf("a false constraint: %v", err)
		}
		err = proveWith(1, f.FromUint(1000))
		if e, ok := errors.AsType[*p3.BusError](err); !ok || e.Bus != "numbers" || e.Table != "shuffled" || e.Row != 77 ||
			!strings.Contains(err.Error(), `table "counter", row 178, is left over on the other side (example_test.go:`) {
			t.Errorf("an unbalanced bus: %v", err)
		}
		err = proveWith(1, field.Elem(f.Modulus()))
		if !errors.Is(err, air.ErrWitness) || !strings.Contains(err.Error(), "row 77, column 0") {
			t.Errorf("a cell outside the field: %v", err)
		}
	}
}

func TestFloorApplies(t *testing.T) {
	f := field.KoalaBear
	weak := fri.Params{LogBlowup: 1, MaxLogArity: 1, NumQueries: 1}
	lenient := must(p3.Compile(p3.Config{FRI: weak, Floor: -1}, permutationTables(f)...))
	made := must(lenient.Prove(t.Context(), heights(5), permutationTraces(f, 32)...))
	if err := lenient.Verify(heights(5), made); err != nil {
		t.Error(err)
	}
	_, refusal := p3.Compile(p3.Config{FRI: weak}, permutationTables(f)...)
	usual := must(p3.Compile(p3.Config{}, permutationTables(f)...))
	_, oneRow := usual.Prove(t.Context(), heights(0), permutationTraces(f, 1)...)
	for _, err := range []error{oneRow, refusal, usual.Verify(heights(0), made)} {
		if _, ok := errors.AsType[*soundness.BelowFloorError](err); !ok {
			t.Errorf("%v, want a refusal below the floor", err)
		}
	}
}

func TestIncompleteParametersKeepTheOtherDefaults(t *testing.T) {
	more, complete := p3.DefaultFRI(), fri.Params{LogBlowup: 3, MaxLogArity: 1, NumQueries: 90}
	more.NumQueries = 150
	for given, want := range map[fri.Params]fri.Params{{}: p3.DefaultFRI(), {NumQueries: 150}: more, complete: complete} {
		c := must(p3.Compile(p3.Config{FRI: given}, permutationTables(field.KoalaBear)...))
		if got := must(definition.Decode(must(c.Export(heights(5))).Definition)).FRI; got != want {
			t.Errorf("%+v gives %+v, want %+v", given, got, want)
		}
	}
}

// expiring is a context that ends after it has been asked a number of times.
type expiring struct {
	context.Context
	left atomic.Int64
}

func (e *expiring) Err() error {
	if e.left.Add(-1) < 0 {
		return context.Canceled
	}
	return nil
}

func TestContextEndsTheProofAtEveryStep(t *testing.T) {
	f := field.KoalaBear
	c, traces := must(p3.Compile(p3.Config{}, permutationTables(f)...)), permutationTraces(f, 32)
	for steps := int64(0); ; steps++ {
		ctx := &expiring{Context: t.Context()}
		ctx.left.Store(steps)
		made, err := c.Prove(ctx, heights(5), traces...)
		if err == nil && steps > 4 && c.Verify(heights(5), made) == nil {
			return
		}
		if made != nil || !errors.Is(err, context.Canceled) {
			t.Fatalf("after %d steps: %v", steps, err)
		}
	}
}

func TestInvalidCircuitsAreRefused(t *testing.T) {
	f := field.KoalaBear
	good := permutationTables(f)
	foreign, ragged := air.NewBuilder(f, "foreign", 1, 0), air.NewBuilder(f, "ragged", 1, 0)
	foreign.AssertBool(foreign.Main(0))
	foreign.AssertZero(good[0].Main(0))
	uncounted, unreduced := air.NewBuilder(f, "uncounted", 1, 0), air.NewBuilder(f, "unreduced", 1, 0)
	uncounted.Local(air.LocalTuple{Fields: []air.Expr{uncounted.Main(0)}})
	unreduced.SetPreprocessed(1, []field.Elem{0, field.Elem(f.Modulus())})
	ragged.SetPreprocessed(2, make([]field.Elem, 7))
	for i, tables := range [][]*air.Builder{
		nil, {nil}, {{}}, {air.NewBuilder(f, "empty", 0, 0)}, {foreign}, {ragged}, {uncounted}, {unreduced},
		{good[0], permutationTables(field.BabyBear)[1]},
	} {
		if _, err := p3.Compile(p3.Config{}, tables...); !errors.Is(err, air.ErrCircuit) {
			t.Errorf("circuit %d: %v", i, err)
		}
	}
	for _, config := range []p3.Config{{Threads: -1}, {Hash: merkle.Poseidon2W8}, {Hash: 99}, {FRI: fri.Params{NumQueries: -1}}, {BlindBuses: true}, {MemoryLimit: -1}} {
		if _, err := p3.Compile(config, good...); err == nil {
			t.Errorf("%+v is accepted", config)
		}
	}
}

func TestInvalidInputsAreRefused(t *testing.T) {
	f := field.KoalaBear
	plain := must(p3.Compile(p3.Config{}, permutationTables(f)...))
	hiding := must(p3.Compile(p3.Config{Hiding: true, BlindBuses: true}, permutationTables(f)...))
	traces, five := permutationTraces(f, 32), []int{5, 5}
	for name, c := range map[string]struct {
		circuit *p3.Circuit
		st      p3.Statement
		traces  []matrix.Matrix
		want    error
	}{
		"nil circuit":        {nil, heights(5), traces, air.ErrCircuit},
		"zero circuit":       {new(p3.Circuit), heights(5), traces, air.ErrCircuit},
		"zero statement":     {plain, p3.Statement{}, traces, system.ErrHeights},
		"negative height":    {plain, heights(-1), traces, system.ErrHeights},
		"huge height":        {plain, heights(70), traces, system.ErrHeights},
		"other height":       {plain, heights(6), traces, air.ErrWitness},
		"surplus publics":    {plain, p3.Statement{LogHeights: five, Publics: [][]field.Elem{{0}, {}}}, traces, system.ErrPublics},
		"too few periodic":   {plain, p3.Statement{LogHeights: five, Periodic: air.Periodic{}}, traces, air.ErrPeriodic},
		"zero traces":        {plain, heights(5), make([]matrix.Matrix, 2), air.ErrWitness},
		"too few traces":     {plain, heights(5), traces[:1], air.ErrWitness},
		"short hiding table": {hiding, heights(5), traces, system.ErrHiding},
	} {
		_, proveErr := c.circuit.Prove(t.Context(), c.st, c.traces...)
		_, exportErr := c.circuit.Export(c.st, c.traces...)
		if !errors.Is(proveErr, c.want) || !errors.Is(exportErr, c.want) || c.circuit.Verify(c.st, nil) == nil {
			t.Errorf("%s: %v and %v, want %v", name, proveErr, exportErr, c.want)
		}
	}
}
