package system

import (
	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/challenger"
)

// The messages of the transcript up to ζ, in order (docs/formats/circuit.md). Both sides make
// these calls; each takes what the prover has sent by then.

// observeSize absorbs an integer as an extension element, as batch-stark does.
func (s *System) observeSize(t challenger.Transcript, label string, n int) {
	if s.Ext.Wide() {
		challenger.AbsorbOver(s.Ext, t, label, field.EWide{s.integer(n)})
	} else {
		t.ObserveExt(label, field.E{s.integer(n)})
	}
}

// Begin absorbs the seed, the shapes, the main commitment, the public values and the
// preprocessed commitment.
func (s *System) Begin(t challenger.Transcript, logHeights []int, main []merkle.Digest, publics [][]field.Elem) {
	t.Observe("seed", s.Seed...)
	p := s.Protocol()
	switch separators := formats.Of(p.Format).Separators; {
	case !separators && p.Kind == Batch:
		s.beginBatch07(t, logHeights, main, publics)
	case !separators:
		s.beginUni07(t, logHeights[0], main, publics[0])
	case p.Kind == Batch:
		s.beginBatch08(t, logHeights, main, publics)
	default:
		s.beginUni08(t, logHeights[0], main, publics[0])
	}
}

// observePreprocessed absorbs the preprocessed commitment, if there is one.
func (s *System) observePreprocessed(t challenger.Transcript) {
	if s.HasPreprocessed() {
		t.ObserveCap("preprocessed", s.PrepCap)
	}
}

// observeUni absorbs the commitments and the public values in the order of uni-stark.
func (s *System) observeUni(t challenger.Transcript, main []merkle.Digest, publics []field.Elem) {
	t.ObserveCap("main", main)
	s.observePreprocessed(t)
	t.Observe("public", publics...)
}

// Lookup draws the lookup challenges. Only for circuits with lookups. In format 0.8, the proof
// of work of Protocol.LookupPoWBits comes first.
func (s Typed[T]) Lookup(t challenger.Transcript) *lookup.ChallengesOf[T] {
	alpha := challenger.DrawOver[T](s.Ext, t, "lookup-alpha")
	beta := challenger.DrawOver[T](s.Ext, t, "lookup-beta")
	return lookup.NewChallengesIn(s.Layout, s.Evaluator(), alpha, beta)
}

// Permutation absorbs the permutation commitment and the terminals.
func (s Typed[T]) Permutation(t challenger.Transcript, cap []merkle.Digest, terminals []*T) {
	t.ObserveCap("permutation", cap)
	for _, v := range terminals {
		if v != nil {
			challenger.AbsorbOver(s.Ext, t, "terminal", *v)
		}
	}
}

// Alpha draws the challenge that folds constraints.
func (s Typed[T]) Alpha(t challenger.Transcript) T { return challenger.DrawOver[T](s.Ext, t, "alpha") }

// Quotient absorbs the quotient commitment. In format 0.8, the proof of work of
// Protocol.OODPoWBits follows.
func (s *System) Quotient(t challenger.Transcript, quotient []merkle.Digest) {
	t.ObserveCap("quotient", quotient)
}

// Random absorbs the commitment to the random polynomials of a hiding proof. It directly follows
// the quotient commitment.
func (s *System) Random(t challenger.Transcript, random []merkle.Digest) {
	t.ObserveCap("random", random)
}

// OutOfDomain draws the out-of-domain point ζ.
func (s Typed[T]) OutOfDomain(t challenger.Transcript) T {
	return challenger.DrawOver[T](s.Ext, t, "zeta")
}

// Challenges are what the transcript has given so far.
type Challenges[T field.Element] struct {
	Lookups *lookup.ChallengesOf[T] // nil before they are drawn, or without lookups
	Alpha   T
	Zeta    T
}
