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
// and values that the coordinator has fixed so far.
type (
	Step        = StepOf[field.E]
	Seen        = SeenOf[field.E]
	Challenges  = system.Challenges[field.E]
	Result      = ResultOf[field.E]
	Runner      = RunnerOf[field.E]
	Participant = ParticipantOf[field.E]
	Local       = InProcess[field.E]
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
