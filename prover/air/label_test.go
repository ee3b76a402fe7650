package air

import (
	"strings"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

func TestErrorsTellTablesOfOneNameApart(t *testing.T) {
	f := field.KoalaBear
	table := func(name string) Table {
		b := NewBuilder(f, name, 2, 0)
		b.AssertZero(b.Main(0))
		b.Provide("bus", b.Main(1), b.Main(0))
		return b.Table()
	}
	c := &Circuit{Field: f, Tables: []Table{table("twin"), table("single"), table("twin")}}
	for _, test := range []struct {
		table int
		trace matrix.Matrix
		want  string
	}{
		{0, rowsOf(f, 2, 1, 0), `table 0 of the batch: table "twin": constraint 0 does not vanish on row 0`},
		{1, rowsOf(f, 2, 1, 0), `table "single": constraint 0 does not vanish on row 0`},
		{2, rowsOf(f, 2, 1, 0), `table 2 of the batch: table "twin": constraint 0 does not vanish on row 0`},
		{2, rowsOf(f, 2, 0, 1), `table 2 of the batch: bus "bus"`},
		{1, rowsOf(f, 1, 0), `table "single": trace width 1, want 2`},
		{2, rowsOf(f, 1, 0), `table 2 ("twin"): trace width 1, want 2`},
	} {
		traces := []matrix.Matrix{rowsOf(f, 2, 0, 0), rowsOf(f, 2, 0, 0), rowsOf(f, 2, 0, 0)}
		traces[test.table] = test.trace
		if err := c.Check(traces, make([][]field.Elem, 3)); err == nil || !strings.HasPrefix(err.Error(), ErrWitness.Error()+": "+test.want) {
			t.Errorf("got %v, want %s", err, test.want)
		}
	}
}
