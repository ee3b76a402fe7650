package scratch

import "bytes"

// Residue counts the bytes of all buffers that are not zero.
func Residue() (n int) {
	for _, w := range all.buffers {
		if b := w.Value(); b != nil {
			n += len(b.bytes) - bytes.Count(b.bytes, []byte{0})
		}
	}
	return n
}
