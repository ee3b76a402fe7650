//width:31

package poseidon2

import (
	"slices"
	"unsafe"

	"rpp-node/prover/field"
	"rpp-node/prover/poseidon2/internal/plan"
)

// A narrowKernel permutes at least the first count states, on words of 32 bits.
// full is the number of full rounds on each side, and partial is the number of partial rounds.
// Neither may be zero.
type narrowKernel func(words, constants *uint32, count int, want uint64, full, partial int)

// narrowConstants are the round constants of such a kernel, in the order of the rounds: each
// in all lanes, and less p unless it is of a full round that estimates. What its shifts add in the
// partial rounds (plan.Excess) does not depend on the state, so it is followed through the rounds here,
// and taken from the constants.
func narrowConstants(p *Perm) []uint32 {
	f, lanes := p.f, p.arranged.Lanes
	// A full round has at most one and a half rows for each element.
	words := make([]uint32, 0, (3*len(p.constants.Initial)+len(p.internal))*plan.ConstantBytes/4)
	for _, round := range p.external[0] {
		words = appendFull(words, p, round)
	}
	now, before := make([]field.Elem, len(lanes)), make([]field.Elem, len(lanes))
	var sum field.Elem // the excess of σ, and of element 0
	for _, c := range p.internal {
		words = appendRow(words, uint32(f.Sub(c, sum))-f.Modulus())
		sum = 0
		for _, e := range now {
			sum = f.Add(sum, e)
		}
		for i := range lanes {
			l, d := &lanes[i], p.diagonal[lanes[i].Plus]
			next := f.Add(f.Mul(d, now[i]), sum)
			if l.Pair() {
				next = f.Add(f.Mul(f.Square(d), before[i]), f.Double(sum))
			}
			before[i], now[i] = now[i], f.Add(next, field.Elem(p.arranged.Excess(l)))
		}
	}
	excess := make([]field.Elem, p.width)
	excess[0] = sum
	for i, l := range lanes {
		excess[l.Plus] = now[i]
		if l.Pair() {
			excess[l.Plus] = f.Mul(f.Half(), f.Add(now[i], f.Mul(p.diagonal[l.Plus], before[i])))
			excess[l.Minus] = f.Sub(now[i], excess[l.Plus])
		}
	}
	last := slices.Concat(p.external[1]...)
	f.SubVec(last[:p.width], last[:p.width], excess)
	for round := range slices.Chunk(last, p.width) {
		words = appendFull(words, p, round)
	}
	return words
}

// appendRow appends a word in all lanes.
func appendRow(words []uint32, word uint32) []uint32 {
	for range plan.ConstantBytes / 4 {
		words = append(words, word)
	}
	return words
}

// appendFull appends the constants of a full round. Estimates follow the words.
func appendFull(words []uint32, p *Perm, round []field.Elem) []uint32 {
	if !narrowEstimates {
		for _, c := range round {
			words = appendRow(words, uint32(c)-p.f.Modulus())
		}
		return words
	}
	packed := make([]uint32, len(round)/2)
	for i, c := range round {
		word, estimate := p.arranged.Estimated(uint32(c))
		words = appendRow(words, word)
		packed[plan.EstimateWord(i)] |= estimate << (i & 2 * 8)
	}
	for _, word := range packed {
		words = appendRow(words, word)
	}
	return words
}

// side is that of the squares which the narrow kernels transpose.
const side = 8

// loadNarrow is kernelSet.load.
func (s *states) loadNarrow(rate int, rows *field.Elem, stride int) {
	for j := 0; j < Lanes; j += side {
		for i := 0; i < rate; i += side {
			transpose(&s[i*Lanes+j], (*uint32)(unsafe.Add(unsafe.Pointer(rows), 4*(j*stride+i))), plan.RowBytes, 4*stride)
		}
	}
}

// storeNarrow is storeDigests.
func (s *states) storeNarrow(dst []field.Elem) {
	for j := 0; j < Lanes; j += side {
		transpose((*uint32)(&dst[j*DigestLen]), &s[j], 4*DigestLen, plan.RowBytes)
	}
}
