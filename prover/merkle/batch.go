package merkle

import (
	"unsafe"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/hash/keccak"
	"rpp-node/prover/poseidon2"
)

// HashRows implements Suite.
func (s *algebraic) HashRows(dst []Digest, mats ...Rows) {
	var few [4]poseidon2.Segment
	segments := few[:0]
	for _, m := range mats {
		segments = append(segments, poseidon2.Segment{Values: m.Values, Width: m.Width, Stride: m.Width})
	}
	s.leaf.SpongeRows(Elements(dst), s.rate, segments)
}

// CompressPairs implements Suite.
func (s *algebraic) CompressPairs(dst, nodes []Digest) {
	s.node.CompressPairs(Elements(dst), Elements(nodes))
}

// HashRows implements Suite.
func (s lanes) HashRows(dst []Digest, mats ...Rows) {
	var few [4]keccak.Segment
	keccak.LaneSpongeSegments(Words(dst), appendSegments(few[:0], mats))
}

// appendSegments appends the matrices in the form that packages keccak and bytehash take.
func appendSegments(segments []keccak.Segment, mats []Rows) []keccak.Segment {
	for _, m := range mats {
		words := m.Width * field.ElemWords
		segments = append(segments, keccak.Segment{Words: field.Words(m.Values), Width: words, Stride: words})
	}
	return segments
}

// CompressPairs implements Suite.
func (s lanes) CompressPairs(dst, nodes []Digest) { keccak.CompressPairs(Words(dst), Words(nodes)) }

// HashRows implements Suite.
func (s bytewise) HashRows(dst []Digest, mats ...Rows) {
	var few [4]keccak.Segment
	s.hash.Segments(Words(dst), appendSegments(few[:0], mats))
}

// CompressPairs implements Suite.
func (s bytewise) CompressPairs(dst, nodes []Digest) { s.hash.Pairs(Words(dst), Words(nodes)) }

// Elements lends digests as the elements that a Poseidon2 suite's are.
func Elements(d []Digest) []field.Elem {
	return unsafe.Slice((*field.Elem)(unsafe.Pointer(unsafe.SliceData(d))), len(d)*poseidon2.DigestLen)
}
