package system

import (
	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
)

// Typed is a System together with the type T of its extension's elements. It has the methods that
// take or return such elements. System has the same methods for field.E only.
type Typed[T field.Element] struct {
	*System
	X field.Arithmetic[T]

	evaluator Evaluator[T] // nil to compute with X
}

// Over returns a system with its element type. It panics unless field.Holds[T](s.Ext).
func Over[T field.Element](s *System) Typed[T] { return Typed[T]{System: s, X: field.Over[T](s.Ext)} }

// Evaluator carries out the check at ζ. The prover and the verifier compute the check, and the
// compiler of recursive verifiers records it, so that its equations are written only once.
type Evaluator[T field.Element] interface {
	lookup.Algebra[T]
	// Nodes evaluates every node of a table's graph at a point.
	Nodes(t *air.Table, at *air.PointOf[T]) []T
	// Vanishes reports whether a is zero. A recorder asserts that it is, and reports true.
	Vanishes(a T) bool
}

// With returns the system with another evaluator for Lookup, PointAt, CheckClaim and Defect.
func (s Typed[T]) With(e Evaluator[T]) Typed[T] {
	s.evaluator = e
	return s
}

// Evaluator returns the evaluator that With has set, or else the evaluator that computes.
func (s Typed[T]) Evaluator() Evaluator[T] {
	if s.evaluator != nil {
		return s.evaluator
	}
	return &computer[T]{s.X}
}

type computer[T field.Element] struct{ field.Arithmetic[T] }

func (c *computer[T]) Nodes(t *air.Table, at *air.PointOf[T]) []T {
	return air.EvalPointOf(t, c.Arithmetic, at)
}

func (c *computer[T]) Vanishes(a T) bool { return a == c.Zero() }
