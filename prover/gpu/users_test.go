package gpu

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/shapetest"
)

// TestUsersGate shares one device between its parts, because each device compiles its kernels again.
func TestUsersGate(t *testing.T) {
	d := open(t)
	// PoCL compiles slowly, so at a small scale only the stand-in runs the programs for BabyBear.
	leftOut := func(f *field.Field) bool {
		return f == field.BabyBear && d.Emulated && d.Model != standInModel && !testenv.FullSize(t)
	}
	suites, tasks := goldenCircuits(t, d, leftOut)
	for seed := range max(120/testenv.Scale(t), 12) { // the first 12 have each field with each hash suite
		if e := userExam(t, seed); !leftOut(e.x.Base) {
			compareExam(t, d, e, fmt.Sprint("seed ", seed))
		}
	}
	t.Run("hiding", func(t *testing.T) { testHiding(t, d) })
	t.Run("blinding", func(t *testing.T) { testBlinding(t, d) })
	t.Run("group", func(t *testing.T) { testUsersCircuitInAGroup(t, d) })
	t.Run("joining", func(t *testing.T) { testJoining(t, d) })
	t.Run("helper prepares", func(t *testing.T) { testHelperExtendsInAdvance(t, d) })
	t.Run("helper falls back", func(t *testing.T) { testFallBackOfAHelper(t, d) })
	t.Run("helper returns", func(t *testing.T) { testMasksOfAReturningHelper(t, d) })
	t.Run("extremes", func(t *testing.T) { testExtremes(t, d) })
	t.Run("declined", func(t *testing.T) { testDeclined(t, d) })
	t.Run("blame", func(t *testing.T) { testBlame(t, d) })
	if !leftOut(field.BabyBear) {
		wantAllKernels(t, d, slices.DeleteFunc(source.Programs(), func(p source.Program) bool { return !p.ForUsers() }))
	}
	fmt.Printf("gpu users suites=%d tasks=%d\n", suites, tasks)
}

// wantOnGPU checks that the GPU has done all work since it was last asked, within its Footprint.
func wantOnGPU(t *testing.T, d *Device, what any) Usage {
	t.Helper()
	u := d.Usage()
	if u.Tasks == 0 || u.Fallbacks > 0 || u.Declined != "" || u.PeakBytes > u.Predicted {
		t.Errorf("%v: %+v", what, u)
	}
	return u
}

// order is a user's circuit with a witness.
type order struct {
	Key       *engine.Key
	Statement *verifier.Statement
	Traces    definition.TraceFile
	// TracesInMemory, if set, holds the same file, which the participants of a split then borrow.
	TracesInMemory []byte
	Seed           *[mask.SeedBytes]byte
}

func newOrder(t testing.TB, s *system.System, st *verifier.Statement, traces []byte) order {
	s.Accepted = weakness.Of(weakness.ShortSalt, weakness.RevealedBus)
	key, err := engine.NewKey(s, cpu)
	must(t, err)
	t.Cleanup(key.Release)
	file := definition.TraceFile{Data: bytes.NewReader(traces), Size: int64(len(traces))}
	return order{Key: key, Statement: st, Traces: file, Seed: &[mask.SeedBytes]byte{7}}
}

// tenantJob returns the job of a worker's device. The group may be nil.
func (o order) tenantJob(g *engine.Group) *engine.Job {
	file := engine.FileTraces{Source: o.Traces, Sys: o.Key.Sys, LogHeights: o.Statement.LogHeights, Each: cpu.For, Bytes: o.TracesInMemory}
	return &engine.Job{Key: o.Key, Policy: engine.Tenant, Statement: o.Statement, Traces: file.SharedWith(g), Seed: o.Seed}
}

// proveTraces proves on the user's machine, with the accelerator of the options if there is one. It uses the traces up.
func (o order) proveTraces(traces []matrix.Matrix, options engine.Options) ([]byte, error) {
	plan := &engine.ProvingPlan{Mode: engine.Mode{GPU: options.Accelerator != nil}}
	job := engine.Job{Key: o.Key, Policy: engine.Local, Statement: o.Statement, Traces: engine.NewOwnedTraces(traces), Seed: o.Seed, Plan: plan}
	defer job.Traces.Release()
	return job.Prove(options)
}

// inCluster proves as a worker's device does, and locally as the Rust crate's engine does.
func (o order) inCluster(a shard.Accelerator) ([]byte, error) {
	return o.tenantJob(nil).Prove(engine.Options{Device: cpu, Plan: lowCrown, Accelerator: a, KeepMemory: true})
}

func (o order) locally(a shard.Accelerator) ([]byte, error) {
	traces, err := o.Traces.Read(o.Key.Sys, o.Statement.LogHeights, cpu.For)
	if err != nil {
		return nil, err
	}
	return o.proveTraces(traces, engine.Options{Device: cpu, Plan: lowCrown, Accelerator: a})
}

// same checks that both modes give the CPU's proof on the device, and returns that proof.
func (o order) same(t *testing.T, d *Device) []byte {
	t.Helper()
	want, err := o.locally(nil)
	must(t, err)
	for mode, prove := range map[string]func(shard.Accelerator) ([]byte, error){"in a cluster": o.inCluster, "locally": o.locally} {
		if got, err := prove(d); !bytes.Equal(got, want) {
			t.Errorf("%s, the proof differs from that of the CPU: %v", mode, err)
		}
	}
	return want
}

// goldenCircuits proves the golden definitions, and a scene for each hash suite and format that these leave
// out. It returns the number of hash suites that the GPU has run, and its tasks.
func goldenCircuits(t *testing.T, d *Device, leftOut func(*field.Field) bool) (suites, tasks int) {
	hashes, formats := map[merkle.Kind]bool{}, map[string]bool{}
	for _, g := range readGoldens(t) {
		if s := g.system; g.cpuOnly() == "" && !leftOut(s.Ext.Base) {
			tasks += g.proveOn(t, d)
			hashes[s.Hash], formats[fmt.Sprint(s.Custom.Format, s.Custom.Kind)] = true, true
		}
	}
	for hash := range merkle.KeccakBytes + 1 {
		for _, format := range []system.Format{system.Format07, system.Format08} {
			for _, kind := range []system.Kind{system.Batch, system.Uni} {
				if hashes[hash] && formats[fmt.Sprint(format, kind)] {
					continue
				}
				sc := newScene(field.KoalaBear4, 5, 3, kind == system.Batch)
				sc.hash, sc.protocol = hash, system.Protocol{Format: format, Kind: kind, Challenger: challenger.KindOf(hash)}
				sc.order(t).same(t, d)
				tasks += wantOnGPU(t, d, sc.protocol).Tasks
				hashes[hash], formats[fmt.Sprint(format, kind)] = true, true
			}
		}
	}
	return len(hashes), tasks
}

// userExam draws the exam of a user's circuit.
func userExam(t *testing.T, seed int) *exam {
	rng, e := rand.New(rand.NewPCG(uint64(seed), 1)), fuzzedExam(seed)
	if e.hash = merkle.Kind(seed % 4); seed%3 == 2 && seed%2 == 0 { // the exam's field is BabyBear
		e.x = field.BabyBear5
	}
	e.fri.LogBlowup, e.fri.QueryPoWBits, e.fri.MaxLogArity = 2+rng.IntN(2), 1+rng.IntN(7), 1+rng.IntN(6)
	p := &system.Protocol{Format: system.Format(rng.IntN(2)), Challenger: challenger.KindOf(e.hash), FoldCapHeight: rng.IntN(5)}
	if e.protocol = p; seed%5 < 3 {
		salts := []int{0, 1, 4, 32, 5, 17, 8}
		p.Hiding = system.Hiding{RandomCodewords: e.x.D + rng.IntN(3), Salt: salts[seed%len(salts)], FoldSalt: salts[rng.IntN(len(salts))]}
		e.logs, e.widths = e.logs[:min(len(e.logs), 3)], e.widths[:min(len(e.logs), 3)]
		for i := range e.logs {
			e.logs[i] = 6 + e.logs[i]%3
		}
	}
	e.logs[0] = max(e.logs[0], 3) // so that a table is cut
	if e.hash.Algebraic() {
		if seed/4%3 == 1 { // the width of the challenger is independent of the trees
			p.Challenger = challenger.KindOf(merkle.Poseidon2 + merkle.Poseidon2W16 - e.hash)
		}
		if seed%20 < 10 {
			draw := e.draw // with edge values as constants, a proof of work may have no solution
			e.draw = func() field.Elem { return field.Elem(rng.Uint32N(e.x.Base.Modulus())) }
			must(t, e.drawPermutations(1+rng.IntN(4), rng.IntN(9)))
			e.draw = draw
		}
	}
	if !testenv.FullSize(t) {
		for i := range e.logs {
			e.logs[i], e.widths[i] = min(e.logs[i], 7-min(i, 1)), 3+e.widths[i]%36
		}
	}
	if seed%2 == 1 { // only the tallest tables are cut, and the CPU makes the others
		e.plan.LogCrown = slices.Max(e.logs) + e.fri.LogBlowup - 1
		hides := p.Hiding != system.Hiding{}
		if hides {
			e.plan.LogCrown++
		}
		e.fri.CapHeight, p.FoldCapHeight = rng.IntN(e.plan.LogCrown+1), rng.IntN(e.plan.LogCrown+1)
		// The even tables have preprocessed columns, which may not lie below the cap in a hiding circuit.
		for i := 0; hides && i < len(e.logs); i += 2 {
			e.fri.CapHeight = min(e.fri.CapHeight, e.logs[i]+e.fri.LogBlowup+1)
		}
	}
	e.fri.LogFinalPolyLen = rng.IntN(max(slices.Min(e.logs)-1, 1))
	return e
}

// compareExam compares the GPU's proof with the CPU's. At full size it also compares each step, in which the
// GPU does not keep the quotient. It always does so for a hiding exam, whose proof does not use the GPU's grinding.
func compareExam(t *testing.T, d *Device, e *exam, name string) {
	if testenv.FullSize(t) || e.protocol.Hiding != (system.Hiding{}) {
		if err := d.examine(e); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	k, w, err := e.set()
	must(t, err)
	defer k.Release()
	var proofs [2][]byte
	for i, a := range []shard.Accelerator{nil, d} {
		proof, err := stark.Prove(k, w, stark.Options{Device: cpu, Plan: e.plan, Force: true, Accelerator: a})
		must(t, err)
		proofs[i] = k.Sys.Codec().Encode(nil, proof)
	}
	if wantOnGPU(t, d, name); !bytes.Equal(proofs[0], proofs[1]) {
		t.Errorf("%s: the proof differs from that of the CPU", name)
	}
}

// scene is a circuit with a valid witness, which a test may change before it calls order. Column 0 is a
// preprocessed column times a periodic column, and the other columns repeat it.
type scene struct {
	x        *field.Ext
	hash     merkle.Kind
	fri      fri.Params
	protocol system.Protocol
	table    *air.Builder
	period   []field.Elem
	trace    matrix.Matrix
	logRows  int
}

func newScene(x *field.Ext, logRows, width int, lookups bool) *scene {
	f := x.Base
	sc := &scene{
		x: x, hash: merkle.Keccak, fri: fri.Params{LogBlowup: 2, MaxLogArity: 2, NumQueries: 5, QueryPoWBits: 4},
		protocol: system.Protocol{Format: system.Format08, Challenger: challenger.Keccak256},
		table:    air.NewBuilder(f, "products", width, 0), period: f.Powers(f.FromUint(3), f.FromUint(5), 4),
		trace: matrix.New(1<<logRows, width), logRows: logRows,
	}
	prep, b := f.Powers(f.One(), f.Generator(), 1<<logRows), sc.table
	for r, v := range prep {
		copy(sc.trace.Row(r), slices.Repeat([]field.Elem{f.Mul(v, sc.period[r%len(sc.period)])}, width))
	}
	b.SetPreprocessed(1, prep)
	b.AssertEqual(b.Main(0), b.Prep(0).Mul(b.NewPeriodic()))
	if lookups {
		b.Send("bus", b.Const(1), 1, b.Main(0))
		b.Provide("bus", b.Const(1), b.Main(1))
	}
	return sc
}

func (sc *scene) order(t testing.TB) order {
	rules := lookup.Rules{LogHeight: sc.logRows, Periods: []int{len(sc.period)}, Hiding: sc.protocol.Hiding != system.Hiding{}}
	c := lookup.Pack(&air.Circuit{Field: sc.x.Base, Tables: []air.Table{sc.table.Table()}}, []lookup.Rules{rules})
	s, err := system.NewCustom(c, sc.x, sc.hash, sc.fri, sc.protocol)
	must(t, err)
	s.PrepSalts = system.Salts{make([]field.Elem, s.PrepSaltElements(0))}
	var traces bytes.Buffer
	must(t, definition.WriteTraces(&traces, []matrix.Matrix{sc.trace}))
	st := &verifier.Statement{LogHeights: []int{sc.logRows}, Publics: [][]field.Elem{nil}, Periodic: air.Periodic{{sc.period}}}
	return newOrder(t, s, st, traces.Bytes())
}

// With a fixed seed, a hiding proof has the CPU's bytes, and nothing of its witness stays on the GPU.
func testHiding(t *testing.T, d *Device) {
	sc := newScene(field.KoalaBear4, 6, 3, true)
	sc.protocol.Hiding = system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	o := sc.order(t)
	d.Trim() // so that the launches below wipe only what this proof has used
	d.Usage()
	first := o.same(t, d)
	launches := wantOnGPU(t, d, "hiding").Launches / 2
	for words, idle := range d.idle {
		for _, b := range idle {
			left := d.download(b, 0, words)
			if d.wait(); slices.Max(left) != 0 {
				t.Fatalf("a buffer of %d words has not been wiped", words)
			}
		}
	}

	sound, left := d.driver, 0
	d.driver = faulty{sound, func(driver.Kernel, []driver.Arg) error {
		if left--; left == -1 {
			return errors.New("fallen off the bus")
		}
		return nil
	}}
	for part := range 6 {
		at := part * launches / 8
		left = at
		if got, err := o.inCluster(d); !bytes.Equal(got, first) || d.Usage().Fallbacks != 1 {
			t.Errorf("after a failure of launch %d, the CPU does not finish the same proof: %v", at, err)
		}
	}
	d.driver = sound

	if o.Seed[0]++; bytes.Equal(o.same(t, d), first) {
		t.Error("another seed gives the same proof")
	}
	wantOnGPU(t, d, "another seed")
	if d.Model != standInModel || testenv.FullSize(t) { // the masks need two passes of the NTT, and many blocks of the key stream
		tall := newScene(field.KoalaBear4, source.TileBits+1, 2, true)
		tall.protocol = sc.protocol
		tall.order(t).same(t, d)
		wantOnGPU(t, d, "a tall table")
	}
}

// The GPU proves with the renewed blinding messages, which are not in the traces that it is given.
func testBlinding(t *testing.T, d *Device) {
	design := shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 2, LogArity: 2, Queries: 4, Hides: true, Blinded: true,
		Tables: []shapetest.Table{{LogRows: 6, Free: 2, Derived: 1, Terms: 1, Degree: 2}, {LogRows: 5, Free: 1, Derived: 1, Terms: 1, Degree: 2}},
	}
	var traces bytes.Buffer
	must(t, definition.WriteTraces(&traces, design.Traces(rand.New(rand.NewPCG(1, 2)))))
	newOrder(t, design.System(t), design.Statement(), traces.Bytes()).same(t, d)
	wantOnGPU(t, d, "blinding")
}

// Circuits at the edges of what a GPU supports stay within their Footprint.
func testExtremes(t *testing.T, d *Device) {
	width := 300
	if testenv.FullSize(t) {
		width = capability.MaxColumns
	}
	wide := newScene(field.KoalaBear4, 3, width, false)
	wide.fri.NumQueries, wide.fri.LogBlowup = 8, 1
	wide.order(t).same(t, d)
	wantOnGPU(t, d, "a wide table")

	// Each square is needed again only after all of them, so it keeps a register.
	hoarding := newScene(field.KoalaBear4, 3, 2, false)
	b := hoarding.table
	var squares []air.Expr
	up, down := b.Const(0), b.Const(0)
	for i := range uint64(4000) {
		squares = append(squares, b.Main(0).AddConst(i).Square())
		up = up.Add(squares[i])
	}
	for _, square := range slices.Backward(squares) {
		down = down.Add(square)
	}
	b.AssertEqual(up, down)
	o := hoarding.order(t)
	o.same(t, d)
	wantOnGPU(t, d, "many registers")
	// With many rows, these registers exceed the scratch buffer of the built-in families.
	j := shard.NewJob(o.Key.Sys, nil, o.Key.Programs, []int{20}, nil, lowCrown)
	p := j.Programs.Of(0)[0].Flat()
	const busyRows = 1 << 12
	rows, need := gpusize.LaunchRows(j, 0, p), gpusize.Footprint(j)
	plain := newScene(field.KoalaBear4, 3, 2, false).order(t).Key
	added := need - gpusize.Footprint(shard.NewJob(plain.Sys, nil, nil, []int{20}, nil, lowCrown))
	if beyond := 4*int64(rows*p.Registers) - gpusize.AllowanceBytes; rows != busyRows || beyond <= 0 || added < beyond {
		t.Errorf("%d rows of %d registers in one launch, and %d more bytes in the Footprint", rows, p.Registers, added)
	}
	if planned := gpusize.Planned(j.Sys, j.LogHeights); planned < need {
		t.Errorf("%d bytes are planned for a job that needs %d", planned, need)
	}

	free := newScene(field.KoalaBear4, 4, 1, false)
	free.table = air.NewBuilder(field.KoalaBear, "free", 1, 0)
	free.table.NewPeriodic()
	free.order(t).same(t, d)
	wantOnGPU(t, d, "no constraints")
}

// What a device does not support, or has no memory for, goes to the CPU and is no failure of the GPU.
func testDeclined(t *testing.T, d *Device) {
	check := func(sc *scene, reason string) {
		t.Helper()
		sc.order(t).same(t, d)
		if u := d.Usage(); u.Launches > 0 || u.Fallbacks > 0 || u.Failure != "" || !strings.Contains(u.Declined, reason) {
			t.Errorf("%s: %+v", reason, u)
		}
	}
	steep := newScene(field.KoalaBear4, 5, 2, true)
	steep.fri.LogBlowup = 1
	steep.table.AssertEqual(steep.table.Main(0).Square().Square(), steep.table.Main(1).Square().Square())
	check(steep, "more chunks")
	check(newScene(field.KoalaBear8, 5, 2, true), "") // the prover does not offer it to the device

	// Another program leaves 200 MiB, which is enough for other jobs.
	key := newScene(field.KoalaBear4, 5, 2, true).order(t).Key
	d.Trim()
	crowded := watch(d)
	crowded.free = 200 << 20
	d.Take(shard.NewJob(key.Sys, key.Prep, key.Programs, []int{18}, nil, lowCrown), nil).Release()
	d.driver = crowded.Driver
	if u := d.Usage(); u.Failure != "" || !strings.Contains(u.Declined, "may take only 184 MiB") {
		t.Errorf("on a crowded GPU: %+v", u)
	}

	defer func(bytes int64) { d.MemoryBytes = bytes }(d.MemoryBytes)
	d.MemoryBytes = 1 << 20
	check(newScene(field.KoalaBear4, 5, 2, true), "may take only")
}

// OpenCL gives no bound on the free memory. The buffers that a device has kept must not lower the limit then.
func TestUserLimitWithoutBound(t *testing.T) {
	o := newScene(field.KoalaBear4, 5, 2, true).order(t)
	j := shard.NewJob(o.Key.Sys, nil, o.Key.Programs, o.Statement.LogHeights, nil, lowCrown)
	d := newDevice(Info{MemoryBytes: 8 << 30}, &watched{free: math.MaxInt64})
	d.idleBytes = 1 << 30
	if got, want := d.userLimit(j), UsableBytes(d.Info); got != want {
		t.Errorf("the limit is %d bytes, want %d", got, want)
	}
}

// A trace that breaks its constraints names its row, and only a wrong kernel is the fault of the GPU.
func testBlame(t *testing.T, d *Device) {
	sc := newScene(field.KoalaBear4, 5, 3, true)
	valid := sc.order(t)
	sc.trace.Row(9)[0] = 1
	broken := sc.order(t)
	_, err := broken.inCluster(d)
	if row, ok := errors.AsType[*air.ConstraintError](err); !ok || row.Row != 9 || errors.Is(err, shard.ErrWrong) {
		t.Errorf("in a cluster: %v", err)
	}
	if _, err := broken.locally(d); !errors.Is(err, stark.ErrContradiction) || errors.Is(err, shard.ErrWrong) {
		t.Errorf("locally: %v", err)
	}
	wantOnGPU(t, d, "a broken trace")

	sound := d.driver
	defer func() { d.driver = sound }()
	for name, m := range map[string]source.Module{"quotient": source.AIR, "fold": source.FRI} {
		wrong, err := d.kernel(m.For(sc.x), name)
		must(t, err)
		d.driver = faulty{sound, func(k driver.Kernel, args []driver.Arg) error {
			if k == wrong {
				args[0].Value /= 2
			}
			return nil
		}}
		for _, prove := range []func(shard.Accelerator) ([]byte, error){valid.inCluster, valid.locally} {
			d.Wipe() // or the buffers would still hold the right results
			if _, err := prove(d); !errors.Is(err, shard.ErrWrong) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}
