package poseidon2

import "rpp-node/prover/internal/goldilocks/field"

// SpongeRows hashes rows as Sponge does, each the concatenation of its parts in all
// segments: digest i, of row i, is dst[4i : 4i+4]. dst overlaps no segment.
func (p *Perm) SpongeRows(dst []field.Elem, rate int, segments []Segment) {
	if rate < 1 || rate > p.width {
		panic("poseidon2: the rate is not between 1 and the permutation's width")
	}
	p.spongeEach(dst, rate, segments, 0, len(dst)/DigestLen)
}

// CompressPairs compresses pairs of digests: dst[4i : 4i+4] is the start of the permuted
// src[8i : 8i+8], which zeros extend to the width. dst overlaps src only if it is the same
// or lies before it.
func (p *Perm) CompressPairs(dst, src []field.Elem) {
	const pair = 2 * DigestLen
	if len(src) < len(dst)/DigestLen*pair {
		panic("poseidon2: pairs need twice as many elements as their digests")
	}
	p.SpongeRows(dst, pair, []Segment{{Values: src, Width: pair, Stride: pair}})
}
