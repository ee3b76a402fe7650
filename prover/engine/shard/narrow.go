//width:31

package shard

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// This file names this package's generic types and functions for the element type field.E, so that callers need no type
// argument. The marker width:31 above restricts the file to the 31-bit fields: the generator that copies this package
// for the 64-bit Goldilocks field skips it (see prover/goldilocks/doc.go).

// These are the generic types for field.E, which holds the extensions of degree 4 and 5. Seen has the challenges
// and values that the coordinator has fixed so far. OpenSum is a partial sum of the openings of one matrix.
type (
	Step        = StepOf[field.E]
	Seen        = SeenOf[field.E]
	Challenges  = system.Challenges[field.E]
	Result      = ResultOf[field.E]
	OpenSum     = OpenSumOf[field.E]
	Runner      = RunnerOf[field.E]
	Participant = ParticipantOf[field.E]
	Local       = InProcess[field.E]
	Accelerated = AcceleratedOf[field.E]
	Starter     = StarterOf[field.E]
)

// LocalOf returns a Local that consists of the given participants. It is NewInProcess for field.E.
func LocalOf(participants ...Participant) *Local { return NewInProcess(participants...) }

// NewParticipant is NewParticipantOf for field.E.
func NewParticipant(j *Job, traces []matrix.Matrix, dev device.Device, part Part) Participant {
	return NewParticipantOf[field.E](j, traces, dev, part)
}

// CodewordRows is CodewordRowsOf for field.E.
func CodewordRows(x *field.Ext, codeword []field.E, logArity int) matrix.Matrix {
	return CodewordRowsOf(field.Over[field.E](x), codeword, logArity)
}

// Points returns the points at which a matrix is opened.
func (j *Job) Points(m *system.Mat, zeta field.E) []field.E { return openingPoints(j, m, zeta) }

// Constraints returns the program and inputs that evaluate a table's quotient. terminal is the total of the table's
// lookup fractions, and may be nil if the table has no lookups.
func (j *Job) Constraints(table int, c *Challenges, terminal *field.E) Evaluation {
	return constraintEvaluation(j, table, c, terminal)
}

// Fractions returns the program and inputs that compute the lookup columns of a table. The outputs are each fraction,
// their sum, and then for each division the field norm of its denominator and its numerator (the lookup's multiplicity).
// The norm is zero exactly if the denominator is, so these last outputs reveal a division by zero.
func (j *Job) Fractions(table int, c *Challenges) Evaluation { return fractionEvaluation(j, table, c) }
