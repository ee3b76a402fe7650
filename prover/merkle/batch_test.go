//width:both

package merkle

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/poseidon2"
)

// kinds lists the suites that are defined over the fields of this package.
func kinds() []Kind {
	all := []Kind{Keccak, KeccakBytes, SHA256, BLAKE3}
	if field.WordBytes == 8 {
		return append(all, Poseidon2W8, Poseidon2W12, Poseidon2W12W8)
	}
	return append(all, Poseidon2, Poseidon2W16)
}

func TestSuitesKnowTheirKind(t *testing.T) {
	for _, k := range kinds() {
		if got := NewSuite(k, field.Fields[0]).Kind(); got != k {
			t.Errorf("the suite %s calls itself %s", k, got)
		}
	}
}

// TestBatch: hashing many rows or pairs at once gives the digests that one at a time
// gives, with every kernel set, for numbers and widths on both sides of the kernels' lanes
// and blocks, and for rows spread over several matrices.
func TestBatch(t *testing.T) {
	defer kernels.Use(kernels.Active())
	rng := rand.New(rand.NewPCG(8, 1))
	for _, f := range field.Fields {
		for _, k := range kinds() {
			s := NewSuite(k, f)
			for _, n := range []int{0, 1, 2, 7, 8, 9, 15, 16, 17, 33, 70} {
				for _, widths := range [][]int{{0}, {1}, {8}, {15}, {16}, {17}, {33}, {34}, {35}, {70}, {5, 11, 1}, {16, 20}, {40, 0, 33}} {
					var mats []Rows
					for _, w := range widths {
						mats = append(mats, Rows{Width: w, Values: randomElems(rng, f, n*w)})
					}
					nodes := make([]Digest, 2*n)
					copy(Elements(nodes), randomElems(rng, f, 2*n*poseidon2.DigestLen))
					want, wantUp := make([]Digest, n), make([]Digest, n)
					hashRows(s, want, mats)
					compressPairs(s, wantUp, nodes)
					for _, set := range kernels.Supported() {
						kernels.Use(set)
						got, up := make([]Digest, n), make([]Digest, n)
						s.HashRows(got, mats...)
						s.CompressPairs(up, nodes)
						if !slices.Equal(got, want) {
							t.Fatalf("%s %s %s: %d rows of %v: other digests", f.Name(), s.Kind(), set, n, widths)
						}
						if !slices.Equal(up, wantUp) {
							t.Fatalf("%s %s %s: %d pairs: other digests", f.Name(), s.Kind(), set, n)
						}
					}
				}
			}
		}
	}
}

// hashRows is HashRows one row at a time.
func hashRows(s Suite, dst []Digest, mats []Rows) {
	var buf []field.Elem
	for i := range dst {
		buf = buf[:0]
		for _, m := range mats {
			buf = append(buf, m.Values[i*m.Width:(i+1)*m.Width]...)
		}
		dst[i] = s.HashRow(buf)
	}
}

// compressPairs is CompressPairs one pair at a time.
func compressPairs(s Suite, dst, nodes []Digest) {
	for i := range dst {
		dst[i] = s.Compress(&nodes[2*i], &nodes[2*i+1])
	}
}

func randomElems(rng *rand.Rand, f *field.Field, n int) []field.Elem {
	v := make([]field.Elem, n)
	for i := range v {
		v[i] = f.FromUint(rng.Uint64())
	}
	return v
}

// eachSuiteBench runs a benchmark for every suite over every field.
func eachSuiteBench(b *testing.B, bench func(b *testing.B, s Suite, f *field.Field)) {
	for _, f := range field.Fields {
		for _, k := range kinds() {
			b.Run(fmt.Sprintf("%s/%s", f.Name(), k), func(b *testing.B) { bench(b, NewSuite(k, f), f) })
		}
	}
}

// BenchmarkHashRows hashes 2^20 elements in narrow and in wide rows.
func BenchmarkHashRows(b *testing.B) {
	for _, width := range []int{4, 8, 20, 100, 2600} {
		b.Run(fmt.Sprint(width), func(b *testing.B) {
			eachSuiteBench(b, func(b *testing.B, s Suite, f *field.Field) {
				dst := make([]Digest, 1<<20/width)
				rows := Rows{Width: width, Values: randomElems(rand.New(rand.NewPCG(8, 2)), f, len(dst)*width)}
				for b.Loop() {
					s.HashRows(dst, rows)
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(dst)), "ns/row")
			})
		})
	}
}

func BenchmarkCompressPairs(b *testing.B) {
	eachSuiteBench(b, func(b *testing.B, s Suite, _ *field.Field) {
		dst, nodes := make([]Digest, 1024), make([]Digest, 2048)
		for b.Loop() {
			s.CompressPairs(dst, nodes)
		}
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(dst)), "ns/pair")
	})
}
