package pruning

import (
	"fmt"

	"rpp-node/prover/circuit/witness"
)

// sampleDomain starts the input of the XOF that samples are read from.
const sampleDomain = "rpp-sample-pruning-1"

// keptOf256 is the share of transactions that samples keep. Most of an old block goes;
// what stays is what something later still refers to.
const keptOf256 = 48

// Sample makes a witness of size transactions from a seed: one block, or a range of
// several when a block of 512 does not hold them. Equal arguments give equal witnesses.
func Sample(size int, seed uint64) (*Witness, error) {
	v, err := VariantFor(size)
	if err != nil {
		return nil, err
	}
	return v.Sample(size, seed)
}

// VariantFor is the smallest variant that takes so many transactions: in one block, or in a
// range of full ones.
func VariantFor(size int) (Variant, error) {
	for _, v := range variants {
		if (v.Blocks == 1 || v.Capacity() == maxTransactions) && size <= v.Blocks*v.Capacity() {
			return v, nil
		}
	}
	return Variant{}, fmt.Errorf("%w: size: %d transactions, but the largest variant supports %d", ErrVariant, size, maxBlocks*maxTransactions)
}

// Sample makes a witness of v with size transactions, spread evenly over its blocks.
func (v Variant) Sample(size int, seed uint64) (*Witness, error) {
	if size < 0 || size > v.Blocks*v.Capacity() {
		return nil, fmt.Errorf("%w: size: %d transactions, but %s supports 0 to %d", ErrVariant, size, v.Name, v.Blocks*v.Capacity())
	}
	s := witness.NewStream(sampleDomain, v.Name, size, seed)
	w := &Witness{
		Variant:     v.Name,
		FirstHeight: s.Uint64() >> 36, // below 2^28: some forty years of 5 s blocks
		Parent:      s.Digest(),
		FoldIn:      s.Digest(),
		Blocks:      make([]Block, v.Blocks),
	}
	for b := range w.Blocks {
		n := size*(b+1)/v.Blocks - size*b/v.Blocks
		w.Blocks[b] = make(Block, n)
		for i := range n {
			w.Blocks[b][i] = Transaction{ID: s.Digest(), Removed: s.Byte() >= keptOf256}
		}
	}
	return w, nil
}

// SampleChain makes so many witnesses, of which each goes on where the one before ends.
func (v Variant) SampleChain(size, count int, seed uint64) (all []*Witness, err error) {
	var before Publics
	for i := range uint64(count) {
		w, err := v.Sample(size, seed+i<<32)
		if err != nil {
			return nil, err
		}
		if i > 0 {
			w.FirstHeight, w.Parent, w.FoldIn = before.To+1, before.Header, before.FoldOut
		}
		if before, err = Statement(v, w); err != nil {
			return nil, err
		}
		all = append(all, w)
	}
	return all, nil
}
