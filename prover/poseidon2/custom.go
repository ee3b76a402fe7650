package poseidon2

import (
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/field"
)

// ErrConstants reports round constants that do not define a supported permutation.
var ErrConstants = errors.New("poseidon2: invalid round constants")

// The limits on the number of rounds that FromConstants accepts.
const (
	// MaxFullRounds counts the full rounds before and after the partial rounds together.
	MaxFullRounds = 32
	// MaxPartialRounds counts the rounds that have a single S-box.
	MaxPartialRounds = 256
)

// Constants are the round constants of a permutation, as Montgomery elements. Their
// lengths determine the number of rounds.
type Constants struct {
	// Initial and Terminal belong to the full rounds before and after the partial rounds.
	// Each holds one element per state element and round, round by round, and both have
	// the same length. Internal holds one element per partial round.
	Initial, Internal, Terminal []field.Elem
}

// FromConstants returns the permutation of width 16 or 24 that has Plonky3's matrices and
// the given round constants, which it copies. If they are the default constants, it
// returns the instance that New returns. All errors wrap ErrConstants.
//
// All kernels serve any constants with the default numbers of rounds, which are also the
// numbers that Plonky3 chooses for 128 bits of security. Other numbers of rounds run on the
// kernels for 32-bit words, even where the processor has IFMA. A permutation without partial
// rounds runs on the portable code.
func FromConstants(f *field.Field, width int, c Constants) (*Perm, error) {
	standard := lookup(f, width)
	if standard == nil {
		return nil, fmt.Errorf("%w: the width is %d, but it must be 16 or 24 over KoalaBear or BabyBear", ErrConstants, width)
	}
	if err := c.check(f, width); err != nil {
		return nil, err
	}
	if c.equal(standard.constants) {
		return standard, nil
	}
	return build(f, standard.arranged, standard.kernels, c.clone()), nil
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
		if i := slices.IndexFunc(part, func(v field.Elem) bool { return uint32(v) >= f.Modulus() }); i >= 0 {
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
