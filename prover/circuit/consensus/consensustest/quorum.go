package consensustest

import (
	"math"
	"slices"

	"rpp-node/prover/circuit/consensus/internal/tables"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// onlyFirst lets the first n validators vote, and nobody else.
func onlyFirst(n int) func(*world) {
	return func(w *world) {
		for i := range w.in.Set {
			w.in.Set[i].Ballot = nil
			if i < n {
				w.vote(i, &w.in.Vote)
			}
		}
	}
}

// quorumLies make a quorum of less.
func quorumLies() []lie {
	return slices.Concat([]lie{
		{name: "exactly two thirds", caught: "table vote", world: onlyFirst(4)},
		{name: "half", caught: "table vote", world: onlyFirst(3)},
		{
			name: "exactly two thirds, with carries that are no bytes", caught: "bus range8", world: onlyFirst(4),
			bound: func(s *tables.Assignment) {
				congruent(s, tables.Margin, marginOf(s), tables.MarginBias, 0)
			},
		},
		{
			name: "more support than the voters have, modulo p", caught: "bus range8", world: onlyFirst(4),
			bound: func(s *tables.Assignment) {
				republish(s, tables.PublicSupport, congruent(s, tables.Support, s.All().Support, 0, 17*unit))
			},
		},
		{
			name: "less power in all, modulo p", caught: "bus range8", world: onlyFirst(3),
			bound: func(s *tables.Assignment) {
				republish(s, tables.PublicTotal, congruent(s, tables.Total, s.All().Total, 0, 10*unit))
			},
		},
	},
		each(gadget.LimbsU64, "exactly two thirds are more if a limb is wrong", func(i int) lie {
			return lie{caught: "table vote", world: onlyFirst(4), bound: func(s *tables.Assignment) {
				// -1 and one in that limb
				margin := marginOf(s)
				bump(&margin[i])
				value, carries := s.Sum(tables.Margin)
				*value = tables.BytesOf(uint64(1)<<(gadget.LimbBits*i) - 1)
				carry(value, carries, margin, tables.MarginBias)
			}}
		}),
		each(2*gadget.LimbsU64, "exactly two thirds are more if a byte is negative", func(i int) lie {
			return lie{caught: "bus range8", world: onlyFirst(4), bound: func(s *tables.Assignment) {
				// -1 = 2^8i - 1 - 2^8i
				value, carries := s.Sum(tables.Margin)
				*value = tables.BytesOf(uint64(1)<<(8*i) - 1)
				value[i] = gadget.Field.Neg(one)
				carry(value, carries, marginOf(s), tables.MarginBias)
			}}
		}),
		sumLies("support", tables.Support, tables.PublicSupport, func(limb *field.Elem) { bump(limb) }),
		sumLies("total", tables.Total, tables.PublicTotal, func(limb *field.Elem) { *limb = gadget.Field.Sub(*limb, one) }),
	)
}

// sumLies get a limb of a sum wrong: on its row, or in public only.
func sumLies(name string, which tables.Sum, public int, change func(limb *field.Elem)) []lie {
	return slices.Concat(
		each(gadget.LimbsU64, name+" with a wrong limb", func(i int) lie {
			return lie{caught: "table vote", bound: func(s *tables.Assignment) {
				change(&s.Publics[public+i])
				sum, _ := gadget.U64OfLimbs(s.Publics[public:])
				value, _ := s.Sum(which)
				*value = tables.BytesOf(sum)
				republish(s, public, sum)
			}}
		}),
		each(gadget.LimbsU64, name+" with another limb in public", func(i int) lie {
			return lie{caught: "table vote", bound: func(s *tables.Assignment) {
				change(&s.Publics[public+i])
				sum, _ := gadget.U64OfLimbs(s.Publics[public:])
				republish(s, public, sum)
			}}
		}))
}

// overflowLies use powers that make 2^64 and more.
func overflowLies() []lie {
	return []lie{
		{
			name: "one has almost 2^64, and all together less", caught: "table vote",
			world: func(w *world) { w.in.Set[absent].Power = math.MaxUint64 - unit },
		},
	}
}

// republish publishes a sum, and says what follows for the margin.
func republish(s *tables.Assignment, at int, sum uint64) {
	limbs := gadget.LimbsOfU64(sum)
	publish(at, limbs[:]...)(s)
	total, _ := gadget.U64OfLimbs(s.Publics[tables.PublicTotal:])
	support, _ := gadget.U64OfLimbs(s.Publics[tables.PublicSupport:])
	s.Margin(total, support)
}

// marginOf is 3·support - 2·total - 1, limb by limb.
func marginOf(s *tables.Assignment) (margin [gadget.LimbsU64]field.Elem) {
	f := gadget.Field
	for i := range margin {
		support, total := s.Publics[tables.PublicSupport+i], s.Publics[tables.PublicTotal+i]
		margin[i] = f.Sub(f.Mul(num(3), support), f.Add(total, total))
	}
	margin[0] = f.Sub(margin[0], one)
	return margin
}

// carry writes the carries with which a sum's equations hold but for the last, whatever its
// value is.
func carry(value, carries *[2 * gadget.LimbsU64]field.Elem, sum [gadget.LimbsU64]field.Elem, bias uint64) {
	f := gadget.Field
	down, in := f.Inv(num(1<<gadget.LimbBits)), field.Elem(0)
	for i := range gadget.LimbsU64 - 1 {
		limb := f.Add(value[2*i], f.Mul(value[2*i+1], num(1<<8)))
		in = f.Mul(f.Sub(f.Add(sum[i], in), limb), down)
		carries[i] = f.Add(in, num(bias))
	}
}

// congruent writes a value on a sum's row that is right modulo p only, at least least, and
// the carries with which the row's equations hold, which are no bytes. It returns the value.
func congruent(s *tables.Assignment, which tables.Sum, sums [gadget.LimbsU64]field.Elem, bias, least uint64) uint64 {
	f := gadget.Field
	value := field.Elem(0)
	for i := range sums {
		value = f.Add(f.Mul(value, num(1<<gadget.LimbBits)), sums[gadget.LimbsU64-1-i])
	}
	p := uint64(f.Modulus())
	v := uint64(f.Uint(value)) + (least+p-1)/p*p
	bytes, carries := s.Sum(which)
	*bytes = tables.BytesOf(v)
	carry(bytes, carries, sums, bias)
	return v
}
