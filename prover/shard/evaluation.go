package shard

import (
	"slices"

	"rpp-node/prover/air/packet"
	"rpp-node/prover/field"
)

// Evaluation is a program over the rows of a table, and its public values.
type Evaluation struct {
	Program *packet.Program
	Publics []field.Elem
	// Coefficients multiply the outputs of constraints, by chunk of committed rows.
	Coefficients [][]field.Elem
}

// Constraints says how a table's quotient is evaluated. The terminal counts if the table has lookups.
func (j *Job) Constraints(table int, c *Challenges, terminal *field.E) Evaluation {
	s := j.Sys
	e := Evaluation{Program: j.Programs.quotient[table](), Publics: j.Publics[table], Coefficients: j.coefficients(table, c.Alpha)}
	if s.Layout.Tables[table].Width() > 0 {
		e.Publics = slices.Concat(e.Publics, lookupValues(s.Ext, s.Layout, c.Lookups, *terminal))
	}
	return e
}

// Fractions says how the lookup columns of a table that has some are evaluated. The outputs are each
// fraction, their sum, and then norm and count of each denominator.
func (j *Job) Fractions(table int, c *Challenges) Evaluation {
	values := lookupValues(j.Sys.Ext, j.Sys.Layout, c.Lookups, field.E{})
	return Evaluation{Program: j.Programs.fractions[table](), Publics: slices.Concat(j.Publics[table], values)}
}

// coefficients are, for each chunk of committed rows, what the outputs of the program are
// multiplied by before they are added up: a power of α over the value that the vanishing
// polynomial has there, for a coefficient i of a lookup constraint also times X^i.
func (j *Job) coefficients(table int, alpha field.E) [][]field.Elem {
	x, l, domain := j.Sys.Ext, &j.Sys.Layout.Tables[table], j.quotientDomain(table)
	constraints, columns := len(j.Sys.Circuit.Tables[table].Constraints), len(l.Columns)
	count := constraints
	if columns > 0 {
		count += columns + 3
	}
	powers := x.Powers(alpha, count)
	out := make([][]field.Elem, 1<<l.LogChunks)
	for c := range out {
		inv := domain.vanishingInv(c)
		for k := range count {
			v := x.MulBase(powers[count-1-k], inv)
			if k < constraints {
				out[c] = append(out[c], v[:x.D]...)
				continue
			}
			for i := range x.D {
				e := x.Mul(v, x.Monomial(i))
				out[c] = append(out[c], e[:x.D]...)
			}
		}
	}
	return out
}
