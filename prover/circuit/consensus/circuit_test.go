package consensus

import (
	"flag"
	"testing"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/consensus/internal/tables"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/lookup"
)

var suite = circuittest.Suite[Variant, *Witness, Publics]{
	VariantByName: VariantByName, VariantOf: func(w *Witness) string { return w.Variant },
	Circuit: Circuit, LogHeights: LogHeights, Traces: Traces, Statement: Statement, Lists: (*Publics).Lists,
	DecodeJSON: DecodeJSON, DecodeBinary: DecodeBinary, MaxJSONBytes: MaxJSONBytes, MaxBinaryBytes: MaxBinaryBytes,
	ErrWitness: ErrWitness, Update: flag.Bool("update", false, "rewrite the golden files"),
}

// maxColumns is how many base columns the tables may have, all together: each costs 400
// bytes of a production proof, which has 512 KiB.
const maxColumns = 750

// The sizes that docs/chain/circuits/consensus.md promises.
func TestShape(t *testing.T) {
	heights := map[string][]int{
		"validators-8":   {8, 10, 8, 8, 9},
		"validators-128": {9, 14, 12, 12, 13},
	}
	want := []circuittest.TableSize{
		{Name: "vote", Width: 114, Prep: 9, Publics: 87, Degree: 3, Lookups: 15, LogChunks: 1},
		{Name: "chains", Width: 178, Prep: 1, Degree: 3, Lookups: 1, LogChunks: 1},
		{Name: "path", Width: 29, Degree: 2, Lookups: 2, LogChunks: 1},
		{Name: "sponge", Width: 31, Degree: 3, Lookups: 4, LogChunks: 1},
		{Name: "p2", Width: 166, Degree: 3, Lookups: 2, LogChunks: 1},
	}
	for _, v := range Variants() {
		suite.HasTableSizes(t, v, heights[v.Name], want)
		c, columns := Circuit(v), 0
		for i, l := range lookup.New(c).Tables {
			tb := &c.Tables[i]
			const extension = 5 // base columns of one over the challenge field
			columns += tb.Width + tb.PrepWidth + extension*l.Width() + extension<<l.LogChunks
		}
		if columns > maxColumns {
			t.Errorf("%s: %d base columns, want at most %d", v.Name, columns, maxColumns)
		}
		if v.Validators > maxValidators || v.Witnesses > maxWitnesses || v.Reputation > maxReputation {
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
	if _, err := VariantByName("validators-9"); err == nil {
		t.Error("validators-9: no error")
	}
	if v := suite.Variant(t, Default); v.Validators != maxValidators {
		t.Errorf("default variant: %+v", v)
	}
}

// No domain of the family is another's, or the chain's.
func TestDomainsDiffer(t *testing.T) {
	seen := map[gadget.Domain]bool{}
	for _, d := range []gadget.Domain{
		gadget.ValidatorSet, gadget.Vote, gadget.VRFCommitment, gadget.VRFInput, gadget.VRFOutput, gadget.SignatureLeaf,
		tables.Signatures, tables.Outputs, tables.Commitments, tables.Reputation,
	} {
		if seen[d] {
			t.Errorf("%+v stands for two messages", d)
		}
		seen[d] = true
	}
}
