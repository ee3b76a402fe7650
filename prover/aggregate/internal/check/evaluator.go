package check

import (
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// evaluator is the system.Evaluator that records.
type evaluator struct {
	b         *program.Builder
	generator program.Value // X, which generates the extension
}

func newEvaluator(b *program.Builder) *evaluator {
	return &evaluator{b, program.Of(b.ConstantBlock(program.Block{1: base.One()}))}
}

func (e *evaluator) One() field.E             { return extName(program.Integer(1)) }
func (e *evaluator) Add(x, y field.E) field.E { return extName(e.b.Add(extValue(x), extValue(y))) }
func (e *evaluator) Sub(x, y field.E) field.E { return extName(e.b.Sub(extValue(x), extValue(y))) }
func (e *evaluator) Mul(x, y field.E) field.E { return extName(e.b.Mul(extValue(x), extValue(y))) }
func (e *evaluator) Inv(x field.E) field.E    { return extName(e.b.Inv(extValue(x))) }

func (e *evaluator) SubBase(x field.E, k field.Elem) field.E { return e.Sub(x, extName(elemValue(k))) }
func (e *evaluator) MulBase(x field.E, k field.Elem) field.E { return e.Mul(x, extName(elemValue(k))) }
func (e *evaluator) Exp(x field.E, n uint64) field.E         { return extName(e.b.Exp(extValue(x), n)) }
func (e *evaluator) Exp2(x field.E, k int) field.E           { return e.Exp(x, 1<<k) }

func (e *evaluator) FromBasis(c []field.E) field.E {
	return extName(e.b.Horner(extValues(c), e.generator))
}

func (e *evaluator) Vanishes(x field.E) bool {
	e.b.Section("the check at the out-of-domain point")
	e.b.AssertZero(extValue(x))
	return true
}

func (e *evaluator) Nodes(t *air.Table, at *air.PointOf[field.E]) []field.E {
	v := make([]field.E, len(t.Nodes))
	for i, n := range t.Nodes {
		switch n.Op {
		case air.OpConst:
			v[i] = extName(program.Constant(n.Value))
		case air.OpMain:
			v[i] = [...][]field.E{at.Main, at.MainNext}[n.A][n.B]
		case air.OpPrep:
			v[i] = [...][]field.E{at.Prep, at.PrepNext}[n.A][n.B]
		case air.OpPublic:
			v[i] = extName(elemValue(at.Publics[n.A]))
		case air.OpFirst:
			v[i] = at.First
		case air.OpLast:
			v[i] = at.Last
		case air.OpTrans:
			v[i] = at.Trans
		case air.OpAdd:
			v[i] = e.Add(v[n.A], v[n.B])
		case air.OpSub:
			v[i] = e.Sub(v[n.A], v[n.B])
		case air.OpMul:
			v[i] = e.Mul(v[n.A], v[n.B])
		case air.OpNeg:
			v[i] = extName(extValue(v[n.A]).Neg())
		default: // the verifier has refused periodic columns, because the statement has no values for them
			panic("check: unknown operation in a table's graph")
		}
	}
	return v
}
