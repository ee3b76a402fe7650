package system

import (
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
)

// SelectorsOf are the row selectors and the vanishing polynomial of a trace domain at a
// point outside it, unnormalised as upstream's.
type SelectorsOf[T field.Element] struct {
	First, Last, Trans T
	InvVanishing       T
}

// SelectorsAtOf evaluates them for the subgroup of order 2^log. It reports false where the
// point lies in the subgroup.
func SelectorsAtOf[T field.Element](x field.Arithmetic[T], log int, z T) (SelectorsOf[T], bool) {
	return selectorsIn(x, x.Base, log, z)
}

// selectorsIn is SelectorsAtOf in any algebra. In a recording, it is the inversion of the vanishing
// polynomial that refuses a point in the subgroup.
func selectorsIn[T field.Element](x lookup.Algebra[T], f *field.Field, log int, z T) (SelectorsOf[T], bool) {
	var zero T
	vanishing := x.SubBase(x.Exp2(z, log), f.One())
	if vanishing == zero {
		return SelectorsOf[T]{}, false
	}
	last := f.RootInv(log)
	return SelectorsOf[T]{
		First:        x.Mul(vanishing, x.Inv(x.SubBase(z, f.One()))),
		Last:         x.Mul(vanishing, x.Inv(x.SubBase(z, last))),
		Trans:        x.SubBase(z, last),
		InvVanishing: x.Inv(vanishing),
	}, true
}
