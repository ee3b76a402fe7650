package shard

import (
	"slices"

	"rpp-node/prover/air/packet"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/system"
)

// Evaluation is a compiled program that runs on each row of a table, together with its inputs other than the rows. It
// computes either the table's quotient or its lookup (LogUp) columns.
type Evaluation struct {
	Program *packet.Program
	Publics []field.Elem
	// Coefficients are the weights of the program's outputs, by coset of the trace domain (see constraintWeights).
	// They are nil for a program that computes lookup columns.
	Coefficients [][]field.Elem
}

// constraintEvaluation returns the program and inputs that evaluate a table's quotient. terminal is the total of the
// table's lookup fractions, and may be nil if the table has no lookups.
func constraintEvaluation[T field.Element](j *Job, table int, c *system.Challenges[T], terminal *T) Evaluation {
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
	x := field.Over[T](j.Sys.Ext)
	values := lookupPublicValues(x, j.Sys.Layout, c.Lookups, x.Zero()) // The terminal is not known yet.
	return Evaluation{Program: j.Programs.fractions[table](), Publics: slices.Concat(j.Publics[table], values)}
}

// constraintWeights returns the weights with which the program's outputs are summed into the quotient, for each coset
// of the trace domain. The vanishing polynomial Z is constant on such a coset, and constraint k of n has the weight
// α^(n-1-k)/Z. A lookup constraint is over the extension field, so it has D outputs, and output i has the further
// factor X^i, where 1, X, …, X^(D-1) is the basis of that field. Each weight is stored as its D coefficients.
func constraintWeights[T field.Element](j *Job, table int, alpha T) [][]field.Elem {
	x, l, domain := field.Over[T](j.Sys.Ext), &j.Sys.Layout.Tables[table], j.quotientDomain(table)
	constraints, columns := len(j.Sys.Circuit.Tables[table].Constraints), len(l.Columns)
	count := constraints
	if columns > 0 {
		count += columns + 3 // one for each fraction column, and three for the running sum
	}
	powers := x.Powers(alpha, count)
	out := make([][]field.Elem, 1<<j.logEvaluatedCosets(table))
	for c := range out {
		inv := domain.vanishingInv(c)
		for k := range count {
			v := x.MulBase(powers[count-1-k], inv)
			if k < constraints {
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
