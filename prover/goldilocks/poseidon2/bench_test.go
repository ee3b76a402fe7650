package poseidon2

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"rpp-node/prover/goldilocks/field"
)

func BenchmarkPermutations(b *testing.B) {
	const rows, columns = 256, 64
	values, digests := mixed(rand.New(rand.NewPCG(1, 2)), rows*columns), make([]field.Elem, rows*DigestLen)
	for _, width := range widths {
		p, rate := New(field.Goldilocks, width), width-capacity
		run := func(name string, permutations int, do func()) {
			b.Run(fmt.Sprintf("%s/width%d", name, width), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					do()
				}
				b.ReportMetric(float64(b.Elapsed())/float64(b.N*permutations), "ns/permutation")
			})
		}
		search := p.NewSearch(values[:width], 0, 60)
		run("one", 1, func() { p.PermuteOne(values[:width]) })
		var two twoStates
		run("two", 2, func() { p.permuteTwo(&two) })
		run("pairs", rows, func() { p.CompressPairs(digests, values) })
		run("rows", rows*columns/rate, func() { p.SpongeRows(digests, rate, []Segment{{values, columns, columns}}) })
		run("search", rows, func() { search.First(0, rows) })
	}
}
