package steps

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
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/usercircuit/shapetest"
)

// TestUsersGate shares one device between its parts, because each device compiles its kernels again.
func TestUsersGate(t *testing.T) {
	d := open(t)
	hashes, tasks := everyFormat(t, d)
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
	fmt.Printf("gpu users suites=%d tasks=%d\n", hashes, tasks)
}

// everyFormat proves a scene for each format, and for each kind of proof. The hash suites take turns. It returns the
// number of hash suites that the GPU has run, and its tasks.
func everyFormat(t *testing.T, d *Device) (hashes, tasks int) {
	for i, hash := range suites {
		kind := []system.Kind{system.Batch, system.Uni}[i/2%2]
		sc := newScene(field.KoalaBear4, 5, 3, kind == system.Batch)
		sc.hash = hash
		sc.protocol = system.Protocol{Format: []system.Format{system.Format07, system.Format08}[i%2], Kind: kind, Challenger: challenger.KindOf(hash)}
		sc.order(t).same(t, d)
		tasks += wantOnGPU(t, d, sc.protocol).Tasks
	}
	return len(suites), tasks
}

// With a fixed seed, a hiding proof has the CPU's bytes, and nothing of its witness stays on the GPU.
func testHiding(t *testing.T, d *Device) {
	sc := newScene(field.KoalaBear4, 6, 3, true)
	sc.protocol.Hiding = system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	o := sc.order(t)
	d.Trim() // so that the launches below wipe only what this proof has used
	d.Usage()
	w := watch(d)
	first := o.same(t, d)
	launches := wantOnGPU(t, d, "hiding").Launches / 2
	w.wantWiped(t, d)
	d.Driver = w.Driver

	sound, left := d.Driver, 0
	d.Driver = faulty{sound, func(driver.Kernel, []driver.Arg) error {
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
	d.Driver = sound

	if o.Seed[0]++; bytes.Equal(o.same(t, d), first) {
		t.Error("another seed gives the same proof")
	}
	wantOnGPU(t, d, "another seed")
	if d.Model != standInModel || testenv.FullSize(t) { // the masks need two passes of the NTT, and many blocks of the key stream
		tall := newScene(field.KoalaBear4, tileBits+1, 2, true)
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
	curious := newScene(field.KoalaBear4, 5, 2, true)
	curious.fri.NumQueries = capability.MaxQueries + 1
	check(curious, "outside the limits")

	// Another program leaves 200 MiB, which is enough for other jobs.
	key := newScene(field.KoalaBear4, 5, 2, true).order(t).Key
	d.Trim()
	crowded := watch(d)
	crowded.free = 200 << 20
	d.Take(shard.NewJob(key.Sys, key.Prep, key.Programs, []int{18}, nil, lowCrown), nil).Release()
	d.Driver = crowded.Driver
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
	d := withDriver(hardware.Info{MemoryBytes: 8 << 30}, &watched{free: math.MaxInt64})
	d.IdleBytes = 1 << 30
	if got, want := d.userLimit(j), hardware.UsableBytes(d.Info); got != want {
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

	sound := d.Driver
	defer func() { d.Driver = sound }()
	for name, m := range map[string]module{"quotient": airModule, "fold": friModule} {
		wrong, err := d.Kernel(m.overExt(sc.x), name)
		must(t, err)
		d.Driver = faulty{sound, func(k driver.Kernel, args []driver.Arg) error {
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
