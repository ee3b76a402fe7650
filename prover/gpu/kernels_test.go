package gpu

import (
	"errors"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
)

// open opens the GPU that RPP_TEST_GPU names. Compiling for OpenCL takes a minute, so that it is not sought.
func open(t *testing.T) *Device {
	t.Helper()
	name := os.Getenv("RPP_TEST_GPU")
	if name == "" {
		testenv.SkipToStep(t, "make gate-gpu")
	}
	d, err := Open(name)
	must(t, err)
	d.passed[field.KoalaBear], d.passed[field.BabyBear] = true, true // so that planted faults reach the proofs
	t.Cleanup(func() {
		if len(d.live) > 0 {
			t.Errorf("%d buffers outlive their job", len(d.live))
		}
		must(t, d.Close())
	})
	return d
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

var hashes = []merkle.Kind{merkle.Poseidon2, merkle.Keccak}

// fuzzedExam draws shapes, parameters and plan. Its values are random, or edges, or one edge throughout.
func fuzzedExam(seed int) *exam {
	rng := rand.New(rand.NewPCG(uint64(seed), 0))
	e := &exam{
		x: source.Extensions()[seed%3], hash: hashes[seed%2],
		fri:  fri.Params{LogBlowup: 1 + rng.IntN(3), MaxLogArity: 1 + rng.IntN(4), NumQueries: 1 + rng.IntN(9), QueryPoWBits: rng.IntN(9), CapHeight: rng.IntN(2)},
		plan: shard.Plan{LogShards: rng.IntN(4), LogCrown: rng.IntN(3), LogGather: rng.IntN(7), Even: seed%5 < 2},

		smallStrips: seed%7 < 4,
	}
	for i := range 1 + rng.IntN(5) {
		e.logs, e.widths = append(e.logs, max(rng.IntN(10), 1-i)), append(e.widths, 3+rng.IntN(70))
	}
	f := e.x.Base
	edges := []field.Elem{0, field.Elem(f.Modulus() - 1), 1, f.One(), f.Neg(f.One()), field.Elem(f.Modulus() / 2)}
	e.draw = func() field.Elem {
		switch kind := seed / 6 % 5; kind {
		case 0, 1:
			return edges[kind]
		case 2:
			return edges[rng.IntN(len(edges))]
		}
		return field.Elem(rng.Uint32N(f.Modulus()))
	}
	return e
}

// fuzz holds every kernel of every program against the processor.
func fuzz(t *testing.T, d *Device, seeds int) {
	for seed := range seeds {
		if err := d.examine(fuzzedExam(seed)); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	for _, x := range source.Extensions() {
		must(t, d.examine(standardExam(x, merkle.Keccak)))
		must(t, d.checkBase(x))
	}
	hiding := standardExam(field.KoalaBear4, merkle.Keccak) // Only masks need the kernel transposeStream.
	hiding.logs, hiding.widths, hiding.protocol = []int{6, 5}, []int{37, 3}, new(system.DefaultProtocol(hiding.hash, hiding.fri))
	hiding.protocol.Format, hiding.protocol.Hiding = system.Format08, system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	must(t, d.examine(hiding))
	wantAllKernels(t, d, slices.DeleteFunc(source.Programs(), source.Program.ForUsers))
}

// wantAllKernels checks that the device has run every kernel of the programs.
func wantAllKernels(t *testing.T, d *Device, programs []source.Program) {
	for _, p := range programs {
		for name := range kernelsOf(t, p) {
			if d.kernels[kernelKey{p, name}] == 0 {
				t.Errorf("%s of %s has not run", name, p.Name())
			}
		}
	}
}

// The smallest of several nonces wins, wherever in a block it stands.
func TestGrind(t *testing.T) {
	d := open(t)
	for _, x := range source.Extensions()[1:] {
		for _, hash := range hashes {
			live, end := challenger.New(hash, x), x.Base.Modulus()
			for n := range uint32(70) {
				from := n % 2 * (end - 300)
				want, err := live.Puzzle().Solve(hash, x.Base, 7, from, from+300, 1)
				must(t, err)
				if got, err := d.Solve(live.Puzzle(), &system.System{Ext: x, Hash: hash}, 7, from, from+300); got != want || err != nil {
					t.Errorf("%s after %d words: %d (%v), want %d", hash, n, got, err, want)
				}
				live.Observe("", field.Elem(n))
			}
		}
	}
}

func TestDenominatorThatVanishes(t *testing.T) {
	d, e := open(t), standardExam(field.KoalaBear5, merkle.Keccak)
	e.draw = func() field.Elem { return 0 }
	k, w, err := e.set()
	must(t, err)
	job := d.Take(shard.NewJob(k.Sys, k.Prep, k.Programs, e.logs, w.Publics, e.plan), w.Traces)
	defer job.Release()
	c := &shard.Challenges{Lookups: system.Over[field.E](k.Sys).Lookup(challenger.New(e.hash, e.x))}
	clear(c.Lookups.Prefix)
	if _, err := job.Terminal(c, 0); !errors.Is(err, shard.ErrDenominator) {
		t.Error(err)
	}
}

func TestNames(t *testing.T) {
	for typed, want := range map[string]string{"cuda": "cuda:0", " OpenCL : 02 ": "opencl:2", "cuda:": "", "cuda:-1": "", "cpu": "", "": ""} {
		if got := Name(typed); got != want {
			t.Errorf("%q: %q, want %q", typed, got, want)
		}
	}
}
