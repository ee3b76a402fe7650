package ledger_test

import (
	"errors"
	"reflect"
	"testing"

	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/state"
)

// A read-only witness proves what any other does, in both versions; the others notice a change.
func TestDecodeReadOnly(t *testing.T) {
	f := state.Family
	sample := suite.Sample(t, f.Variants[0], f.Variants[0].Transactions, 1)
	for _, data := range [][]byte{sample.AppendBinary(nil), sample.AppendJSON(nil)} {
		w, err := f.DecodeReadOnly(data)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range []ledger.Variant{f.Variants[0], f.Former[0]} {
			var traces [2]any
			for i, w := range []*ledger.Witness{sample, w} {
				if w, err = v.Take(w); err == nil {
					traces[i], _, err = v.Traces(w)
				}
				if err != nil {
					t.Fatal(err)
				}
			}
			if !reflect.DeepEqual(traces[0], traces[1]) {
				t.Errorf("version %d: the traces differ", v.Version)
			}
		}
	}
	w, err := f.DecodeBinary(sample.AppendBinary(nil))
	if err != nil {
		t.Fatal(err)
	}
	w.Transfers[0].Fee++
	if _, err := f.Variants[0].Statement(w); !errors.Is(err, ledger.ErrWitness) {
		t.Errorf("a changed fee: %v", err)
	}
}
