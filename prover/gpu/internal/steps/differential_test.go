//width:both

package steps

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
)

// TestFieldsGate shares one device between its parts, because each device compiles its kernels again.
func TestFieldsGate(t *testing.T) {
	d := open(t)
	t.Run("every kernel", func(t *testing.T) { testEveryKernelHasKnownAnswers(t, d) })
	cases := max(200/testenv.Scale(t), len(field.Fields)*len(suites))
	for seed := range cases {
		compareExam(t, d, userExam(t, seed), fmt.Sprint("seed ", seed))
	}
	t.Run("arithmetic", func(t *testing.T) { testArithmeticAtTheEdges(t, d) })
	t.Run("wide rows", func(t *testing.T) { testWideRows(t, d) })
	t.Run("grinding", func(t *testing.T) { testGrinding(t, d) })
	t.Run("splits", func(t *testing.T) { testSplitsOfEveryScheme(t, d) })
	t.Run("lost kernels", func(t *testing.T) { testLostKernelsOfHidingProofs(t, d) })
	fmt.Printf("gpu element_bits=%d cases=%d\n", 8*field.WordBytes, cases)
}

// The known-answer tests of a worker run every kernel of every program.
func testEveryKernelHasKnownAnswers(t *testing.T, d *Device) {
	seen := catalogOf(d)
	for _, f := range field.Fields {
		must(t, d.Check(f))
	}
	d.Trim()
	d.Usage()
	for _, p := range Programs() {
		for name := range kernelsOf(t, p) {
			if !seen.kernels[[2]string{p.Name(), name}] {
				t.Errorf("%s of %s has not run", name, p.Name())
			}
		}
	}
}

// usersSchemes lists the schemes of the known-answer tests that users' circuits have.
func usersSchemes() (all []Scheme) {
	for _, f := range field.Fields {
		all = append(all, slices.DeleteFunc(checkedSchemes(f), func(s Scheme) bool { return s.BuiltIn })...)
	}
	return all
}

// A GPU coordinates a hiding proof, or helps with it.
func testSplitsOfEveryScheme(t *testing.T, d *Device) {
	for i, s := range usersSchemes() {
		sc := sceneOf(s, 3)
		if i%3 == 0 {
			sc.steepen()
		}
		o := sc.order(t)
		want, err := o.locally(nil)
		must(t, err)
		if got, err := o.inGroup(t, d, team{size: 2, place: i % 2, logShards: 2, even: i%4 < 2}); !bytes.Equal(got, want) {
			t.Errorf("%s: the proof differs from the whole proof: %v", s, err)
		}
		wantOnGPU(t, d, s)
	}
}

func randomElement(rng *rand.Rand, f *field.Field) field.Elem {
	return field.Elem(rng.Uint64N(uint64(f.Modulus())))
}

// edgesOf returns elements at which a reduction or a carry changes. Random elements of Goldilocks almost never reach them.
func edgesOf(f *field.Field) []field.Elem {
	edges := []field.Elem{0, field.Elem(f.Modulus() - 1), 1, f.One(), f.Neg(f.One()), field.Elem(f.Modulus() / 2)}
	for _, n := range []uint64{2, 1<<32 - 1, 1 << 32, 1<<32 + 1, 1 << 48, 1 << 63} {
		edges = append(edges, f.FromUint(n), f.Neg(f.FromUint(n)), f.Inv(f.FromUint(n)))
	}
	return edges
}

// fuzzedExam draws shapes, parameters and plan. Its values are random, or edges, or one edge throughout.
func fuzzedExam(seed int, x *field.Ext, hash merkle.Kind) *exam {
	rng := rand.New(rand.NewPCG(uint64(seed), 0))
	e := &exam{
		x: x, hash: hash,
		fri:  fri.Params{LogBlowup: 1 + rng.IntN(3), MaxLogArity: 1 + rng.IntN(4), NumQueries: 1 + rng.IntN(9), QueryPoWBits: rng.IntN(9), CapHeight: rng.IntN(2)},
		plan: shard.Plan{LogShards: rng.IntN(4), LogCrown: rng.IntN(3), LogGather: rng.IntN(7), Even: seed%5 < 2},

		smallStrips: seed%7 < 4,
	}
	for i := range 1 + rng.IntN(5) {
		e.logs, e.widths = append(e.logs, max(rng.IntN(10), 1-i)), append(e.widths, 3+rng.IntN(70))
	}
	f := e.x.Base
	edges := edgesOf(f)
	e.draw = func() field.Elem {
		switch kind := seed / 6 % 5; kind {
		case 0, 1:
			return edges[kind]
		case 2:
			return edges[rng.IntN(len(edges))]
		}
		return randomElement(rng, f)
	}
	return e
}

// userExam draws the exam of a user's circuit. The first seeds have each field with each hash suite, and the following
// ones add the other degrees.
func userExam(t *testing.T, seed int) *exam {
	var exts []*field.Ext // alternating between the fields
	for i := range extensionsOf(field.Fields[0]) {
		for _, f := range field.Fields {
			exts = append(exts, extensionsOf(f)[i])
		}
	}
	round, suite := seed/len(suites), seed%len(suites)
	rng, e := rand.New(rand.NewPCG(uint64(seed), 1)), fuzzedExam(seed, exts[(round+2*suite)%len(exts)], suites[suite])
	e.fri.LogBlowup, e.fri.QueryPoWBits, e.fri.MaxLogArity = 2+rng.IntN(2), 1+rng.IntN(7), 1+rng.IntN(6)
	p := &system.Protocol{Format: system.Format(rng.IntN(2)), Challenger: challenger.KindOf(e.hash), FoldCapHeight: rng.IntN(5)}
	if e.protocol = p; seed%5 < 3 {
		salts := []int{0, 1, 4, 32, 5, 17, 8}
		p.Hiding = system.Hiding{RandomCodewords: e.x.D + rng.IntN(3), Salt: salts[rng.IntN(len(salts))], FoldSalt: salts[rng.IntN(len(salts))]}
		e.logs, e.widths = e.logs[:min(len(e.logs), 3)], e.widths[:min(len(e.logs), 3)]
		for i := range e.logs {
			e.logs[i] = 6 + e.logs[i]%3
		}
	}
	if rng.IntN(3) == 0 { // The quotient has two or four times as many chunks as the blow-up.
		e.degree = 2 + 1<<(e.fri.LogBlowup+rng.IntN(2))
	}
	e.logs[0] = max(e.logs[0], 3)                                                        // so that a table is cut
	if other := suites[rng.IntN(len(suites))]; other.Algebraic() == e.hash.Algebraic() { // The challenger is independent of the trees.
		p.Challenger = challenger.KindOf(other)
	}
	if e.hash.Algebraic() && rng.IntN(2) == 0 {
		draw := e.draw // with edge values as constants, a proof of work may have no solution
		e.draw = func() field.Elem { return randomElement(rng, e.x.Base) }
		must(t, e.drawPermutations(1+rng.IntN(4), rng.IntN(9)))
		e.draw = draw
	}
	if !testenv.FullSize(t) {
		for i := range e.logs {
			e.logs[i], e.widths[i] = min(e.logs[i], 7-min(i, 1)), 3+e.widths[i]%36
		}
	}
	if rng.IntN(2) == 1 { // only the tallest tables are cut, and the CPU makes the others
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
	// A leader knows neither the programs nor the periodic columns.
	need := gpusize.Footprint(shard.NewJob(k.Sys, nil, k.Programs, e.logs, nil, shard.DefaultPlan()))
	tall := slices.Repeat([]int{16}, len(e.logs))
	tallNeed := gpusize.Footprint(shard.NewJob(k.Sys, nil, k.Programs, tall, nil, shard.DefaultPlan()))
	if gpusize.Planned(k.Sys, e.logs) < need || gpusize.Planned(k.Sys, tall) < tallNeed {
		t.Errorf("%s: less memory is planned than the job needs", name)
	}
	var proofs [2][]byte
	for i, a := range []shard.Accelerator{nil, d} {
		proofs[i], err = engine.ProveUnchecked(k, w, stark.Options{Device: cpu, Plan: e.plan, Force: true, Accelerator: a})
		must(t, err)
	}
	if wantOnGPU(t, d, name); !bytes.Equal(proofs[0], proofs[1]) {
		t.Errorf("%s: the proof differs from that of the CPU", name)
	}
}

// A new process loads only the programs of its circuit, and tests every kernel that the proof launches.
func TestSchemesPrepareTheirOwnKernels(t *testing.T) {
	if open(t).Model != standInModel { // It needs many devices, and only the stand-in loads their programs quickly.
		testenv.SkipToStep(t, "make gate-gpu")
	}
	for seed := range len(field.Fields) * len(suites) {
		d, e := open(t), userExam(t, seed)
		seen := catalogOf(d)
		clear(d.passed)
		k, _, err := e.set()
		must(t, err)
		defer k.Release()
		must(t, d.Prepare(SchemeOf(k.Sys)))
		tested := len(seen.kernels)
		compareExam(t, d, e, fmt.Sprint("seed ", seed))
		used := map[string]bool{}
		for names := range seen.kernels {
			used[names[0]] = true
		}
		if len(seen.kernels) != tested || len(seen.programs) != len(used) {
			t.Errorf("seed %d: %d of %d kernels were tested, and %d of %d programs are used", seed, tested, len(seen.kernels), len(used), len(seen.programs))
		}
	}
}

// No emulation reaches the largest size, so the prover's own prediction must show that a GPU takes these proofs.
func TestLargestTimedProofsFit(t *testing.T) {
	for _, s := range checkedSchemes(field.Fields[0]) {
		e, err := s.tallExam(TimedLogRowsMax)
		must(t, err)
		e.draw = func() field.Elem { return 0 }
		k, _, err := e.set()
		must(t, err)
		must(t, k.Sys.CheckHeights(e.logs))
		must(t, capability.GPU.Check(capability.Needs(k.Sys)))
		need := gpusize.Footprint(shard.NewJob(k.Sys, nil, shard.NewPrograms(k.Sys), e.logs, nil, e.plan))
		if need > timedRowBytes<<TimedLogRowsMax {
			t.Errorf("%s needs %d bytes for a row, but the limit is %d", s, need>>TimedLogRowsMax, timedRowBytes)
		}
		k.Release()
	}
}
