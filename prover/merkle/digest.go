//width:any

package merkle

import (
	"encoding/binary"
	"unsafe"
)

// Digest is a node of a tree: the words of field elements, four 64-bit lanes as low and high
// halves, or 32 bytes read little-endian, by the suite's Kind.
type Digest [8]uint32

// Lane returns 64-bit lane i of a Keccak digest.
func (d *Digest) Lane(i int) uint64 { return uint64(d[2*i]) | uint64(d[2*i+1])<<32 }

// Bytes is the digest as 32 bytes, words little-endian.
func (d *Digest) Bytes() (b [32]byte) {
	for i, w := range d {
		binary.LittleEndian.PutUint32(b[4*i:], w)
	}
	return b
}

// Words lends digests as the words that they are.
func Words(d []Digest) []uint32 {
	return unsafe.Slice((*uint32)(unsafe.Pointer(unsafe.SliceData(d))), len(d)*len(Digest{}))
}
