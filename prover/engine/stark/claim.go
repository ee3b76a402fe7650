package stark

import (
	"errors"
	"fmt"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
)

// checkClaim judges what the proof says at ζ as the verifier will, while the low-degree
// test, with most of the work and all of the grinding, is still to come. It costs next to
// nothing, where evaluating the constraints on every row is part of a proof's time.
//
// It is as sound as the protocol: the columns are committed to before the challenges are
// drawn from them, so a false witness passes with the probability that package soundness
// counts for the constraints (ALI), for ζ (DEEP) and for the buses (LogUp), and then its
// proof is one that every verifier accepts.
func (c *coordinator[T]) checkClaim(p *codec.ProofOf[T]) error {
	s := c.sys
	point, err := s.PointAt(c.seen.Zeta, c.job.LogHeights)
	if err != nil {
		return err
	}
	return contradiction(s.CheckClaim(&system.ClaimOf[T]{
		Lookups: c.seen.Lookups, Alpha: c.seen.Alpha, Point: point,
		Publics: c.job.Publics, Opened: p.Instances, Terminals: p.Terminals, Periodic: c.job.Periodic,
	}))
}

// contradiction marks the errors that come of a false witness. A denominator of a lookup is
// one: an honest one vanishes only for a guessed challenge, but flags of an exclusive lookup
// that are not 0 or 1 can cancel the challenge out.
func contradiction(err error) error {
	if errors.Is(err, system.ErrConstraints) || errors.Is(err, system.ErrBalance) || errors.Is(err, shard.ErrDenominator) {
		return fmt.Errorf("%w: %w", ErrContradiction, err)
	}
	return err
}
