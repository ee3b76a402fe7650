//width:31

package mask

import (
	"encoding/binary"

	"rpp-node/prover/field"
)

// accept halves every word, moves the results that are below the modulus to the front, and returns
// their number.
func accept(words []field.Elem, modulus uint32) int {
	const group, halves, tops = 8, 1<<63 - 1 - 1<<31, 1<<63 | 1<<31
	n, at := acceptVectors(words, modulus)
	gap := 1<<31 - uint64(modulus)
	one := func(w field.Elem) {
		words[n] = w >> 1
		n += int((uint32(w>>1) - modulus) >> 31)
	}
	if gap < 1<<25 { // most groups of words have no word to skip, and move as pairs
		b, le := field.Bytes(words), binary.LittleEndian
		for gap |= gap << 32; at+group <= len(words); at += group {
			in := b[field.WordBytes*at:][:field.WordBytes*group]
			w, x, y, z := le.Uint64(in)>>1&halves, le.Uint64(in[8:])>>1&halves, le.Uint64(in[16:])>>1&halves, le.Uint64(in[24:])>>1&halves
			if ((w+gap)|(x+gap)|(y+gap)|(z+gap))&tops != 0 {
				for _, w := range words[at : at+group] {
					one(w)
				}
				continue
			}
			out := b[field.WordBytes*n:][:field.WordBytes*group]
			le.PutUint64(out, w)
			le.PutUint64(out[8:], x)
			le.PutUint64(out[16:], y)
			le.PutUint64(out[24:], z)
			n += group
		}
	}
	for _, w := range words[at:] {
		one(w)
	}
	return n
}
