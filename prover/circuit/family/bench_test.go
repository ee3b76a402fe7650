package family

import (
	"math"
	"slices"
	"testing"
	"time"

	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/pruning"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// largest is a witness of the largest pruning variant, with its keys of profile production.
func largest(b *testing.B, hash merkle.Kind) (*Prepared, *Keys) {
	b.Helper()
	v, err := pruning.VariantByName("block-512")
	if err != nil {
		b.Fatal(err)
	}
	w, err := v.Sample(500, 1)
	if err != nil {
		b.Fatal(err)
	}
	p, err := Prepare(pruning.Family, w.AppendBinary(nil))
	if err != nil {
		b.Fatal(err)
	}
	profile, err := soundness.ProfileByName("production")
	if err != nil {
		b.Fatal(err)
	}
	keys := &Keys{}
	if keys.VK, err = derive.Verifying(p.Variant, profile, hash, cpu); err != nil {
		b.Fatal(err)
	}
	if keys.PK, err = derive.Proving(keys.VK, p.Variant.Circuit(), chain, cpu); err != nil {
		b.Fatal(err)
	}
	return p, keys
}

// BenchmarkProve is a device's work for the largest pruning proof of profile production.
// Grinding, whose time is random but fixed by the witness, is reported separately.
func BenchmarkProve(b *testing.B) {
	p, keys := largest(b, merkle.Poseidon2)
	defer keys.Release()
	var grinding, since time.Duration
	o := onCPU
	o.KeepMemory = true
	o.Begin = func(s stark.Stage) {
		switch s {
		case stark.StageGrind:
			since = b.Elapsed()
		case stark.StageQuery:
			grinding = b.Elapsed() - since
		}
	}
	best := time.Duration(math.MaxInt64) // without grinding
	for b.Loop() {
		start := b.Elapsed()
		if _, err := p.Prove(keys, chain, o); err != nil {
			b.Fatal(err)
		}
		best = min(best, b.Elapsed()-start-grinding)
	}
	b.ReportMetric(float64(best), "best-ungrinded-ns/op")
}

// BenchmarkVerify is a voter's work for the largest pruning proof of profile production,
// the key's system being at hand: one proof after the other, and each after a sweep that
// leaves nothing of the last in the processor's caches, as on a node that proves between
// two of them. The sweep's memory also makes the collector as rare as on a node, so that
// what a verification allocates is mostly memory that the process touches for the first time.
func BenchmarkVerify(b *testing.B) {
	for _, hash := range []merkle.Kind{merkle.Poseidon2, merkle.Keccak} {
		b.Run(hash.String(), func(b *testing.B) {
			p, keys := largest(b, hash)
			m, err := p.Prove(keys, chain, onCPU)
			keys.Release()
			if err != nil {
				b.Fatal(err)
			}
			j, err := Begin(keys.VK, chain, m.File.LogHeights, 0)
			if err != nil {
				b.Fatal(err)
			}
			b.Run("hot", func(b *testing.B) { benchmarkVerify(b, j, m.File, nil) })
			b.Run("cold", func(b *testing.B) { benchmarkVerify(b, j, m.File, make([]byte, 64<<20)) })
		})
	}
}

func benchmarkVerify(b *testing.B, j *Judgement, f *container.File, sweep []byte) {
	b.ReportAllocs()
	var times []time.Duration
	for b.Loop() {
		for i := 0; i < len(sweep); i += 64 {
			sweep[i]++
		}
		start := time.Now()
		if err := j.Verify(f.Publics, f.Proof); err != nil {
			b.Fatal(err)
		}
		times = append(times, time.Since(start))
	}
	// Of verifications alone: the shortest, which other processes disturb least, and the
	// median, which has its share of the collector's and the kernel's work.
	slices.Sort(times)
	b.ReportMetric(float64(times[0]), "best-ns/op")
	b.ReportMetric(float64(times[len(times)/2]), "median-ns/op")
}
