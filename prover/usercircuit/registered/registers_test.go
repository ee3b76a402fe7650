package registered

import (
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

func TestLiveColumns(t *testing.T) {
	const width = 1024
	// Each pass reads every column once, in both rows.
	for passes, want := range map[int]struct{ least, most int }{1: {32, 128}, 2: {2 * width, 2 * width}} {
		b := air.NewBuilder(field.KoalaBear, "wide", width, 0)
		for pass := range passes {
			for i := range width {
				b.AssertEqual(b.Next(i), b.Main(i^pass))
			}
		}
		table := b.Table()
		if got := liveColumns(&table); got < want.least || got > want.most {
			t.Errorf("%d passes: %d columns are live, want %+v", passes, got, want)
		}
	}
}
