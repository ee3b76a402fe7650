package key

import (
	"fmt"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
)

// weakHash finds a Poseidon2 with fewer rounds than Plonky3's default, or with round constants that are clearly not random.
// It finds mistakes and test settings. It cannot find constants that hide a weakness.
func weakHash(s *system.System, _ *verifier.Statement) weakness.List {
	own := s.Protocol().Permutations
	if own == nil {
		return nil
	}
	for _, p := range own.All() {
		if problem := weaknessOf(p); problem != "" {
			return weakness.List{{
				Name:    weakness.WeakHash,
				Problem: fmt.Sprintf("Poseidon2 of width %d is weakened: %s", p.Width(), problem),
				Remedy:  "use Plonky3's default rounds and constants",
			}}
		}
	}
	return nil
}

func weaknessOf(p *poseidon2.Perm) string {
	standard := poseidon2.New(p.Field(), p.Width())
	if p.FullRoundsHalf() < standard.FullRoundsHalf() || p.PartialRounds() < standard.PartialRounds() {
		return fmt.Sprintf("it has fewer rounds than Plonky3's default (%d full and %d partial, instead of %d and %d)",
			2*p.FullRoundsHalf(), p.PartialRounds(), 2*standard.FullRoundsHalf(), standard.PartialRounds())
	}
	if c := p.Constants(); degenerate(p.Field(), slices.Concat(c.Initial, c.Internal, c.Terminal)) {
		return "its round constants are zero, small, repeated or evenly spaced"
	}
	return ""
}

// degenerate counts the constants that are small, or that repeat an earlier constant or an earlier
// difference of neighbours. For the default rounds, random constants exceed the tolerance with a
// probability below 10^-11.
func degenerate(f *field.Field, constants []field.Elem) bool {
	const small, tolerance = 1 << 16, 4
	values, steps := map[field.Elem]bool{}, map[field.Elem]bool{}
	var previous field.Elem
	suspect := 0
	for _, c := range constants {
		step := f.Sub(c, previous)
		if values[c] || steps[step] || min(f.Uint(c), f.Modulus()-f.Uint(c)) < small {
			suspect++
		}
		values[c], steps[step], previous = true, true, c
	}
	return suspect > tolerance
}
