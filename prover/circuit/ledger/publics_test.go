package ledger_test

import (
	"slices"
	"testing"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/state"
	"rpp-node/prover/circuit/transaction"
	"rpp-node/prover/field"
)

// The sizes that docs/chain/circuits promises.
func TestShape(t *testing.T) {
	want := []circuittest.TableSize{
		{Name: "access", Width: 164, Degree: 3, Lookups: 26, LogChunks: 1},
		{Name: "chains", Width: 178, Prep: 1, Degree: 3, Lookups: 1, LogChunks: 1},
		{Name: "update", Width: 57, Degree: 3, Lookups: 5, LogChunks: 1},
		{Name: "sponge", Width: 31, Degree: 3, Lookups: 4, LogChunks: 1},
		{Name: "p2", Width: 166, Degree: 3, Lookups: 2, LogChunks: 1},
		{Name: "limbs", Width: 9, Degree: 3, Lookups: 5, LogChunks: 1},
		{Name: "range8", Width: 1, Prep: 1, Lookups: 1},
		{Name: "empty", Width: 1, Prep: 9, Lookups: 1},
	}
	for _, c := range []struct {
		v       ledger.Variant
		heights []int
	}{
		{variant(t, transaction.Family, transaction.Default), []int{2, 7, 7, 6, 8, 5, 8, 5}},
		{variant(t, state.Family, "block-4"), []int{4, 9, 10, 8, 11, 6, 8, 5}},
		{variant(t, state.Family, state.Default), []int{11, 16, 16, 15, 17, 13, 8, 5}},
	} {
		want := slices.Clone(want)
		access := &want[ledger.PublicTable]
		for _, f := range c.v.PublicFields() {
			access.Publics += f.Elements
		}
		if c.v.Name == transaction.Default {
			access.Lookups -= 2 // no block's head is fed
		}
		suite.HasTableSizes(t, c.v, c.heights, want)
	}
}

func TestPublics(t *testing.T) {
	for _, f := range []*ledger.Family{transaction.Family, state.Family} {
		p := suiteOf(f).StatementOf(t, suite.Sample(t, f.Variants[0], 1, 3))
		values := f.Encode(&p)
		if back, err := f.DecodePublics(values); err != nil || back != p {
			t.Errorf("%s: %+v, %v", f.Name, back, err)
		}
		places := circuittest.PublicOffsets(t, f.PublicFields(), f.Variants[0].Circuit().Tables[ledger.PublicTable].Publics)
		set := func(at int, v field.Elem) []field.Elem {
			c := slices.Clone(values)
			c[at] = v
			return c
		}
		limb := gadget.Field.FromUint(1 << gadget.LimbBits)
		for _, c := range []struct {
			name, says string
			values     []field.Elem
		}{
			{"none", "0 elements", nil},
			{"one more", "elements, want", append(slices.Clone(values), 0)},
			{"not reduced", "element 3", set(3, field.Elem(gadget.Field.Modulus()))},
			{"fees", "fees: a limb", set(places["fees"]+3, limb)},
			{"chain", "chain: a limb", set(places["chain"], limb)},
		} {
			_, err := f.DecodePublics(c.values)
			circuittest.WantError(t, c.name, err, ledger.ErrPublics, c.says)
		}
	}
}
