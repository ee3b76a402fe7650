package shard

import (
	"slices"

	"rpp-node/prover/air/packet"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/system"
)

// Two computations run a compiled program on every row of a table: the quotient (quotient.go) and the columns of the
// LogUp lookup argument (lookups.go). The programs do not contain the proof's challenges, but get them as inputs. This
// file prepares those inputs, for the CPU and for package gpu alike.
//
// A program computes in the base field. An element of the extension field, such as a challenge, therefore enters or
// leaves it as D coefficients in the basis 1, X, …, X^(D-1).

// Evaluation is a compiled program that runs on each row of a table, together with its inputs other than the rows. It
// computes either the table's quotient or its lookup columns.
type Evaluation struct {
	Program *packet.Program
	Publics []field.Elem // the table's public values, followed by lookupPublicValues if it has lookups
	// Coefficients are the weights of the program's outputs, by coset of the trace domain (see constraintWeights).
	// They are nil for a program that computes lookup columns.
	Coefficients [][]field.Elem
}

// ConstraintEvaluation returns the program and inputs that evaluate a table's quotient. terminal is the total of the
// table's lookup fractions, and may be nil if the table has no lookups.
func ConstraintEvaluation[T field.Element](j *Job, table int, c *system.Challenges[T], terminal *T) Evaluation {
	s := j.Sys
	e := Evaluation{Program: j.Programs.quotient[table](), Publics: j.Publics[table], Coefficients: constraintWeights(j, table, c.Alpha)}
	if s.Layout.Tables[table].Width() > 0 { // The table has lookup columns.
		e.Publics = slices.Concat(e.Publics, lookupPublicValues(field.Over[T](j.Sys.Ext), s.Layout, c.Lookups, *terminal))
	}
	return e
}

// fractionEvaluation returns the program and inputs that compute the lookup columns of a table, which must have
// lookups. lookupGraph.addFractionOutputs describes the outputs.
func fractionEvaluation[T field.Element](j *Job, table int, c *system.Challenges[T]) Evaluation {
	return Evaluation{Program: j.Programs.fractions[table](), Publics: fractionPublics(j, table, c)}
}

// DivisionEvaluation is fractionEvaluation for a GPU. lookupGraph.addDivisionOutputs describes the outputs.
func DivisionEvaluation[T field.Element](j *Job, table int, c *system.Challenges[T]) Evaluation {
	return Evaluation{Program: j.Programs.divisions[table](), Publics: fractionPublics(j, table, c)}
}

func fractionPublics[T field.Element](j *Job, table int, c *system.Challenges[T]) []field.Elem {
	x := field.Over[T](j.Sys.Ext)
	return slices.Concat(j.Publics[table], lookupPublicValues(x, j.Sys.Layout, c.Lookups, x.Zero())) // The terminal is not known yet.
}

// constraintWeights returns the weights that turn the program's outputs into the quotient Σ α^(n-1-k)·C_k/Z, for n
// constraints C_k. The vanishing polynomial Z is constant on each coset of the trace domain, so there is one list of
// weights for each coset. Each weight is stored as its D coefficients.
//
// The table's own constraints come first, and have one output each. A lookup constraint has its value in the extension
// field, so it has D outputs, and the factor X^i reassembles them. For example, with D = 2, two own constraints and one
// fraction column, n is 2 + 1 + 3 = 6, and the weights are these values divided by Z:
//
//	own constraints      α^5,  α^4
//	lookup constraints   α^3, α^3·X,  α^2, α^2·X,  α, α·X,  1, X
func constraintWeights[T field.Element](j *Job, table int, alpha T) [][]field.Elem {
	x, l, domain := field.Over[T](j.Sys.Ext), &j.Sys.Layout.Tables[table], j.quotientDomain(table)
	ownConstraints, fractionColumns := len(j.Sys.Circuit.Tables[table].Constraints), len(l.Columns)
	count := ownConstraints
	if fractionColumns > 0 {
		count += fractionColumns + 3 // one for each fraction column, and three for the running sum
	}
	powers := x.Powers(alpha, count)
	out := make([][]field.Elem, 1<<j.logEvaluatedCosets(table))
	for c := range out {
		inverseZ := domain.vanishingInv(c)
		for k := range count {
			v := x.MulBase(powers[count-1-k], inverseZ)
			if k < ownConstraints {
				out[c] = append(out[c], field.Parts(&v)[:x.D]...)
				continue
			}
			for i := range x.D {
				e := x.Mul(v, x.Monomial(i))
				out[c] = append(out[c], field.Parts(&e)[:x.D]...)
			}
		}
	}
	return out
}

// lookupPublicValues returns the public values that a table's lookups add, in the order of newLookupGraph: the powers
// of the challenge β, the prefix of each bus (the constant term of its LogUp denominators), and the terminal.
func lookupPublicValues[T field.Element](x field.Arithmetic[T], l *lookup.Layout, ch *lookup.ChallengesOf[T], terminal T) []field.Elem {
	var out []field.Elem
	put := func(values ...T) {
		for _, v := range values {
			out = append(out, field.Parts(&v)[:x.D]...)
		}
	}
	put(x.Powers(ch.Beta, l.MaxWidth)...)
	put(ch.Prefix...)
	put(terminal)
	return out
}
