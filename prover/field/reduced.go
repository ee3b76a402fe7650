//width:31

package field

import "encoding/binary"

// Reduced reports whether every word is below the modulus. Whole traces pass through here.
func (f *Field) Reduced(v []Elem) bool {
	// The modulus is below 2^31. So a word that is not below it has its highest bit set, either
	// as it is or after gap is added. Only a word of the first kind can carry into its neighbour.
	gap := 1<<31 - uint64(f.Modulus())
	gap |= gap << 32
	var seen uint64
	b := Bytes(v)
	for ; len(b) >= 32; b = b[32:] {
		w, x := binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint64(b[8:])
		y, z := binary.LittleEndian.Uint64(b[16:]), binary.LittleEndian.Uint64(b[24:])
		seen |= (w | x | y | z) | (w + gap) | (x + gap) | (y + gap) | (z + gap)
	}
	for _, e := range v[len(v)-len(b)/WordBytes:] {
		seen |= uint64(e) | (uint64(e) + gap)
	}
	return seen&(1<<63|1<<31) == 0
}
