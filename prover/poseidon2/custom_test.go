package poseidon2

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/guard"
	"rpp-node/prover/poseidon2/internal/plan"
)

// edgeWords are the Montgomery words at the ends and in the middle of the range, and the
// elements 1 and -1.
func edgeWords(f *field.Field) []field.Elem {
	last := field.Elem(f.Modulus() - 1)
	return []field.Elem{0, 1, last, last / 2, last/2 + 1, f.One(), f.Neg(f.One())}
}

// filled returns constants for the given rounds, in the order in which next yields them.
func filled(width, half, partial int, next func() field.Elem) Constants {
	take := func(n int) []field.Elem {
		v := make([]field.Elem, n)
		for i := range v {
			v[i] = next()
		}
		return v
	}
	return Constants{Initial: take(half * width), Internal: take(partial), Terminal: take(half * width)}
}

// filledLike is filled with the numbers of rounds of p.
func filledLike(p *Perm, next func() field.Elem) Constants {
	return filled(p.width, p.FullRoundsHalf(), p.PartialRounds(), next)
}

func randomWords(f *field.Field, rng *rand.Rand) func() field.Elem {
	return func() field.Elem { return field.Elem(rng.Uint32N(f.Modulus())) }
}

// wordSources yield the same edge word throughout, a random choice of edge words, a random
// choice between the two ends of the range, and random words.
func wordSources(f *field.Field, rng *rand.Rand) (sources []func() field.Elem) {
	edges := edgeWords(f)
	for _, w := range edges {
		sources = append(sources, func() field.Elem { return w })
	}
	return append(sources,
		func() field.Elem { return edges[rng.IntN(len(edges))] },
		func() field.Elem { return field.Elem(rng.Uint32N(2) * (f.Modulus() - 1)) },
		randomWords(f, rng))
}

// with returns the permutation that has the field and width of p and other constants.
func with(t testing.TB, p *Perm, c Constants) *Perm {
	t.Helper()
	q, err := FromConstants(p.f, p.width, c)
	if err != nil {
		t.Fatal(err)
	}
	return q
}

// checkStates compares all ways to permute with the definition, on Lanes states.
func checkStates(t *testing.T, p *Perm, states [][]field.Elem) {
	t.Helper()
	var want [][]field.Elem
	for i, s := range states {
		if i > 0 && slices.Equal(s, states[i-1]) {
			want = append(want, want[i-1])
			continue
		}
		want = append(want, slowPermute(p, s))
		plain, one := slices.Clone(s), slices.Clone(s)
		p.Permute(plain)
		p.PermuteOne(one)
		if !slices.Equal(plain, want[i]) || !slices.Equal(one, want[i]) {
			t.Fatalf("constants %d, state %d: Permute gives %d and PermuteOne %d, want %d", p.constants, s, plain, one, want[i])
		}
	}
	got := sideBySide(p, states)
	if p.PermuteLanes(got); !slices.Equal(got, sideBySide(p, want)) {
		t.Fatalf("constants %d, states %d: PermuteLanes gives %d, want %d", p.constants, states, got, sideBySide(p, want))
	}
	checkBatch(t, p, got, sideBySide(p, states))
}

// checkSearch compares the witnesses that a search finds with those that Permute confirms.
func checkSearch(t *testing.T, p *Perm, rng *rand.Rand) {
	t.Helper()
	const bits, end = 2, 2*Lanes + 3
	state, at := someElems(p, rng, p.width), rng.IntN(p.width-plan.Capacity)
	var got, want []uint64
	search := p.NewSearch(state, at, bits)
	for w, ok := search.First(0, end); ok; w, ok = search.First(w+1, end) {
		got = append(got, w)
	}
	for w := range uint64(end) {
		s := slices.Clone(state)
		s[at] = p.f.FromUint(w)
		if p.Permute(s); p.f.Uint(s[p.width-plan.Capacity-1])%(1<<bits) == 0 {
			want = append(want, w)
		}
	}
	if !slices.Equal(got, want) {
		t.Fatalf("constants %d: the witnesses are %d, want %d", p.constants, got, want)
	}
}

// checkEntries tests every entry point of a permutation with extreme and random inputs.
func checkEntries(t *testing.T, p *Perm, rng *rand.Rand) {
	t.Helper()
	var states [][]field.Elem
	for _, w := range edgeWords(p.f) {
		states = append(states, slices.Repeat([]field.Elem{w}, p.width))
	}
	for len(states) < Lanes {
		states = append(states, someElems(p, rng, p.width))
	}
	checkStates(t, p, states)
	checkRows(t, p, rng, Lanes+1, p.width-plan.Capacity, []int{2*p.width + 1, 3})
	checkRows(t, p, rng, 1, p.width-plan.Capacity, []int{p.width})
	if p.width == 2*DigestLen {
		checkPairs(t, p, rng, 2*Lanes+1+rng.IntN(Lanes-1), guard.Sides[0], false)
	}
	checkSearch(t, p, rng)
}

// everyInstance runs a test for each default permutation with each set of kernels.
func everyInstance(t *testing.T, test func(t *testing.T, p *Perm, rng *rand.Rand)) {
	everySet(t, func(t *testing.T) {
		for name, p := range instances {
			t.Run(name, func(t *testing.T) { test(t, p, rand.New(rand.NewPCG(uint64(p.width), 9))) })
		}
	})
}

func TestExtremeConstants(t *testing.T) {
	everyInstance(t, func(t *testing.T, p *Perm, rng *rand.Rand) {
		for _, next := range wordSources(p.f, rng) {
			q := with(t, p, filledLike(p, next))
			if q.kernels.usable() != p.kernels.usable() || q.kernels.wide() != p.kernels.wide() {
				t.Fatal("other constants do not get the kernels of the default ones")
			}
			checkEntries(t, q, rng)
		}
	})
}

// steered returns constants under which a state reaches every S-box as the word that next yields.
func steered(p *Perm, state []field.Elem, next func() field.Elem) Constants {
	f, s := p.f, slices.Clone(state)
	c := filledLike(p, next)
	steer := func(x, constant *field.Elem) {
		word := *constant
		*constant, *x = f.Sub(word, *x), f.Exp(word, uint64(f.SBoxDegree()))
	}
	full := func(constants []field.Elem) {
		for round := range slices.Chunk(constants, p.width) {
			for i := range round {
				steer(&s[i], &round[i])
			}
			p.ExternalLinear(s)
		}
	}
	p.ExternalLinear(s)
	full(c.Initial)
	for r := range c.Internal {
		steer(&s[0], &c.Internal[r])
		p.InternalLinear(s)
	}
	full(c.Terminal)
	return c
}

// TestSteeredConstants brings extreme words to the S-boxes of all rounds. With fixed
// constants, an input can only do that in the first round.
func TestSteeredConstants(t *testing.T) {
	everyInstance(t, func(t *testing.T, p *Perm, rng *rand.Rand) {
		for _, next := range wordSources(p.f, rng) {
			state := someElems(p, rng, p.width)
			checkStates(t, with(t, p, steered(p, state, next)), slices.Repeat([][]field.Elem{state}, Lanes))
		}
	})
}

// constantsForTable returns the constants that put the residue u into every place of the
// IFMA table that holds a round constant. A round's constants reach the table by a linear
// map that keeps equal elements equal, so the table of constants that are all 1 gives the factors.
func constantsForTable(t *testing.T, p *Perm, u uint64) Constants {
	f := p.f
	residue := func(q *Perm, at, round int) field.Elem {
		w := int64(q.table[at+p.width*round])
		switch {
		case round == 0 && at == p.arranged.Initial:
			w /= 2
		case round > 0 && p.arranged.Degree == 3:
			w--
		case round > 0:
			w = -w
		}
		return f.FromInt(w)
	}
	ones := with(t, p, filledLike(p, f.One))
	c := filledLike(p, func() field.Elem { return f.Mul(f.FromUint(u), f.Inv(f.FromUint(1<<52))) })
	for at, half := range map[int][]field.Elem{p.arranged.Initial: c.Initial, p.arranged.Final: c.Terminal} {
		for i := range half {
			half[i] = f.Mul(f.FromUint(u), f.Inv(residue(ones, at, i/p.width)))
		}
	}
	q := with(t, p, c)
	if q.table[p.arranged.First] != u || residue(q, p.arranged.Final, fullRoundsHalf-1) != f.FromUint(u) {
		t.Fatalf("the table does not hold %d", u)
	}
	return c
}

// constantsForNarrow returns the constants that the narrow kernels read as the word w. Their
// table differs from the constants by a fixed excess, which constants of zero reveal.
func constantsForNarrow(t *testing.T, p *Perm, w field.Elem) Constants {
	const rowWords = plan.ConstantBytes / 4
	f := p.f
	flat := with(t, p, filledLike(p, func() field.Elem { return 0 })).flat
	c := filledLike(p, func() field.Elem { return w })
	partial := flat[(len(flat)-len(c.Internal)*rowWords)/2:]
	for r := range c.Internal {
		c.Internal[r] = f.Sub(w, field.Elem(partial[r*rowWords]+f.Modulus()))
	}
	for i := range p.width {
		// The first initial word is what a constant of zero becomes without any excess.
		c.Terminal[i] = f.Sub(w, field.Elem(partial[(len(c.Internal)+i)*rowWords]-flat[0]))
	}
	return c
}

// TestExtremeTables makes the words that the kernels read extreme. These words are derived
// from the round constants, so extreme constants alone do not achieve that.
func TestExtremeTables(t *testing.T) {
	everyInstance(t, func(t *testing.T, p *Perm, rng *rand.Rand) {
		for _, u := range []uint32{0, 1, p.f.Modulus() - 1} {
			checkEntries(t, with(t, p, constantsForTable(t, p, uint64(u))), rng)
			checkEntries(t, with(t, p, constantsForNarrow(t, p, field.Elem(u))), rng)
		}
	})
}

func TestOtherRoundCounts(t *testing.T) {
	everyInstance(t, func(t *testing.T, p *Perm, rng *rand.Rand) {
		usual := p.PartialRounds()
		for _, rounds := range [][2]int{
			{1, 0}, {4, 0}, {1, 1}, {2, 2}, {3, 3}, {3, usual}, {5, usual}, {4, usual - 1}, {4, usual + 1},
			{4, MaxPartialRounds - 1}, {MaxFullRounds / 2, MaxPartialRounds},
		} {
			q := with(t, p, filled(p.width, rounds[0], rounds[1], randomWords(p.f, rng)))
			if got := [2]int{q.FullRoundsHalf(), q.PartialRounds()}; got != rounds {
				t.Fatalf("the rounds are %d, want %d", got, rounds)
			}
			if q.PartialRounds() > 0 && q.kernels.usable() != p.kernels.usable() {
				t.Fatalf("the rounds %d get no kernels", rounds)
			}
			checkEntries(t, q, rng)
		}
	})
}

func TestFromConstantsCopies(t *testing.T) {
	for name, p := range instances {
		c := p.Constants()
		if with(t, p, c) != p {
			t.Errorf("%s: the default constants give a second instance", name)
		}
		c.Internal[0] = p.f.Add(c.Internal[0], p.f.One())
		q := with(t, p, c)
		if q == p || q.Digest() == p.Digest() || !q.Constants().equal(c) {
			t.Errorf("%s: a changed constant is lost", name)
		}
		if c.Initial[0]++; q.Constants().equal(c) {
			t.Errorf("%s: the permutation shares the caller's constants", name)
		}
	}
}

func TestFromConstantsRefusals(t *testing.T) {
	f := field.BabyBear
	zeros := func(width, half, partial int) Constants {
		return filled(width, half, partial, func() field.Elem { return 0 })
	}
	changed := func(change func(c *Constants)) Constants {
		c := zeros(16, 4, 13)
		change(&c)
		return c
	}
	unreduced := field.Elem(f.Modulus())
	for what, c := range map[string]Constants{
		"no constants":               {},
		"an incomplete round":        zeros(15, 4, 13),
		"halves of different length": changed(func(c *Constants) { c.Terminal = c.Terminal[16:] }),
		"too many full rounds":       zeros(16, MaxFullRounds/2+1, 13),
		"too many partial rounds":    zeros(16, 4, MaxPartialRounds+1),
		"an unreduced initial word":  changed(func(c *Constants) { c.Initial[63] = unreduced }),
		"an unreduced internal word": changed(func(c *Constants) { c.Internal[0] = unreduced }),
		"an unreduced terminal word": changed(func(c *Constants) { c.Terminal[5] = ^field.Elem(0) }),
	} {
		if _, err := FromConstants(f, 16, c); !errors.Is(err, ErrConstants) {
			t.Errorf("%s: the error is %v", what, err)
		}
	}
	for _, width := range []int{0, 8, 32} {
		if _, err := FromConstants(f, width, zeros(width, 4, 13)); !errors.Is(err, ErrConstants) {
			t.Errorf("width %d: the error is %v", width, err)
		}
	}
}

// FuzzConstants tests every entry point with constants and numbers of rounds from the fuzzer.
func FuzzConstants(f *testing.F) {
	f.Add(uint64(1), uint8(3), uint8(13))
	f.Fuzz(func(t *testing.T, seed uint64, half, partial uint8) {
		everySet(t, func(t *testing.T) {
			p, rng := perms[seed%uint64(len(perms))], rand.New(rand.NewPCG(seed, 10))
			sources := wordSources(p.f, rng)
			next := sources[rng.IntN(len(sources))]
			checkEntries(t, with(t, p, filledLike(p, next)), rng)
			checkEntries(t, with(t, p, filled(p.width, 1+int(half)%(MaxFullRounds/2), int(partial), next)), rng)
		})
	})
}

func BenchmarkFromConstants(b *testing.B) {
	for _, p := range perms {
		b.Run(fmt.Sprintf("%s-%d", p.f.Name(), p.width), func(b *testing.B) {
			c := filledLike(p, randomWords(p.f, rand.New(rand.NewPCG(1, 11))))
			for b.Loop() {
				with(b, p, c)
			}
		})
	}
}
