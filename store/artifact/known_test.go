package artifact

import "maps"

// checkKnown compares what a store believes to have with what the disk has.
func (n *node) checkKnown() {
	n.t.Helper()
	want := map[[16]byte]bool{}
	for _, t := range []table{tablePin, tableRecord} {
		for _, v := range n.values(t) {
			d, _ := t.split(v.key)
			want[[16]byte(d[:16])] = t == tableRecord
		}
	}
	if !maps.Equal(n.known.set, want) {
		n.t.Errorf("%d artifacts are known, of the %d that are there", len(n.known.set), len(want))
	}
}
