//width:both

package mask

import (
	"fmt"
	"slices"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/kernels"
)

func source(f *field.Field) *Source { return New(f, &[SeedBytes]byte{}, nil, nil, nil) }

func first(g *Source, s Stream, n int) []field.Elem {
	out := make([]field.Elem, n)
	g.Fill(out, s, 0)
	return out
}

func TestAnyRangeGivesTheSameElements(t *testing.T) {
	g := source(field.Fields[len(field.Fields)-1])
	all := first(g, Stream{}, 3*BlockElements)
	edges := []int{0, 1, 7, BlockElements - 1, BlockElements, BlockElements + 5, 2*BlockElements + 1, 3 * BlockElements}
	for i, from := range edges {
		for _, to := range edges[i:] {
			got := make([]field.Elem, to-from)
			if g.Fill(got, Stream{}, from); !slices.Equal(got, all[from:to]) {
				t.Errorf("elements %d to %d depend on how they are read", from, to)
			}
		}
	}
}

func TestReaderGivesTheRowsOfItsStream(t *testing.T) {
	const width, height, skipped = 5, 3000, 700
	g := source(field.Fields[0])
	all := matrix.Matrix{Width: width, Values: first(g, Stream{}, width*(skipped+height))}
	r := Reader{Generator: g, Width: width, Height: height, First: skipped}
	for _, rows := range [][2]int{{0, 1}, {1, 1024}, {1000, 1030}, {2999, 3000}, {5, 5}, {0, 3000}, {2048, 2050}} {
		if !slices.Equal(r.Rows(rows[0], rows[1]).Values, all.Rows(skipped+rows[0], skipped+rows[1]).Values) {
			t.Errorf("rows %v differ from the stream", rows)
		}
	}
	for _, row := range []int{2999, 1030, 1024, 1031, 0} {
		if !slices.Equal(r.Row(row), all.Row(skipped+row)) {
			t.Errorf("row %d differs from the stream", row)
		}
	}
}

func TestEveryInputChangesTheMasks(t *testing.T) {
	f, zero, trace := field.Fields[0], &[SeedBytes]byte{}, []matrix.Matrix{matrix.New(1, 1)}
	seen := map[field.Elem]string{}
	for name, masks := range map[string][]field.Elem{
		"plain":      first(source(f), Stream{}, 8),
		"seed":       first(New(f, &[SeedBytes]byte{31: 1}, nil, nil, nil), Stream{}, 8),
		"definition": first(New(f, zero, []byte{0}, nil, nil), Stream{}, 8),
		"statement":  first(New(f, zero, nil, []byte{0}, nil), Stream{}, 8),
		"traces":     first(New(f, zero, nil, nil, trace), Stream{}, 8),
		"two traces": first(New(f, zero, nil, nil, append(trace, trace...)), Stream{}, 8),
		"purpose":    first(source(f), Stream{Purpose: Salts}, 8),
		"commitment": first(source(f), Stream{Commitment: Folding}, 8),
		"index":      first(source(f), Stream{Index: 1}, 8),
		"high index": first(source(f), Stream{Index: 1 << 16}, 8),
		"block":      first(source(f), Stream{}, BlockElements+8)[BlockElements:],
	} {
		for _, v := range masks {
			if other, ok := seen[v]; ok {
				t.Errorf("%s and %s share a mask", name, other)
			}
			seen[v] = name
		}
	}
}

// Reducing 31 bits modulo p, instead of skipping words, would double the counts of the lowest buckets.
// Dropping a bit of a 64-bit word would leave the upper half of the buckets empty.
func TestElementsAreUniform(t *testing.T) {
	const buckets, each = 256, 1024
	for _, f := range field.Fields {
		var high, low [buckets]float64
		for _, v := range first(source(f), Stream{}, buckets*each) {
			if field.Word(v) >= f.Modulus() {
				t.Fatalf("%s: a word is not below the modulus", f.Name())
			}
			high[field.Word(v)/(f.Modulus()/buckets+1)]++
			low[v%buckets]++
		}
		for _, counts := range [][buckets]float64{high, low} {
			var chiSquared float64
			for _, n := range counts {
				chiSquared += (n - each) * (n - each) / each
			}
			if chiSquared > 370 { // five standard deviations above the mean of 255
				t.Errorf("%s: χ² is %.0f", f.Name(), chiSquared)
			}
		}
	}
}

func TestMasksDoNotDependOnKernelsOrWorkers(t *testing.T) {
	defer kernels.Use(kernels.Active())
	for _, f := range field.Fields {
		kernels.Use(kernels.Portable)
		traces := []matrix.Matrix{{Width: 3, Values: first(source(f), Stream{}, 3<<16)}, matrix.New(1<<16, 5)}
		want := first(New(f, &[SeedBytes]byte{}, nil, nil, traces), Stream{}, 16*BlockElements+13)
		for _, set := range kernels.Supported() {
			kernels.Use(set)
			if !slices.Equal(first(NewOn(parallel.On(3), f, &[SeedBytes]byte{}, nil, nil, traces), Stream{}, len(want)), want) {
				t.Errorf("%s: three workers with the kernels %s derive other masks", f.Name(), set)
			}
		}
	}
}

// A key stream hardly ever has a word at the modulus, so the words are chosen.
func TestOnlyWordsBelowTheModulusAreAccepted(t *testing.T) {
	defer kernels.Use(kernels.Active())
	const droppedBits = 2 - field.WordBytes/4 // A 31-bit field ignores the lowest bit of a word.
	for _, f := range field.Fields {
		for skipped := range 1 << 10 {
			var words, want []field.Elem
			for i := range field.Word(10) {
				value := f.Modulus() + i
				if skipped>>i&1 == 0 {
					value = f.Modulus() - 1 - i
					want = append(want, field.Elem(value))
				}
				words = append(words, field.Elem(value<<droppedBits))
			}
			for _, set := range kernels.Supported() {
				kernels.Use(set)
				got := slices.Clone(words)
				if got = got[:accept(got, f.Modulus())]; !slices.Equal(got, want) {
					t.Fatalf("%s with the kernels %s: accepted %v, want %v", f.Name(), set, got, want)
				}
			}
		}
	}
}

func TestSourceIsNotPrinted(t *testing.T) {
	g := source(field.Fields[0])
	if got := fmt.Sprintf("%v, %#v, %x", g, *g, g); got != "secret masks, secret masks, secret masks" {
		t.Errorf("a source is printed as %q", got)
	}
}

func BenchmarkFill(b *testing.B) {
	g, dst := source(field.Fields[0]), make([]field.Elem, 16*BlockElements)
	b.SetBytes(int64(field.WordBytes * len(dst)))
	for b.Loop() {
		g.Fill(dst, Stream{}, 0)
	}
}
