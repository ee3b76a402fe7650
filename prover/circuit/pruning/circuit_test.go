package pruning

import (
	"flag"
	"slices"
	"testing"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/pruning/internal/tables"
)

var suite = circuittest.Suite[Variant, *Witness, Publics]{
	VariantByName: VariantByName, VariantOf: func(w *Witness) string { return w.Variant },
	Circuit: Circuit, LogHeights: LogHeights, Traces: Traces, Statement: Statement, Lists: (*Publics).Lists,
	DecodeJSON: DecodeJSON, DecodeBinary: DecodeBinary, MaxJSONBytes: MaxJSONBytes, MaxBinaryBytes: MaxBinaryBytes,
	ErrWitness: ErrWitness, Update: flag.Bool("update", false, "rewrite the golden files"),
}

// The sizes that docs/chain/circuits/pruning.md promises.
func TestShape(t *testing.T) {
	heights := map[string][]int{
		"block-16":    {0, 4, 5, 5, 6, 8},
		"range-4x16":  {2, 6, 7, 7, 8, 8},
		"block-512":   {0, 9, 10, 10, 11, 8},
		"range-4x512": {2, 11, 12, 12, 13, 8},
	}
	want := []circuittest.TableSize{
		{Name: "chain", Width: 51, Publics: 58, Degree: 3, Lookups: 9, LogChunks: 1},
		{Name: "slot", Width: 21, Prep: 4, Degree: 3, Lookups: 5, LogChunks: 1},
		{Name: "tree", Width: 24, Prep: 3, Lookups: 4},
		{Name: "sponge", Width: 31, Degree: 3, Lookups: 4, LogChunks: 1},
		{Name: "p2", Width: 166, Degree: 3, Lookups: 2, LogChunks: 1},
		{Name: "range8", Width: 1, Prep: 1, Lookups: 1},
	}
	for _, v := range Variants() {
		want := slices.Clone(want)
		if v.Blocks > 1 {
			want[0].Lookups++ // the lists of roots are messages of their own
		}
		suite.HasTableSizes(t, v, heights[v.Name], want)
		if v.Blocks > maxBlocks || v.Capacity() > maxTransactions {
			t.Errorf("%s is larger than the decoders' limits", v.Name)
		}
		circuittest.PublicOffsets(t, PublicFields(), want[PublicTable].Publics)
	}
}

func TestVariantByName(t *testing.T) {
	for _, v := range Variants() {
		if got, err := VariantByName(v.Name); err != nil || got != v {
			t.Errorf("%s: %+v, %v", v.Name, got, err)
		}
	}
	if _, err := VariantByName("block-17"); err == nil {
		t.Error("block-17: no error")
	}
	if v := suite.Variant(t, Default); v.Capacity() != maxTransactions {
		t.Errorf("default variant: %+v", v)
	}
}

// No domain of the family is another's, or the chain's.
func TestDomainsDiffer(t *testing.T) {
	seen := map[gadget.Domain]bool{}
	for _, d := range []gadget.Domain{
		gadget.TransactionLeaf, gadget.EmptyLeaf, gadget.Header,
		tables.RemovedIDs, tables.PreviousRoots, tables.PrunedRoots, tables.Segment, tables.Fold,
	} {
		if seen[d] {
			t.Errorf("%+v stands for two messages", d)
		}
		seen[d] = true
	}
}
