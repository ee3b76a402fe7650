package poseidon2

import (
	"fmt"
	"slices"

	"rpp-node/prover/field"
)

// Constants are the round constants of a permutation, as elements of its field. Their
// lengths determine the number of rounds.
type Constants struct {
	// Initial and Terminal belong to the full rounds before and after the partial rounds.
	// Each holds one element per state element and round, round by round, and both have
	// the same length. Internal holds one element per partial round.
	Initial, Internal, Terminal []field.Elem
}

// Constants returns a copy of the permutation's round constants.
func (p *Perm) Constants() Constants { return p.constants.clone() }

func (c Constants) check(f *field.Field, width int) error {
	switch n := len(c.Initial); {
	case n != len(c.Terminal):
		return fmt.Errorf("%w: there are %d initial and %d terminal constants, but their numbers must be equal",
			ErrConstants, n, len(c.Terminal))
	case n == 0 || n%width != 0:
		return fmt.Errorf("%w: there are %d initial constants, which is not a positive multiple of the width %d",
			ErrConstants, n, width)
	case 2*n/width > MaxFullRounds:
		return fmt.Errorf("%w: there are %d full rounds, and the limit is %d", ErrConstants, 2*n/width, MaxFullRounds)
	case len(c.Internal) > MaxPartialRounds:
		return fmt.Errorf("%w: there are %d partial rounds, and the limit is %d", ErrConstants, len(c.Internal), MaxPartialRounds)
	}
	names := [...]string{"initial", "internal", "terminal"}
	for k, part := range [...][]field.Elem{c.Initial, c.Internal, c.Terminal} {
		if i := slices.IndexFunc(part, func(v field.Elem) bool { return field.Word(v) >= f.Modulus() }); i >= 0 {
			return fmt.Errorf("%w: %s constant %d is not below the modulus of %s", ErrConstants, names[k], i, f.Name())
		}
	}
	return nil
}

func (c Constants) equal(d Constants) bool {
	return slices.Equal(c.Initial, d.Initial) && slices.Equal(c.Internal, d.Internal) && slices.Equal(c.Terminal, d.Terminal)
}

func (c Constants) clone() Constants {
	return Constants{Initial: slices.Clone(c.Initial), Internal: slices.Clone(c.Internal), Terminal: slices.Clone(c.Terminal)}
}
