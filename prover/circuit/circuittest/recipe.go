package circuittest

import (
	"fmt"
	"slices"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// Group is a list of recipes for negative cases that attack the same rule. R is the family's
// type of recipes.
type Group[R any] struct {
	Breaks  string // see Case.Breaks
	Recipes []R
}

// Build builds a new case from every recipe.
func Build[R any](build func(*R) Case, groups []Group[R]) (cases []Case) {
	for _, g := range groups {
		for i := range g.Recipes {
			c := build(&g.Recipes[i])
			c.Breaks = g.Breaks
			cases = append(cases, c)
		}
	}
	return cases
}

// Step runs a step of a recipe, unless the step is nil.
func Step[T any](step func(T), value T) {
	if step != nil {
		step(value)
	}
}

// Must panics on an error. Recipes have no outside input, so an error is a bug in the recipe.
func Must(recipe string, err error) {
	if err != nil {
		panic(fmt.Sprintf("negative case %q: %v", recipe, err))
	}
}

// Foreign returns a digest that occurs in no honest witness.
func Foreign() gadget.Digest {
	return gadget.Hash(gadget.Domain{Family: 99, Tag: 99}, []field.Elem{gadget.Field.One()})
}

// Message returns the sponge message that has the given ID.
func Message(messages []gadget.Message, id uint64) *gadget.Message {
	return &messages[slices.IndexFunc(messages, func(m gadget.Message) bool { return m.ID == id })]
}
