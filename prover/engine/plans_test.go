package engine_test

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/engine/stark/footprint"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/usercircuit/shapetest"
)

var update = flag.Bool("update", false, "write the golden files")

// A process loads the values, builds the key and then proves. Each of these phases has the peak for some shapes.
func TestPlanCoversEveryPhaseOfItsProcess(t *testing.T) {
	const otherBytes = 100 << 20
	peaks := map[string]int{}
	for _, c := range []shapetest.Copy{
		{LogRows: 12, Width: 200, PrepWidth: 8, LogBlowup: 2},
		{LogRows: 18, Width: 1, PrepWidth: 256, LogBlowup: 1},
		{LogRows: 18, Width: 1, PrepWidth: 256, LogBlowup: 3},
		{LogRows: 18, Width: 1, PrepWidth: 256, LogBlowup: 2, Hides: true},
		{LogRows: 10, Width: 1, PrepWidth: 1, LogBlowup: 1},
		{LogRows: 12, Width: 1, PrepWidth: 1024, LogBlowup: 1},
	} {
		sys := c.Body(t)
		for _, kind := range []engine.KeyKind{engine.KeyOrdinary, engine.KeyCompact, engine.KeyDivided} {
			dims := engine.Dimensions{Sys: sys, Statement: c.Statement(), Workers: 2, Keys: kind, OtherBytes: otherBytes}
			for _, p := range dims.Plans(engine.Mode{}) {
				for phase, need := range map[string]int64{
					"loading":  otherBytes + footprint.LoadedBytes + definition.ValuesBytes(sys),
					"building": otherBytes + footprint.ProcessBytes + p.KeyMemory.Bytes() + p.KeyMemory.Building,
					"proving":  otherBytes + p.KeyMemory.Bytes() + p.KeyMemory.Querying,
				} {
					if p.Footprint.Peak < need {
						t.Errorf("%+v, key %d: the plan has %d bytes, but %s needs %d", c, p.Key, p.Footprint.Peak, phase, need)
					} else if p.Footprint.Peak == need {
						peaks[phase]++
					}
				}
			}
		}
	}
	if peaks["loading"] == 0 || peaks["building"] == 0 {
		t.Errorf("no shape has its peak while it loads the values, or while it builds the key: %v", peaks)
	}
}

// modesOf names the plans of a list.
func modesOf(plans engine.ProvingPlans) string {
	var names []string
	for _, p := range plans {
		name := map[engine.KeyKind]string{engine.KeyOrdinary: "ordinary", engine.KeyCompact: "compact", engine.KeyDivided: "divided"}[p.Key]
		for _, flag := range []struct {
			set  bool
			name string
		}{{p.Frugal, "frugal"}, {p.GPU, "gpu"}, {p.Split, "split"}} {
			if flag.set {
				name = flag.name + "-" + name
			}
		}
		names = append(names, name)
	}
	return strings.Join(names, " ")
}

func TestWantedModeComesFirstIfItIsPossible(t *testing.T) {
	c := shapetest.Copy{LogRows: 16, Width: 64, PrepWidth: 256, LogBlowup: 3}
	for _, row := range []struct {
		want  engine.Mode
		keys  engine.KeyKind
		plans string
	}{
		{engine.Mode{}, engine.KeyOrdinary, "ordinary frugal-ordinary"},
		{engine.Mode{GPU: true}, engine.KeyOrdinary, "gpu-ordinary ordinary frugal-ordinary"},
		{engine.Mode{GPU: true}, engine.KeyCompact, "compact frugal-compact"},
		{engine.Mode{Frugal: true}, engine.KeyOrdinary | engine.KeyCompact, "frugal-compact"},
		{engine.Mode{Split: true, GPU: true}, engine.KeyOrdinary, "split-gpu-ordinary gpu-ordinary ordinary frugal-ordinary"},
		{engine.Mode{Split: true, Frugal: true}, engine.KeyOrdinary, "split-frugal-ordinary ordinary frugal-ordinary"},
	} {
		plans := engine.Dimensions{Sys: c.Body(t), Statement: c.Statement(), Workers: 2, Keys: row.keys}.Plans(row.want)
		if got := modesOf(plans); got != row.plans || plans.Choose().Notice != "" {
			t.Errorf("%+v: the plans are %q, want %q; the notice is %q", row.want, got, row.plans, plans.Choose().Notice)
		}
	}
	curious := shapetest.B
	curious.Queries = capability.MaxQueries + 1
	unsupported := engine.Dimensions{Sys: curious.System(t), Statement: curious.Statement(), Workers: 2}
	if p := unsupported.Plans(engine.Mode{GPU: true}).Choose(); p.GPU || !strings.Contains(p.Notice, "outside the limits") {
		t.Errorf("a circuit that no GPU supports has the plan %+v with the notice %q", p.Mode, p.Notice)
	}
}

func TestChoiceSaysWhatTheLimitHasCost(t *testing.T) {
	plan := func(m engine.Mode, mebibytes int64) engine.ProvingPlan {
		return engine.ProvingPlan{Mode: m, Footprint: stark.Footprint{Peak: mebibytes << 20}}
	}
	gpu, normal, frugal := plan(engine.Mode{GPU: true}, 400), plan(engine.Mode{}, 300), plan(engine.Mode{Frugal: true}, 200)
	split := plan(engine.Mode{Split: true, Frugal: true}, 100)
	for _, c := range []struct {
		plans engine.ProvingPlans
		limit int64
		want  engine.ProvingPlan
		costs []string
	}{
		{engine.ProvingPlans{gpu, normal, frugal}, 400, gpu, nil},
		{engine.ProvingPlans{gpu, normal, frugal}, 399, normal, []string{"GPU needs 400 MiB"}},
		{engine.ProvingPlans{gpu, normal, frugal}, 299, frugal, []string{"GPU needs 400 MiB", "proof needs 300 MiB"}},
		{engine.ProvingPlans{frugal}, 299, frugal, nil},
		{engine.ProvingPlans{split, normal, frugal}, 100, split, nil},
		{engine.ProvingPlans{split, normal, frugal}, 99, frugal, []string{"proof needs 300 MiB"}},
	} {
		got := c.plans.Choose(c.limit<<20, 0, 1<<40)
		said := !slices.ContainsFunc(c.costs, func(cost string) bool { return !strings.Contains(got.Notice, cost) })
		if got.Mode != c.want.Mode || !said || strings.Count(got.Notice, "are available") != len(c.costs) {
			t.Errorf("%s within %d MiB: %+v with the notice %q", modesOf(c.plans), c.limit, got.Mode, got.Notice)
		}
	}
}

// keyed has a table without a key, and then tables whose keys are tall, wide and small. The second of those has lookups.
func keyed(t *testing.T, hides bool) (*system.System, *verifier.Statement) {
	f, params := field.KoalaBear, fri.Params{LogBlowup: 3, MaxLogArity: 2, NumQueries: 40}
	c, st := &air.Circuit{Field: f}, &verifier.Statement{}
	var rules []lookup.Rules
	sizes := []struct{ logRows, prepWidth, period int }{{12, 0, 1 << 12}, {17, 300, 0}, {14, 600, 1 << 10}, {8, 5, 0}}
	for i, size := range sizes {
		b := air.NewBuilder(f, fmt.Sprint("table-", i), 10*(1+i), 0)
		b.AssertBool(b.Main(0))
		if size.prepWidth > 0 {
			b.SetPreprocessed(size.prepWidth, make([]field.Elem, size.prepWidth))
			b.AssertEqual(b.Main(1), b.Prep(0))
		}
		var periodic [][]field.Elem
		rule := lookup.Rules{Hiding: hides, LogHeight: size.logRows}
		if size.period > 0 {
			b.AssertEqual(b.NewPeriodic(), b.NewPeriodic().Add(b.Main(2)))
			periodic, rule.Periods = [][]field.Elem{make([]field.Elem, size.period), make([]field.Elem, 2)}, []int{size.period, 2}
		}
		if i == 2 {
			b.Send("bus", b.Const(1), 1, b.Main(3))
			b.Provide("bus", b.Main(4), b.Prep(1))
		}
		c.Tables, rules = append(c.Tables, b.Table()), append(rules, rule)
		st.LogHeights, st.Publics, st.Periodic = append(st.LogHeights, size.logRows), append(st.Publics, nil), append(st.Periodic, periodic)
	}
	c = lookup.Pack(c, rules)
	for i := 1; i < len(sizes); i++ { // A plan needs no values.
		c.Tables[i].Prep, c.Tables[i].PrepLogHeight = nil, sizes[i].logRows
	}
	protocol := system.DefaultProtocol(merkle.Keccak, params)
	protocol.Format = system.Format08
	if hides {
		protocol.Hiding = system.Hiding{RandomCodewords: 4, Salt: system.MinSalt, FoldSalt: system.MinSalt}
	}
	s, err := system.NewCustom(c, field.KoalaBear4, merkle.Keccak, params, protocol)
	if err != nil {
		t.Fatal(err)
	}
	return s, st
}

// Only real proofs show that a prediction is right, and they take minutes. This test notices that a prediction has changed.
// After an intended change, run 'make gate-memory', and then this test with -update.
func TestPredictionsAreUnchanged(t *testing.T) {
	shapes := map[string]engine.Dimensions{}
	for _, hides := range []bool{false, true} {
		sys, st := keyed(t, hides)
		shapes[fmt.Sprint("four tables, hiding: ", hides)] = engine.Dimensions{Sys: sys, Statement: st, Workers: 2}
	}
	for _, c := range []shapetest.Copy{{LogRows: 22, Width: 1, PrepWidth: 64, LogBlowup: 2}, {LogRows: 16, Width: 900, LogBlowup: 1, Hides: true}} {
		shapes[fmt.Sprintf("%+v", c)] = engine.Dimensions{Sys: c.Body(t), Statement: c.Statement(), Workers: 2}
	}
	var out bytes.Buffer
	out.WriteString("All numbers are bytes. A key lists the fields of KeyMemory in their order.\n")
	for _, name := range slices.Sorted(maps.Keys(shapes)) {
		fmt.Fprintln(&out, name)
		describePredictions(&out, shapes[name])
	}
	testenv.Golden(t, "testdata/predictions.txt", out.Bytes(), *update)
}

func describePredictions(out io.Writer, base engine.Dimensions) {
	describe := func(f stark.Footprint) string {
		return fmt.Sprintf("peak %d, buffers %d, heap %d, mapped in the fold %d", f.Peak, f.Buffers, f.Heap, f.Mapped[stark.StageFold])
	}
	for _, kind := range []engine.KeyKind{engine.KeyOrdinary, engine.KeyCompact, engine.KeyDivided} {
		if engine.PlanKey(base.Sys, kind).Kind() != kind {
			continue
		}
		for _, workers := range []int{2, 64} {
			s := base
			s.Keys, s.Workers = kind, workers
			plans := s.Plans(engine.Mode{})
			for i, p := range plans {
				fmt.Fprintf(out, "  %s on %d threads: %s, key %d\n", modesOf(plans[i:i+1]), workers, describe(p.Footprint), p.KeyMemory)
			}
		}
	}
	fmt.Fprintf(out, "  in a cluster: built-in participant %+v\n", engine.BuiltInDimensions(base.Sys, base.Statement.LogHeights, base.Workers).ParticipantMemory(3))
	base.OtherBytes, base.KeySetupInOtherBytes = 1<<20, true
	for _, m := range []engine.Mode{{}, {Frugal: true}, {GPU: true}, {Split: true, LogShards: 3, Blocks: 1}, {Split: true, Frugal: true, LogShards: 3}} {
		builtIn := engine.BuiltInDimensions(base.Sys, base.Statement.LogHeights, base.Workers).Footprint(m)
		fmt.Fprintf(out, "  %+v: built-in peak %d, blocks of the key %d\n", m, builtIn.Peak, base.KeyBytes(m))
		for _, traces := range []engine.TraceMemory{{}, {InPlace: true}, {HeldBytes: 4 << 30}, {HeldBytes: 4 << 30, FreesLate: true}} {
			base.Traces = traces
			fmt.Fprintf(out, "    %+v: %s\n", traces, describe(base.Plans(m)[0].Footprint))
		}
	}
}

// A compact key recomputes the queried rows of a table, which is worthwhile only if the table is wide and tall enough.
func TestWhichKeysCanBeCompact(t *testing.T) {
	const narrowest = 49 // four panels
	for c, want := range map[shapetest.Copy]engine.KeyKind{
		{LogRows: 10, Width: 1, PrepWidth: narrowest, LogBlowup: 4}:     engine.KeyCompact,
		{LogRows: 10, Width: 1, PrepWidth: narrowest - 1, LogBlowup: 4}: engine.KeyOrdinary,
		{LogRows: 9, Width: 1, PrepWidth: narrowest, LogBlowup: 4}:      engine.KeyOrdinary,
	} {
		if got := engine.PlanKey(c.Body(t), engine.KeyCompact).Kind(); got != want {
			t.Errorf("%+v: the key has the kind %d, want %d", c, got, want)
		}
	}
}

func TestOnlyLeanAttemptsTakeAWitnessOver(t *testing.T) {
	for m, want := range map[engine.Mode]bool{{}: false, {GPU: true}: false, {Frugal: true}: true, {Split: true}: true} {
		if (engine.TraceMemory{HeldBytes: 1}).TakenOver(m) != want || (engine.TraceMemory{}).TakenOver(m) {
			t.Errorf("%+v: want taken over: %t", m, want)
		}
	}
}
