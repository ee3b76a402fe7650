package system

import "rpp-node/prover/field"

// Typed is a System together with the type T of its extension's elements. It has the methods that
// take or return such elements. System has the same methods for field.E only.
type Typed[T field.Element] struct {
	*System
	X field.Arithmetic[T]
}

// Over returns a system with its element type. It panics unless field.Holds[T](s.Ext).
func Over[T field.Element](s *System) Typed[T] { return Typed[T]{s, field.Over[T](s.Ext)} }
