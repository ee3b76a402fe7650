package codec

import (
	"fmt"
	"reflect"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/slab"
	"rpp-node/prover/merkle"
)

// decoder reads the primitives of an encoded proof from untrusted bytes: varints, field elements, digests, and lists
// with a length prefix. T is the type of an extension field element. The decoder accepts only canonical encodings, and
// bounds its allocations by the size of the input (see memoryPerByte).
//
// The first error is sticky. After it, every read returns zero values and every list is empty, so callers need to check
// for an error only once, with finish.
type decoder[T field.Element] struct {
	Format
	b            []byte
	offset       int // the number of bytes of b that have been read
	memoryBudget int // the bytes that may still be allocated for lists
	err          error
	lists        *lists[T] // the slabs from which short lists are allocated
}

func newDecoder[T field.Element](c Format, m *MemoryOf[T], b []byte) *decoder[T] {
	return &decoder[T]{Format: c, b: b, memoryBudget: memoryPerByte*len(b) + memoryBaseBytes, lists: reuse(m)}
}

// fail records the first error. It also skips the rest of the input, so that all later reads fail.
func (d *decoder[T]) fail(err error) {
	if d.err == nil {
		d.err = err
	}
	d.offset = len(d.b)
}

// remainingBytes is the number of bytes that have not been read.
func (d *decoder[T]) remainingBytes() int { return len(d.b) - d.offset }

// finish returns the first error, or ErrTrailing if some bytes have not been read.
func (d *decoder[T]) finish() error {
	if d.err == nil && d.remainingBytes() > 0 {
		d.err = fmt.Errorf("%w: %d", ErrTrailing, d.remainingBytes())
	}
	return d.err
}

func (d *decoder[T]) u8() uint8 {
	if d.offset >= len(d.b) {
		d.fail(ErrTruncated)
		return 0
	}
	v := d.b[d.offset]
	d.offset++
	return v
}

// uvarint reads an unsigned LEB128 number in its shortest form.
func (d *decoder[T]) uvarint() uint64 {
	var v uint64
	for i, c := range d.b[d.offset:] {
		if i == 9 && c > 1 { // Nine bytes hold 63 bits, so the tenth byte may add only one bit.
			d.fail(fmt.Errorf("%w: a varint exceeds 64 bits", ErrNonCanonical))
			return 0
		}
		v |= uint64(c&0x7f) << (7 * i)
		if c < 0x80 {
			if c == 0 && i > 0 {
				d.fail(fmt.Errorf("%w: over-long varint", ErrNonCanonical))
				return 0
			}
			d.offset += i + 1
			return v
		}
	}
	d.fail(ErrTruncated)
	return 0
}

// optionTag reads the byte that precedes an optional value, and reports whether the value is present.
func (d *decoder[T]) optionTag() bool {
	switch d.u8() {
	case 0:
		return false
	case 1:
		return true
	}
	d.fail(fmt.Errorf("%w: invalid option tag", ErrNonCanonical))
	return false
}

// Decoding may allocate memoryBaseBytes for lists, plus memoryPerByte for each byte of the input. That is enough for an
// honest proof of any shape. The limit stops an input that consists of empty lists, each of which takes one byte in the
// input but a whole slice header in memory.
const (
	memoryPerByte   = 4
	memoryBaseBytes = 12 << 20
)

// listCapacityMax is the largest capacity that a list gets before any item has been read. The list grows to its
// declared length only after listCapacityMax items have really been read. Otherwise nested lists could each declare a
// large length, and cause large allocations for an input that holds none of the items.
const listCapacityMax = 256

// list reads a length and that many items, each of which takes at least itemBytesMin bytes of the input.
func list[T field.Element, V any](d *decoder[T], itemBytesMin int, readItem func(*decoder[T]) V) []V {
	return listInSlab(d, itemBytesMin, readItem, &slab.Slab[V]{}, 0)
}

// listInSlab is list, but takes its memory from a slab, which allocates pieceLen items at a time and divides them among
// short lists.
func listInSlab[T field.Element, V any](d *decoder[T], itemBytesMin int, readItem func(*decoder[T]) V, pool *slab.Slab[V], pieceLen int) []V {
	n := d.uvarint()
	if n > uint64(d.remainingBytes()/itemBytesMin) {
		d.fail(fmt.Errorf("%w: a list declares %d elements", ErrTruncated, n))
		return nil
	}
	out := []V{}
	for range n {
		if len(out) == cap(out) {
			capacity := int(n)
			if len(out) == 0 {
				capacity = min(capacity, listCapacityMax)
			}
			d.memoryBudget -= capacity * int(reflect.TypeFor[V]().Size())
			if d.memoryBudget < 0 {
				d.fail(fmt.Errorf("%w: too many small lists", ErrTooLarge))
				return nil
			}
			out = append(pool.Take(capacity, pieceLen)[:0], out...)
		}
		out = append(out, readItem(d))
		if d.err != nil {
			return nil
		}
	}
	return out
}

// rows reads the rows that a query opens. An empty row takes one byte, for its length.
func (d *decoder[T]) rows() [][]field.Elem {
	return listInSlab(d, 1, (*decoder[T]).elems, &d.lists.rowLists, listPiece)
}

// fixedSizeListLen reads the length of a list whose items have a fixed size and contain no lists, and charges their
// memory to the budget. An item takes encodedBytes in the input and decodedBytes in memory. The rest of the input is
// long enough for the returned length, so the caller may allocate the whole list at once.
func (d *decoder[T]) fixedSizeListLen(encodedBytes, decodedBytes int) int {
	n := d.uvarint()
	if n > uint64(d.remainingBytes()/encodedBytes) {
		d.fail(fmt.Errorf("%w: a list declares %d elements", ErrTruncated, n))
		return 0
	}
	d.memoryBudget -= int(n) * decodedBytes
	if d.memoryBudget < 0 {
		d.fail(fmt.Errorf("%w: too many small lists", ErrTooLarge))
		return 0
	}
	return int(n)
}

// words fills dst with base field elements. Most of a proof is read here, so it copies the bytes at once and checks
// them afterwards.
func (d *decoder[T]) words(dst []field.Elem) {
	if d.remainingBytes() < field.WordBytes*len(dst) {
		d.fail(ErrTruncated)
		return
	}
	d.offset += copy(field.Bytes(dst), d.b[d.offset:])
	if !d.Ext.Base.Reduced(dst) {
		d.fail(fmt.Errorf("%w: field word not below the modulus", ErrNonCanonical))
	}
}

func (d *decoder[T]) elem() (v field.Elem) {
	var one [1]field.Elem
	d.words(one[:])
	return one[0]
}

func (d *decoder[T]) ext() (e T) {
	d.words(field.Parts(&e)[:d.Ext.D])
	return e
}

func (d *decoder[T]) elems() []field.Elem {
	n := d.fixedSizeListLen(field.WordBytes, field.WordBytes)
	out := d.lists.elemLists.Take(n, elemPiece)
	d.words(out)
	if d.err != nil {
		return nil
	}
	return out
}

// exts reads a list of extension field elements.
func (d *decoder[T]) exts() []T {
	size := field.WordBytes * d.Ext.D
	n := d.fixedSizeListLen(size, field.WordBytes*field.Stride[T]())
	out := d.lists.extLists.Take(n, extPiece)
	degree, packed := d.Ext.D, field.Flatten(out)
	d.words(packed[:n*degree])
	if d.err != nil {
		return nil
	}
	// The input has degree words for each element, but T may be wider. Spread the elements out in place, beginning with
	// the last, so that no element is overwritten before it has moved.
	if degree < field.Stride[T]() {
		for i := n - 1; i >= 0; i-- {
			var v T
			for k, c := range packed[i*degree:][:degree] {
				v[k] = c
			}
			out[i] = v
		}
	}
	return out
}

// lanes reads a Keccak digest, which is encoded as four 64-bit lanes, each a varint.
func (d *decoder[T]) lanes() (g merkle.Digest) {
	for i := range 4 {
		v := d.uvarint()
		g[2*i], g[2*i+1] = uint32(v), uint32(v>>32)
	}
	return g
}

// digests reads a list of Merkle digests.
func (d *decoder[T]) digests() []merkle.Digest {
	if d.Hash == merkle.Keccak { // Its digests consist of varints, so they have no fixed size, but at least 4 bytes.
		return listInSlab(d, 4, (*decoder[T]).lanes, &d.lists.digestLists, 0)
	}
	const size = 32
	out := d.lists.digestLists.Take(d.fixedSizeListLen(size, size), 0)
	if all := merkle.Elements(out); d.Hash.Algebraic() {
		d.words(all)
	} else {
		d.offset += copy(field.Bytes(all), d.b[d.offset:]) // Any 32 bytes are a valid digest of a byte hash.
	}
	if d.err != nil {
		return nil
	}
	return out
}
