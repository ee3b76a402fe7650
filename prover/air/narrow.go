//width:31

package air

import "rpp-node/prover/field"

// Point is PointOf for the extensions of degree 4 and 5.
type Point = PointOf[field.E]

// EvalPoint is EvalPointOf for field.E.
func (t *Table) EvalPoint(x *field.Ext, in *Point) []field.E {
	return EvalPointOf(t, field.Over[field.E](x), in)
}
