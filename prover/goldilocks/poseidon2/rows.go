package poseidon2

import "rpp-node/prover/goldilocks/field"

// SpongeRows hashes rows as Sponge does, each the concatenation of its parts in all
// segments: digest i, of row i, is dst[4i : 4i+4]. dst overlaps no segment.
func (p *Perm) SpongeRows(dst []field.Elem, rate int, segments []Segment) {
	if rate < 1 || rate > p.width {
		panic("poseidon2: the rate is not between 1 and the permutation's width")
	}
	n := len(dst) / DigestLen
	done := p.inBatches(uint64(n), func(l lanes, first uint64) bool {
		l.absorb(rate, segments, int(first))
		for i := range DigestLen {
			l.store(i, dst[int(first)*DigestLen+i:], DigestLen)
		}
		return true
	})
	row := int(done)
	for ; row+1 < n; row += 2 {
		p.spongeTwo(dst, rate, segments, row)
	}
	p.spongeEach(dst, rate, segments, row, n)
}

// absorb leaves the states of the sponges that have absorbed the rows from first on.
func (l lanes) absorb(rate int, segments []Segment, first int) {
	total := 0
	for _, s := range segments {
		total += s.Width
	}
	clear(l.rows[min(total, rate):l.perm.width])
	at := 0
	for _, s := range segments {
		for column := range s.Width {
			l.load(at, s.Values[first*s.Stride+column:], s.Stride)
			if at++; at == rate {
				l.permute()
				at = 0
			}
		}
	}
	if at > 0 {
		l.permute()
	}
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
