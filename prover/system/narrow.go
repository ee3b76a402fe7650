//width:31

package system

import (
	"rpp-node/prover/challenger"
	"rpp-node/prover/field"
	"rpp-node/prover/fri"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
)

// The generic types for the element type field.E, which holds the extensions of degree 4 and 5.
type (
	Claim     = ClaimOf[field.E]
	ZetaPoint = ZetaPointOf[field.E]
	Selectors = SelectorsOf[field.E]
)

// PointAt is Typed.PointAt for field.E.
func (s *System) PointAt(zeta field.E, logHeights []int) (*ZetaPoint, error) {
	return Over[field.E](s).PointAt(zeta, logHeights)
}

// CheckClaim is Typed.CheckClaim for field.E.
func (s *System) CheckClaim(c *Claim) error {
	return Over[field.E](s).CheckClaim(c)
}

// Defect is Typed.Defect for field.E.
func (s *System) Defect(c *Claim, table int) field.E {
	return Over[field.E](s).Defect(c, table)
}

// Lookup is Typed.Lookup for field.E.
func (s *System) Lookup(t challenger.Transcript) *lookup.Challenges {
	return Over[field.E](s).Lookup(t)
}

// Permutation is Typed.Permutation for field.E.
func (s *System) Permutation(t challenger.Transcript, cap []merkle.Digest, terminals []*field.E) {
	Over[field.E](s).Permutation(t, cap, terminals)
}

// Alpha is Typed.Alpha for field.E.
func (s *System) Alpha(t challenger.Transcript) field.E {
	return Over[field.E](s).Alpha(t)
}

// OutOfDomain is Typed.OutOfDomain for field.E.
func (s *System) OutOfDomain(t challenger.Transcript) field.E {
	return Over[field.E](s).OutOfDomain(t)
}

// Opening is Typed.Opening for field.E.
func (s *System) Opening() *fri.Messages {
	return Over[field.E](s).Opening()
}

// Zeta is Quotient followed by OutOfDomain, for a protocol that does not grind between them.
func (s *System) Zeta(t challenger.Transcript, quotient []merkle.Digest) field.E {
	s.Quotient(t, quotient)
	return s.OutOfDomain(t)
}

// SelectorsAt is SelectorsAtOf for field.E.
func SelectorsAt(x *field.Ext, log int, z field.E) (Selectors, bool) {
	return SelectorsAtOf(field.Over[field.E](x), log, z)
}
