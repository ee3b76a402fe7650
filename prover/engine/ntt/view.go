package ntt

import (
	"unsafe"

	"rpp-node/prover/field"
)

// lineBytes is the size of a cache line, which holds lane elements.
const lineBytes = lane * field.WordBytes

// view is where a panel's rows lie in a matrix: from element at on, stride apart.
type view struct {
	matrix     []field.Elem
	at, stride int
}

// aligned reports whether all rows begin where a cache line does.
func (v view) aligned() bool {
	return v.stride%lane == 0 && v.address(0)%lineBytes == 0
}

// address is where a row begins.
func (v view) address(row int) uintptr { return uintptr(unsafe.Pointer(&v.matrix[v.at+row*v.stride])) }

// copiedRows is how many rows copyColumns copies at a time.
const copiedRows = 256

// copyColumns copies a few columns of some rows. It is several times faster than a call of copy for each row.
func copyColumns(dst, src view, columns, rows int) {
	if dst.stride == columns && src.stride == columns {
		copy(dst.matrix[dst.at:][:rows*columns], src.matrix[src.at:])
		return
	}
	for ; rows > 0; rows -= copiedRows { // so many rows stay in the cache
		switch n := min(rows, copiedRows); {
		case columns >= 4:
			copyPieces[[4]field.Elem](dst, src, 4, columns, n)
		case columns >= 2:
			copyPieces[[2]field.Elem](dst, src, 2, columns, n)
		default:
			copyPieces[field.Elem](dst, src, 1, columns, n)
		}
		dst.at, src.at = dst.at+copiedRows*dst.stride, src.at+copiedRows*src.stride
	}
}

// copyPieces copies rows in pieces of so many words. The last piece of a row may overlap the piece before it.
func copyPieces[Piece any](dst, src view, words, columns, rows int) {
	to, from := dst.matrix[dst.at:][:(rows-1)*dst.stride+columns], src.matrix[src.at:][:(rows-1)*src.stride+columns]
	for next := 0; next < columns; next += words {
		at := min(next, columns-words)
		a, b := unsafe.Pointer(&to[at]), unsafe.Pointer(&from[at])
		for r := range rows {
			*(*Piece)(unsafe.Add(a, r*dst.stride*field.WordBytes)) = *(*Piece)(unsafe.Add(b, r*src.stride*field.WordBytes))
		}
	}
}
