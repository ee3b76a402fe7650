//width:31

package poseidon2

import (
	"rpp-node/prover/field"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/platform/scratch"
	"rpp-node/prover/poseidon2/internal/plan"
)

// A floatKernel permutes some blocks of a batch. It stores so many groups of their elements, beginning with the group first.
type floatKernel func(words *uint32, table *float64, blocks, first, groups int)

// A batch holds the blocks of Lanes states that one call of a kernel permutes. The integer kernels take one block,
// and the floating-point kernel takes up to plan.MostBlocks.
type batch struct {
	perm   *Perm
	table  []float64 // of the floating-point kernel, or nil for the integer kernels
	words  []uint32
	buffer *scratch.Buffer
}

var batches scratch.Pool

// fillsFloat reports whether count states are enough for floating point to win. The partial rounds of a single block
// are too few chains to keep the processor busy. That still beats the 32-bit kernel of AVX-512, but not IFMA.
func fillsFloat(count int) bool { return count > Lanes || count > fewLanes && !ifma() }

// batchFor returns a batch with the faster kernel for some rows, each of which needs so many permutations.
func (p *Perm) batchFor(rows, permutations int) batch {
	if !fillsFloat(rows) || !p.hasFloat() {
		return p.newBatch(kernels.Integer)
	}
	return p.newBatch(p.choice.pick(rows*permutations, p.trial))
}

// hasFloat reports whether the floating-point kernel can run, and is exact with the constants.
func (p *Perm) hasFloat() bool { return avx512() && p.kernels.float != nil && p.floatTable() != nil }

// newBatch returns a batch with unspecified contents, whose buffer the caller puts back.
func (p *Perm) newBatch(a kernels.Arithmetic) batch {
	b := batch{perm: p, buffer: batches.Get(plan.FloatBufferBytes)}
	b.words = scratch.Slice[uint32](b.buffer)
	if a == kernels.Float {
		b.table = p.floatTable()
	}
	return b
}

// trial hashes a few rows, for the measurement of the kernels.
func (p *Perm) trial(a kernels.Arithmetic) {
	const rows, width = plan.MostBlocks * Lanes, 2 * MaxWidth
	var values [width]field.Elem // All rows are the same, so the memory's speed does not count.
	var digests [rows * DigestLen]field.Elem
	rate := p.width - plan.Capacity
	b := p.newBatch(a)
	b.spongeRows(digests[:], rate, []Segment{{Values: values[:], Width: 2 * rate}})
	b.buffer.Put()
}

// Kernel returns the name of the kernel that hashes many rows or pairs, as a value of kernels.Variable. If two
// kernels could win and the process has not yet measured them, it does so now, which takes about a millisecond.
func (p *Perm) Kernel() string {
	switch {
	case !p.kernels.usable():
		return kernels.Portable.String()
	case p.hasFloat():
		return p.choice.measure(p.trial).String()
	case avx512():
		return kernels.Integer.String()
	}
	return kernels.Active().String()
}

// capacity is the number of states that fit.
func (b *batch) capacity() int {
	if b.table == nil {
		return Lanes
	}
	return plan.MostBlocks * Lanes
}

// block returns the states of a block. Only those of block 0 are followed by a scratch of their own.
func (b *batch) block(k int) *states { return (*states)(b.words[k*plan.WordsBytes/4:]) }

// spare returns states whose words the kernels may overwrite.
func (b *batch) spare() *states { return b.block(plan.MostBlocks) }

// permute permutes the first count states, and perhaps others. Afterwards only the elements in [from, to) are valid.
func (b *batch) permute(count, from, to int) {
	p := b.perm
	switch {
	case b.table != nil && fillsFloat(count):
		p.kernels.float(&b.words[0], &b.table[0], (count+Lanes-1)/Lanes, from/plan.GroupLen, (to-from)/plan.GroupLen)
	case from == p.width-plan.Capacity:
		p.permute(b.block(0), count, capacityOnly)
	default:
		p.permute(b.block(0), count, everything)
	}
}
