//width:31

package lookup

import (
	"rpp-node/prover/field"
)

// The generic types for the element type field.E, which holds the extensions of degree 4 and 5.
type (
	Challenges = ChallengesOf[field.E]
	Point      = PointOf[field.E]
)

// NewChallenges is NewChallengesOf for field.E.
func (l *Layout) NewChallenges(x *field.Ext, alpha, beta field.E) *Challenges {
	return NewChallengesOf(l, field.Over[field.E](x), alpha, beta)
}

// Eval is EvalOf for field.E.
func (t *Table) Eval(x *field.Ext, ch *Challenges, p *Point) []field.E {
	return EvalOf(t, field.Over[field.E](x), ch, p)
}
