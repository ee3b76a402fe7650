package driver

import (
	"bytes"
	"fmt"
	"sync/atomic"
	"unsafe"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// CanBorrow reports whether the words of a traces file in memory are aligned.
func CanBorrow(file []byte) bool {
	return len(file) > 0 && uintptr(unsafe.Pointer(&file[0]))%field.WordBytes == 0
}

// borrowTraces returns the traces of such a file where they lie, and whether the file is valid. The caller must not change them.
func borrowTraces(file []byte, s *system.System, logHeights []int, each func(n int, body func(from, to int))) (traces []matrix.Matrix, valid bool) {
	_, tables, err := definition.SplitTraces(file, s, logHeights)
	valid = err == nil
	for i, table := range tables {
		words, reduced := borrowWords(table, s, each)
		valid = valid && reduced
		traces = append(traces, matrix.Matrix{Width: s.Circuit.Tables[i].Width, Values: words})
	}
	return traces, valid
}

// BorrowValues is definition.ReadValues for values in memory. The system then refers to them, unless they are not aligned.
func BorrowValues(values []byte, s *system.System, each func(n int, body func(from, to int))) error {
	if !CanBorrow(values) || int64(len(values)) != definition.ValuesBytes(s) {
		return definition.ReadValues(bytes.NewReader(values), int64(len(values)), s)
	}
	words, reduced := borrowWords(values, s, each)
	if !reduced {
		return fmt.Errorf("%w: a preprocessed word is not below the modulus", definition.ErrFile)
	}
	take := func(n int) []field.Elem {
		if n == 0 {
			return nil
		}
		taken := words[:n:n]
		words = words[n:]
		return taken
	}
	tables := s.Circuit.Tables
	for i := range tables {
		tables[i].Prep = take(tables[i].PrepWidth * tables[i].PrepHeight())
	}
	if s.Hiding().Salt > 0 {
		s.PrepSalts = make(system.Salts, len(tables))
		for i := range tables {
			s.PrepSalts[i] = take(int(s.PrepSaltElements(i)))
		}
	}
	return nil
}

// borrowWords returns aligned bytes as elements, and whether all of them are below the modulus.
func borrowWords(data []byte, s *system.System, each func(n int, body func(from, to int))) ([]field.Elem, bool) {
	const pieceWords = 1 << 16
	words := unsafe.Slice((*field.Elem)(unsafe.Pointer(&data[0])), len(data)/field.WordBytes)
	var unreduced atomic.Bool
	parallel.Blocks(each, len(words), pieceWords, func(from, to int) {
		if !s.Ext.Base.Reduced(words[from:to]) {
			unreduced.Store(true)
		}
	})
	return words, !unreduced.Load()
}
