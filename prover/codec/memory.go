package codec

import (
	"rpp-node/prover/field"
	"rpp-node/prover/internal/slab"
	"rpp-node/prover/merkle"
)

// MemoryOf holds a decoded proof and serves for the next one, which takes the place of the
// first: a proof is good until another is decoded in its memory. The zero value is ready.
type MemoryOf[T field.Element] struct {
	elemLists   slab.Slab[field.Elem]
	extLists    slab.Slab[T]
	digestLists slab.Slab[merkle.Digest]
	rowLists    slab.Slab[[]field.Elem]
	queryLists  slab.Slab[[][]field.Elem]
	valueLists  slab.Slab[[]T]
}

// Items in a piece of memory, of the kinds of which a proof has thousands of short lists:
// most of the time of decoding would go into allocating each.
const (
	elemPiece = 8192
	extPiece  = 1024
	listPiece = 512
)

func (m *MemoryOf[T]) reuse() {
	m.elemLists.Reuse()
	m.extLists.Reuse()
	m.digestLists.Reuse()
	m.rowLists.Reuse()
	m.queryLists.Reuse()
	m.valueLists.Reuse()
}
