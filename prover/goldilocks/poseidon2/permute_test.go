package poseidon2

import (
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/goldilocks/field"
	narrow "rpp-node/prover/poseidon2"
)

// byDefinition permutes a state with the field's own arithmetic. It asks constant for each round constant,
// and gives it the element to which that will be added.
func byDefinition(input []field.Elem, full, partial int, constant func(x field.Elem) field.Elem) []field.Elem {
	f, state := field.Goldilocks, slices.Clone(input)
	multiply := func(entry func(i, j int) field.Elem) {
		old := slices.Clone(state)
		for i := range state {
			state[i] = 0
			for j, x := range old {
				state[i] = f.Add(state[i], f.Mul(entry(i, j), x))
			}
		}
	}
	external := func(i, j int) field.Elem {
		if i/4 == j/4 {
			return [...]field.Elem{4, 6, 2, 2}[(j-i)&3]
		}
		return [...]field.Elem{2, 3, 1, 1}[(j-i)&3]
	}
	diagonal := New(f, len(state)).diagonal
	internal := func(i, j int) field.Elem {
		if i == j {
			return f.Add(1, diagonal[i])
		}
		return 1
	}
	multiply(external)
	for round := range 2*full + partial {
		boxed, matrix := state, external
		if round >= full && round < full+partial {
			boxed, matrix = state[:1], internal
		}
		for i, x := range boxed {
			x = f.Add(x, constant(x))
			cube := f.Mul(x, f.Mul(x, x))
			boxed[i] = f.Mul(x, f.Mul(cube, cube))
		}
		multiply(matrix)
	}
	return state
}

// checkDefinition compares the scalar code and the vector kernels with byDefinition.
func checkDefinition(t *testing.T, input []field.Elem, full, partial int, constant func(x field.Elem) field.Elem) {
	t.Helper()
	var all []field.Elem
	want := byDefinition(input, full, partial, func(x field.Elem) field.Elem {
		all = append(all, constant(x))
		return all[len(all)-1]
	})
	width := len(input)
	p, err := FromConstants(field.Goldilocks, width, Constants{all[:full*width], all[full*width:][:partial], all[full*width+partial:]})
	if err != nil {
		t.Fatal(err)
	}
	got := slices.Clone(input)
	if p.PermuteOne(got); !slices.Equal(got, want) {
		t.Fatalf("%d and %d rounds turn %x into %x, want %x", full, partial, input, got, want)
	}
	for j := range 2 {
		var two twoStates
		copy(two[j][:], input)
		p.permuteTwo(&two)
		if !slices.Equal(two[j][:width], want) {
			t.Fatalf("%d and %d rounds turn %x, as state %d of two, into %x, want %x", full, partial, input, j, two[j], want)
		}
	}
	digests := make([]field.Elem, minBatch*DigestLen)
	if p.SpongeRows(digests, width, []Segment{{input, width, 0}}); !slices.Equal(digests, slices.Repeat(want[:DigestLen], minBatch)) {
		t.Fatalf("%d and %d rounds hash %x to %x, want %x", full, partial, input, digests, want[:DigestLen])
	}
}

func TestNumbersOfRounds(t *testing.T) {
	everySet(t, func(t *testing.T, rng *rand.Rand) {
		constant := func(field.Elem) field.Elem { return mixed(rng, 1)[0] }
		for _, width := range widths {
			for partial := range 33 {
				checkDefinition(t, mixed(rng, width), 1+partial%5, partial, constant)
			}
			checkDefinition(t, mixed(rng, width), MaxFullRounds/2, MaxPartialRounds, constant)
		}
	})
}

// needExactFMA skips a test on an emulator whose fused multiply-add loses a result of one unit in the
// 64th bit, as that of Bochs 2.7 does. Random elements do not give such results, but structured ones do.
func needExactFMA(t *testing.T) {
	if math.FMA(fmaProbe[0], fmaProbe[1], fmaProbe[2]) != 0x1p-64 {
		t.Skip("the processor's fused multiply-add is not exact")
	}
}

// fmaProbe is a variable, so that the compiler leaves the operation to the processor.
var fmaProbe = [...]float64{0x1.7fffffffp0, 0x1.fffffffcp-2, -0x1.7ffffffcp-1}

func TestExtremeStatesAndConstants(t *testing.T) {
	needExactFMA(t)
	everySet(t, func(t *testing.T, rng *rand.Rand) {
		f := field.Goldilocks
		for _, width := range widths {
			for _, edge := range edges {
				state := slices.Repeat([]field.Elem{edge}, width)
				checkDefinition(t, state, fullRoundsHalf, partialRounds, func(field.Elem) field.Elem { return edge })
				// With these constants, every S-box receives an edge value.
				checkDefinition(t, state, fullRoundsHalf, partialRounds, func(x field.Elem) field.Elem { return f.Sub(edge, x) })
				checkDefinition(t, state, fullRoundsHalf, partialRounds, func(x field.Elem) field.Elem { return f.Sub(mixed(rng, 1)[0], x) })
			}
		}
	})
}

// Products of powers of two have low words of zero, so their reductions need corrections that random
// elements need once in 2^32 times. The order of 2 is 192.
func TestPowersOfTwo(t *testing.T) {
	needExactFMA(t)
	everySet(t, func(t *testing.T, _ *rand.Rand) {
		f, power := field.Goldilocks, field.Elem(1)
		for range 192 {
			for _, width := range widths {
				// The state stays zero until the partial round.
				count := 0
				checkDefinition(t, make([]field.Elem, width), 1, 1, func(field.Elem) field.Elem {
					if count++; count <= width {
						return 0
					}
					return power
				})
				checkDefinition(t, make([]field.Elem, width), 1, 1, func(field.Elem) field.Elem { return power })
			}
			power = f.Add(power, power)
		}
	})
}

func TestConversionsKeepElements(t *testing.T) {
	everySet(t, func(t *testing.T, rng *rand.Rand) {
		want := append(mixed(rng, 128-len(edges)), edges...)
		got := make([]field.Elem, len(want))
		done := New(field.Goldilocks, 8).inBatches(uint64(len(want)), func(l lanes, first uint64) bool {
			l.load(0, want[first:], 1)
			l.store(0, got[first:], 1)
			return true
		})
		if !slices.Equal(got[:done], want[:done]) {
			t.Errorf("got %x, want %x", got, want)
		}
	})
}

func TestFromConstantsRefuses(t *testing.T) {
	zeros := func(n int) []field.Elem { return make([]field.Elem, n) }
	for name, c := range map[string]struct {
		width     int
		constants Constants
	}{
		"width 16":                {16, Constants{zeros(16), nil, zeros(16)}},
		"no full rounds":          {8, Constants{}},
		"unequal halves":          {8, Constants{zeros(8), nil, zeros(16)}},
		"a part of a round":       {12, Constants{zeros(8), nil, zeros(8)}},
		"too many full rounds":    {8, Constants{zeros(4*MaxFullRounds + 8), nil, zeros(4*MaxFullRounds + 8)}},
		"too many partial rounds": {8, Constants{zeros(8), zeros(MaxPartialRounds + 1), zeros(8)}},
		"the modulus":             {8, Constants{zeros(8), []field.Elem{modulus}, zeros(8)}},
	} {
		if _, err := FromConstants(field.Goldilocks, c.width, c.constants); !errors.Is(err, narrow.ErrConstants) {
			t.Errorf("%s: got %v, want ErrConstants", name, err)
		}
	}
}

func TestDigestCoversHighHalves(t *testing.T) {
	standard := New(field.Goldilocks, 8)
	c := standard.Constants()
	c.Internal[0] ^= 1 << 40
	if p, err := FromConstants(field.Goldilocks, 8, c); err != nil || p.Digest() == standard.Digest() {
		t.Errorf("another constant gives the same digest, or the error %v", err)
	}
}
