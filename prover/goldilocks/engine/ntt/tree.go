package ntt

import "rpp-node/prover/goldilocks/field"

// treeKey names the factor tree of X^N - h^N, where N is the height of a tile. The nodes are numbered as in a
// heap: node 1 is the whole, and the children of node n are 2n for X^m - c and 2n + 1 for X^m + c, where c is the
// constant of node n. At level l, node 2^l + k has
//
//	c = h^(N/2^(l+1)) · w^rev_l(k), w of order 2^(l+1).
//
// The tree of an inverse transform holds 1/c.
type treeKey struct {
	shift   field.Elem // h, or 1/h for an inverse transform; never 0
	inverse bool
}

// useTree computes the twiddle factors of the next tile, unless they are those of the previous tile. That takes
// one product for each row.
func (w *worker) useTree(shift field.Elem, inverse bool) {
	key := treeKey{shift, inverse}
	if w.tree == key || w.log == 0 {
		return
	}
	w.tree = key
	f, nodes, root := w.f, w.p.nodes, w.f.Root
	if inverse {
		root = f.RootInv
	}
	half := len(nodes) / 2
	lowest := nodes[half:]
	lowest[0] = shift
	for j := range w.log - 1 {
		f.ScaleVec(lowest[1<<j:2<<j], lowest[:1<<j], root(j+2))
	}
	// A level is the first half of the level below it, times the first node there.
	for n := half / 2; n > 0; n /= 2 {
		f.ScaleVec(nodes[n:2*n], nodes[2*n:3*n], nodes[2*n])
	}
	if w.set.expand != nil {
		w.p.run = len(nodes)
		w.set.expand(&w.p)
	}
}
