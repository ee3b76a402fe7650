package proving

import (
	"fmt"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/fri"
	"rpp-node/prover/lookup"
	"rpp-node/prover/mask"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// cubic is a hiding circuit in which every second column is the cube of the column before it. The first
// columns are also sent and received on a bus. A trace of zeros satisfies it.
func cubic(tb testing.TB, hash merkle.Kind, width, lookups, logBlowup int) *Custom {
	f := field.KoalaBear
	b := air.NewBuilder(f, "cubic", width, 0)
	for c := 1; c < width; c += 2 {
		b.AssertEqual(b.Next(c), b.Main(c-1).Square().Mul(b.Main(c-1)))
	}
	for c := range lookups {
		b.Send("bus", b.Const(1), 1, b.Main(c))
		b.Provide("bus", b.Const(1), b.Main(c))
	}
	params := fri.Params{LogBlowup: logBlowup, MaxLogArity: 1, NumQueries: 48}
	p := system.DefaultProtocol(hash, params)
	p.Format, p.Hiding = system.Format08, system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	packed := lookup.Pack(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}, []lookup.Rules{{HintRaises: true, Hiding: true}})
	s, err := system.NewCustom(packed, field.KoalaBear4, hash, params, p)
	if err != nil {
		tb.Fatal(err)
	}
	c, err := NewCustom(s, cpu)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(c.Release)
	return c
}

// BenchmarkHiding proves at the high blow-ups that hiding circuits usually have, on one thread.
func BenchmarkHiding(b *testing.B) {
	for _, hash := range []merkle.Kind{merkle.Keccak, merkle.Poseidon2W16} {
		for _, shape := range []struct{ logRows, width, lookups, logBlowup int }{{14, 261, 0, 4}, {17, 50, 4, 3}, {13, 100, 2, 5}, {7, 261, 0, 4}} {
			b.Run(fmt.Sprintf("%s/2^%dx%d/blowup-%d", hash, shape.logRows, shape.width, 1<<shape.logBlowup), func(b *testing.B) {
				c := cubic(b, hash, shape.width, shape.lookups, shape.logBlowup)
				st := &verifier.Statement{LogHeights: []int{shape.logRows}, Publics: [][]field.Elem{nil}}
				for b.Loop() {
					traces := []matrix.Matrix{matrix.GetZero(1<<shape.logRows, shape.width)}
					if _, err := c.ProveWithSeed(st, traces, &[mask.SeedBytes]byte{}, stark.Options{Device: device.NewCPU(1), Plan: shard.DefaultPlan()}); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
