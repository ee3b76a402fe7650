package challenger

import "rpp-node/prover/field"

// search implements source. A witness and the bits drawn after it take one permutation,
// whether the witness fills the rate or the draw asks for it, so that many witnesses are
// tried side by side.
func (d *duplex) search(n int) func(from, to uint64) (uint64, bool) {
	return d.perm.NewSearch(d.awaiting(), d.inLen, n).First // samples are taken from the rate's end
}

// awaiting is the state that has absorbed a witness of 0.
func (d *duplex) awaiting() []field.Elem {
	base := *d
	base.in[d.inLen] = 0
	base.inLen++
	base.absorb()
	return base.sponge[:d.perm.Width()]
}
