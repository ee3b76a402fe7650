//width:31

package poseidon2

import (
	"rpp-node/prover/field"
	"rpp-node/prover/poseidon2/internal/plan"
)

// DigestLen is the length of the digests of rows and pairs.
const DigestLen = 8

// SpongeRows hashes rows as Sponge does, each the concatenation of its parts in all
// segments: digest i, of row i, is dst[8i : 8i+8]. dst overlaps no segment.
func (p *Perm) SpongeRows(dst []field.Elem, rate int, segments []Segment) {
	n := len(dst) / DigestLen
	if rate > p.width || p.width < DigestLen {
		panic("poseidon2: the rate is above the permutation's width")
	}
	if !p.kernels.usable() {
		p.spongeEach(dst, rate, segments, 0, n)
		return
	}
	if n == 1 && p.kernels.wide() { // One state costs less than sixteen side by side.
		p.spongeEach(dst, rate, segments, 0, n)
		return
	}
	b := p.batchFor(n, (totalWidth(segments)+rate-1)/rate)
	b.spongeRows(dst, rate, segments)
	b.buffer.Put()
}

func totalWidth(segments []Segment) (total int) {
	for k := range segments {
		total += segments[k].Width
	}
	return total
}

// A run is the rows that a batch hashes together.
type run struct {
	first, blocks int
	lanes         int // the rows of a block, which are Lanes unless there are fewer rows in all
	last          int // the first row of the last block
}

// start is the first row of a block. The last block may repeat rows, because whole blocks are loaded faster.
func (r run) start(block int) int { return min(r.first+block*Lanes, r.last) }

func (b *batch) spongeRows(dst []field.Elem, rate int, segments []Segment) {
	n := len(dst) / DigestLen
	r := run{lanes: min(n, Lanes), last: max(n-Lanes, 0)}
	for ; r.first < n; r.first += b.capacity() {
		r.blocks = (min(b.capacity(), n-r.first) + Lanes - 1) / Lanes
		b.absorb(r, rate, segments)
		for k := range r.blocks {
			b.block(k).digests(dst[r.start(k)*DigestLen:], r.lanes)
		}
	}
}

// absorb leaves the digests of some rows in the states.
func (b *batch) absorb(r run, rate int, segments []Segment) {
	width, left := b.perm.width, totalWidth(segments)
	for k := range r.blocks {
		clear(b.block(k)[min(left, rate)*Lanes : width*Lanes])
	}
	at := 0 // the elements of the rate that have been overwritten
	for k := range segments {
		seg := &segments[k]
		_ = seg.row(r.start(r.blocks-1) + r.lanes - 1) // what the kernels load lies within the segment
		for used := 0; used < seg.Width; {
			n := min(rate-at, seg.Width-used)
			b.overwrite(r, rate, at, seg, used, n)
			used, at, left = used+n, (at+n)%rate, left-n
			switch count := r.blocks * r.lanes; {
			case left == 0:
				b.permute(count, 0, DigestLen)
			case at > 0:
			case left >= rate && rate == width-plan.Capacity:
				b.permute(count, rate, width)
			default:
				b.permute(count, 0, width)
			}
		}
	}
}

// overwrite sets n elements of the states from at, to the elements from used of a segment's rows.
func (b *batch) overwrite(r run, rate, at int, seg *Segment, used, n int) {
	set := &b.perm.kernels
	fast := r.lanes == Lanes && set.loads(rate)
	for k := range r.blocks {
		s, row := b.block(k), r.start(k)
		// The IFMA kernels are left to the loads' own prefetching.
		if fast && (b.table != nil || !ifma()) {
			seg.fetch(row+b.capacity(), used)
		}
		switch first := row*seg.Stride + used; {
		case fast && n == rate:
			set.load(s, rate, &seg.Values[first], seg.Stride)
		case fast && first+(Lanes-1)*seg.Stride+rate <= len(seg.Values):
			// A whole block is loaded faster than a few elements.
			set.load(b.spare(), rate, &seg.Values[first], seg.Stride)
			copy(s[at*Lanes:], b.spare()[:n*Lanes])
		default:
			s.set(at, seg, row, r.lanes, used, n)
		}
	}
}

// set overwrites n elements of count states from at, by the elements from used of a
// segment's rows.
func (s *states) set(at int, seg *Segment, row, count, used, n int) {
	for j := range count {
		for i, v := range seg.row(row + j)[used : used+n] {
			s[(at+i)*Lanes+j] = uint32(v)
		}
	}
}

// digests writes the first elements of count states, state by state.
func (s *states) digests(dst []field.Elem, count int) {
	if count == Lanes && storeDigests(dst, s) {
		return
	}
	for j := range count {
		d := dst[j*DigestLen:][:DigestLen]
		for i := range d {
			d[i] = field.Elem(s.elem(i)[j])
		}
	}
}

// CompressPairs compresses pairs of digests, for which the width is 16: dst[8i : 8i+8] is
// the first half of the permuted src[16i : 16i+16]. dst overlaps src only if it is the
// same or lies before it.
func (p *Perm) CompressPairs(dst, src []field.Elem) {
	const pair = 2 * DigestLen
	n := len(dst) / DigestLen
	if p.width != pair || len(src) < n*pair {
		panic("poseidon2: pairs need width 16, and twice as many elements as their digests")
	}
	seg := Segment{Values: src, Width: pair, Stride: pair}
	if !p.kernels.usable() {
		p.spongeEach(dst, pair, []Segment{seg}, 0, n)
		return
	}
	whole := n - n%Lanes
	b := p.batchFor(whole, 1)
	for at := 0; at < whole; at += b.capacity() {
		count := min(b.capacity(), whole-at)
		for k := range count / Lanes {
			p.kernels.load(b.block(k), pair, &src[(at+k*Lanes)*pair], pair)
		}
		b.permute(count, 0, DigestLen)
		for k := range count / Lanes {
			b.block(k).digests(dst[(at+k*Lanes)*DigestLen:], Lanes)
		}
	}
	if whole < n {
		p.compressTail(b.block(0), dst[whole*DigestLen:n*DigestLen], src[whole*pair:])
	}
	b.buffer.Put()
}

// compressTail compresses fewer pairs than there are lanes: it makes them a block.
func (p *Perm) compressTail(s *states, dst, src []field.Elem) {
	const pair = 2 * DigestLen
	var block [Lanes * pair]field.Elem
	var digests [Lanes * DigestLen]field.Elem
	count, step := len(dst)/DigestLen, 1
	few := count <= fewLanes && p.kernels.hasFew()
	if few {
		step = 2 // from a state of even number to the next
	}
	for i := range count {
		copy(block[i*step*pair:][:pair], src[i*pair:][:pair])
	}
	p.kernels.load(s, pair, &block[0], pair)
	if few {
		p.kernels.permuteFew(s, p)
	} else {
		p.permute(s, count, everything)
	}
	s.digests(digests[:], Lanes)
	for i := range count {
		copy(dst[i*DigestLen:][:DigestLen], digests[i*step*DigestLen:])
	}
}
