package pruning

import (
	"encoding/binary"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/witness"
)

var binaryHeader = witness.Header{Family: Family, Magic: WitnessMagic, Version: 1}

// WitnessMagic begins a witness file in the binary form.
const WitnessMagic = "rpp-wprn"

// MaxBinaryBytes bounds a witness in binary.
const MaxBinaryBytes = witness.HeaderMax + 8 + 2*gadget.DigestBytes + 2 +
	maxBlocks*(2+maxTransactions*gadget.DigestBytes+maxTransactions/8)

// AppendBinary appends w in binary: little-endian, no padding but the zero bits that
// fill up a bitmap's last byte. w must pass Check.
func (w *Witness) AppendBinary(b []byte) []byte {
	b = binaryHeader.Append(b, w.Variant)
	b = binary.LittleEndian.AppendUint64(b, w.FirstHeight)
	b = w.Parent.AppendCanonical(b)
	b = w.FoldIn.AppendCanonical(b)
	b = binary.LittleEndian.AppendUint16(b, uint16(len(w.Blocks)))
	for _, block := range w.Blocks {
		b = binary.LittleEndian.AppendUint16(b, uint16(len(block)))
		bitmap := make([]byte, bitmapBytes(len(block)))
		for i, t := range block {
			b = t.ID.AppendCanonical(b)
			if t.Removed {
				bitmap[i/8] |= 1 << (i % 8)
			}
		}
		b = append(b, bitmap...)
	}
	return b
}

func bitmapBytes(transactions int) int { return (transactions + 7) / 8 }

// DecodeBinary reads what AppendBinary wrote, and nothing else: a witness has one binary
// form.
func DecodeBinary(data []byte) (*Witness, error) {
	r, variant := witness.OpenBinary(data, MaxBinaryBytes, ErrWitness, &binaryHeader)
	w := &Witness{
		Variant:     variant,
		FirstHeight: r.Uint64("first_height"),
		Parent:      r.Digest("parent"),
		FoldIn:      r.Digest("fold_in"),
		Blocks:      make([]Block, r.Count("blocks", maxBlocks)),
	}
	for i := range w.Blocks {
		w.Blocks[i] = takeBlock(r)
	}
	if err := r.Close(); err != nil {
		return nil, err
	}
	return w.checked()
}

func takeBlock(r *witness.Binary) Block {
	block := make(Block, r.Count("transactions", maxTransactions))
	ids := make([]gadget.Digest, len(block))
	r.Digests("ids", ids)
	bitmap := r.Take("removed", bitmapBytes(len(block)))
	if r.Failed() {
		return nil
	}
	for i := range block {
		block[i] = Transaction{ID: ids[i], Removed: bitmap[i/8]>>(i%8)&1 == 1}
	}
	if n := len(block); n%8 != 0 && bitmap[len(bitmap)-1]>>(n%8) != 0 {
		r.Fail("removed: bits are set after the last transaction; clear them")
	}
	return block
}
