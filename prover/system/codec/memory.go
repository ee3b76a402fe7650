package codec

import (
	"rpp-node/prover/field"
	"rpp-node/prover/internal/slab"
	"rpp-node/prover/merkle"
)

// MemoryOf holds a decoded proof and serves for the next one, which takes the place of the
// first: a proof is good until another is decoded in its memory. The zero value is ready.
type MemoryOf[T field.Element] struct {
	lists any // a *lists[T], whose type is hidden so that importers do not compile its slabs again
}

type lists[T field.Element] struct {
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

// reuse takes back all lists of the previous proof.
func reuse[T field.Element](memory *MemoryOf[T]) *lists[T] {
	if memory.lists == nil {
		memory.lists = new(lists[T])
	}
	m := memory.lists.(*lists[T])
	m.elemLists.Reuse()
	m.extLists.Reuse()
	m.digestLists.Reuse()
	m.rowLists.Reuse()
	m.queryLists.Reuse()
	m.valueLists.Reuse()
	return m
}
