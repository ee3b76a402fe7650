package steps

import (
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
)

// The shapes are those of the families' two tables and of the benchmark, and a table of one row.
func TestPermutations(t *testing.T) {
	d := open(t)
	for _, x := range []*field.Ext{field.KoalaBear4, field.BabyBear4} {
		if !d.FillsPermutations(x.Base) {
			t.Errorf("the GPU declines the tables of %s", x.Base.Name())
		}
		for _, shape := range [][3]int{{8, 1, 2}, {5, 1, 14}, {4, 8, 0}, {0, 1, 0}} {
			if err := d.checkPermutations(x.Base, shape[0], shape[1], shape[2]); err != nil {
				t.Errorf("%s, shape %v: %v", x.Base.Name(), shape, err)
			}
		}
	}
}

// wholeTraces is a device that has the CPU write all cells.
type wholeTraces struct{ *Device }

func (wholeTraces) FillsPermutations(*field.Field) bool { return false }

// A family's proof is the same if the GPU computes its Poseidon2 tables, and less is uploaded.
func TestPermutationsSaveUploads(t *testing.T) {
	d, s := open(t), smallest(t, "pruning", "fast", merkle.Keccak)
	want, err := s.prove(wholeTraces{d})
	must(t, err)
	whole := d.Usage()
	got, err := s.prove(d)
	must(t, err)
	if u := d.Usage(); got != want || u.Fallbacks+whole.Fallbacks > 0 || u.Uploaded >= whole.Uploaded {
		t.Errorf("equal proofs: %t; from inputs: %+v; from whole traces: %+v", got == want, u, whole)
	}
}
