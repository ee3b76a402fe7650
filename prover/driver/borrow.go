package driver

import (
	"sync/atomic"
	"unsafe"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// CanBorrow reports whether the words of a traces file in memory are aligned.
func CanBorrow(file []byte) bool {
	return len(file) > 0 && uintptr(unsafe.Pointer(&file[0]))%field.WordBytes == 0
}

// Borrow returns the traces of such a file where they lie, and whether the file is valid. The caller must not change them.
func Borrow(file []byte, s *system.System, logHeights []int, each func(n int, body func(from, to int))) (traces []matrix.Matrix, valid bool) {
	const pieceWords = 1 << 16
	_, tables, err := definition.SplitTraces(file, s, logHeights)
	var unreduced atomic.Bool
	for i, table := range tables {
		words := unsafe.Slice((*field.Elem)(unsafe.Pointer(&table[0])), len(table)/field.WordBytes)
		each((len(words)+pieceWords-1)/pieceWords, func(from, to int) {
			if !s.Ext.Base.Reduced(words[from*pieceWords : min(to*pieceWords, len(words))]) {
				unreduced.Store(true)
			}
		})
		traces = append(traces, matrix.Matrix{Width: s.Circuit.Tables[i].Width, Values: words})
	}
	return traces, err == nil && !unreduced.Load()
}
