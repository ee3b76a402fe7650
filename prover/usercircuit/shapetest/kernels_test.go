//go:build unix

package shapetest

import (
	"bytes"
	"math"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
	"time"

	"rpp-node/prover/circuit/bench"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

// A shape returns a circuit, and valid traces with their statement.
type shape func(b *testing.B) (*system.System, *verifier.Statement, []matrix.Matrix)

func wideShape(name string, logRows int) shape {
	return func(b *testing.B) (*system.System, *verifier.Statement, []matrix.Matrix) {
		all := bench.Circuits()
		circuit := all[slices.IndexFunc(all, func(c bench.Benchmark) bool { return c.Name == name })]
		c := circuit.Build(field.KoalaBear)
		params := fri.Params{LogBlowup: 1, MaxLogArity: 3, NumQueries: 100, QueryPoWBits: 16, CapHeight: 3}
		s, err := system.New(&c, field.KoalaBear4, merkle.Poseidon2, params, nil)
		if err != nil {
			b.Fatal(err)
		}
		traces := []matrix.Matrix{matrix.New(1<<logRows, c.Tables[0].Width)}
		publics := circuit.FillOn(field.KoalaBear, traces, device.NewCPU(1).For)
		return s, &verifier.Statement{LogHeights: []int{logRows}, Publics: publics}, traces
	}
}

// cubicShape takes the logarithm of the rows and the columns of each table.
func cubicShape(d Design, messages int, tables ...[2]int) shape {
	d.LogArity, d.Grinding, d.CapHeight = 3, 16, 3
	for _, t := range tables {
		free := max(2, t[1]/4)
		d.Tables = append(d.Tables, Table{LogRows: t[0], Free: free, Derived: t[1] - free, Terms: 2, Degree: 3, Lookups: messages / 2})
	}
	return func(b *testing.B) (*system.System, *verifier.Statement, []matrix.Matrix) {
		return d.System(b), d.Statement(), d.Traces(rand.New(rand.NewPCG(1, 2)))
	}
}

func processTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// floatRatio proves a shape with both kernels in turns, and returns the ratio of their CPU times.
func floatRatio(b *testing.B, build shape) float64 {
	s, statement, traces := build(b)
	cpu := device.NewCPU(1)
	key, err := engine.NewKey(s, cpu)
	if err != nil {
		b.Fatal(err)
	}
	defer key.Release()
	prove := func(a kernels.Arithmetic) []byte {
		_ = kernels.Select(a.String())
		job := engine.Job{Key: key, Policy: engine.Local, Plan: new(engine.ProvingPlan), Traces: engine.LentTraces(traces), Statement: statement, Seed: new([mask.SeedBytes]byte)}
		proof, err := job.Prove(engine.Options{Device: cpu})
		if err != nil {
			b.Fatal(err)
		}
		return proof
	}
	want := prove(kernels.Float) // The first proof also maps the memory, so it is not timed.
	took := map[kernels.Arithmetic]time.Duration{}
	order := []kernels.Arithmetic{kernels.Integer, kernels.Float}
	for b.Loop() {
		for _, a := range order {
			start := processTime(b)
			proof := prove(a)
			took[a] += processTime(b) - start
			if !bytes.Equal(proof, want) {
				b.Fatalf("%s gives another proof", a)
			}
		}
		slices.Reverse(order)
	}
	b.ReportMetric(took[kernels.Integer].Seconds()/float64(b.N), "integer-s")
	b.ReportMetric(took[kernels.Float].Seconds()/float64(b.N), "float-s")
	return float64(took[kernels.Float]) / float64(took[kernels.Integer])
}

// BenchmarkFloatAgainstInteger compares the two Poseidon2 kernels of AVX-512 in whole proofs on one thread. The shapes have the
// sizes and schemes of the manual's 31-bit shapes with Poseidon2 trees. The last line has the geometric mean of all ratios.
func BenchmarkFloatAgainstInteger(b *testing.B) {
	defer func(before string) { _ = kernels.Select(before) }(kernels.Selected())
	if kernels.Select(kernels.Float.String()) != nil {
		testenv.SkipHardware(b, "a CPU with avx512")
	}
	plain := func(logBlowup int) Design {
		return Design{Ext: field.KoalaBear4, Hash: merkle.Poseidon2, LogBlowup: logBlowup, Queries: (99 + logBlowup) / logBlowup}
	}
	hiding := Design{Ext: field.KoalaBear4, Hash: merkle.Poseidon2W16, LogBlowup: 4, Queries: 48, Hides: true}
	project := func(ext *field.Ext) Design {
		return Design{Ext: ext, Hash: merkle.Poseidon2W16, LogBlowup: 2, Queries: 50}
	}
	tenTables := [][2]int{{15, 240}, {15, 96}, {14, 164}, {14, 64}, {13, 48}, {13, 32}, {12, 120}, {11, 24}, {10, 20}, {8, 20}}
	product, count := 1.0, 0.0
	run := func(name string, s shape) {
		b.Run(name, func(b *testing.B) {
			ratio := floatRatio(b, s)
			product, count = product*ratio, count+1
			b.ReportMetric(ratio, "ratio")
			b.ReportMetric(math.Pow(product, 1/count), "mean-so-far")
		})
	}
	run("poseidon2-15", wideShape("poseidon2", 15))
	run("keccak-f-14", wideShape("keccak-f", 14))
	run("cubic-17x50", cubicShape(plain(1), 8, [2]int{17, 50}))
	run("cubic-14x261", cubicShape(plain(4), 0, [2]int{14, 261}))
	run("cubic-16x64", cubicShape(plain(3), 0, [2]int{16, 64}))
	run("cubic-20x4", cubicShape(plain(1), 0, [2]int{20, 4}))
	run("hiding-14x261", cubicShape(hiding, 0, [2]int{14, 261}))
	run("ten-tables", cubicShape(project(field.KoalaBear8), 4, tenTables...))
	run("lookups-14x50", cubicShape(project(field.KoalaBear4), 4, [2]int{14, 50}))
	run("masked-7x261", cubicShape(hiding, 0, [2]int{7, 261}))
}
