package uptime

import (
	"flag"
	"slices"
	"testing"

	"rpp-node/prover/circuit/circuittest"
)

var suite = circuittest.Suite[Variant, *Witness, Publics]{
	VariantByName: VariantByName, VariantOf: func(w *Witness) string { return w.Variant },
	Circuit: Circuit, LogHeights: LogHeights, Traces: Traces, Statement: Statement, Lists: (*Publics).Lists,
	DecodeJSON: DecodeJSON, DecodeBinary: DecodeBinary, MaxJSONBytes: MaxJSONBytes, MaxBinaryBytes: MaxBinaryBytes,
	ErrWitness: ErrWitness, Update: flag.Bool("update", false, "rewrite the golden files"),
}

// The sizes that docs/chain/circuits/uptime.md promises.
func TestShape(t *testing.T) {
	heights := map[string][]int{
		"hour-3":      {2, 9, 8, 4, 8, 8},
		"hour":        {4, 11, 10, 6, 10, 8},
		"batch-2x3":   {3, 10, 9, 5, 9, 8},
		"batch-128x7": {10, 17, 16, 12, 16, 8},
	}
	want := []circuittest.TableSize{
		{Name: "beat", Width: 57, Prep: 3, Publics: 48, Degree: 3, Lookups: 11, LogChunks: 1},
		{Name: "chains", Width: 178, Prep: 1, Degree: 3, Lookups: 1, LogChunks: 1},
		{Name: "update", Width: 46, Degree: 2, Lookups: 4, LogChunks: 1},
		{Name: "sponge", Width: 31, Degree: 3, Lookups: 4, LogChunks: 1},
		{Name: "p2", Width: 166, Degree: 3, Lookups: 2, LogChunks: 1},
		{Name: "range8", Width: 1, Prep: 1, Lookups: 1},
	}
	for _, v := range Variants() {
		want := slices.Clone(want)
		if v.Batch() {
			want[0] = circuittest.TableSize{Name: "beat", Width: 67, Prep: 5, Publics: 37, Degree: 3, Lookups: 13, LogChunks: 1}
		}
		suite.HasTableSizes(t, v, heights[v.Name], want)
		if v.Windows > maxWindows || v.Heartbeats > maxHeartbeats || v.capacity() > maxWindows*7 {
			t.Errorf("%s is larger than the decoders' limits", v.Name)
		}
		circuittest.PublicOffsets(t, PublicFields(v), want[PublicTable].Publics)
	}
}

func TestVariantByName(t *testing.T) {
	for _, v := range Variants() {
		if got, err := VariantByName(v.Name); err != nil || got != v {
			t.Errorf("%s: %+v, %v", v.Name, got, err)
		}
	}
	if _, err := VariantByName("hour-4"); err == nil {
		t.Error("hour-4: no error")
	}
	if v := suite.Variant(t, Default); v.Batch() || v.Heartbeats < 12 {
		t.Errorf("default variant: %+v", v)
	}
}
