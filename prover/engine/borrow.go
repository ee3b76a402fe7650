package engine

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

// To borrow traces or preprocessed values is to use the bytes of their file as field elements, in place. That saves a
// copy of data that can be very large. In this file, the parameter named each is a parallel loop over [0, n), such as
// device.Device.For.

// CanBorrow reports whether a file in memory is non-empty, and aligned so that it can be read as field elements.
func CanBorrow(file []byte) bool {
	return len(file) > 0 && uintptr(unsafe.Pointer(&file[0]))%field.WordBytes == 0
}

// borrowTraces returns matrices that point into a traces file, and reports whether the file is valid. The file must
// satisfy CanBorrow. The caller must not change the matrices.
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

// BorrowValues is definition.ReadValues for preprocessed values that are already in memory. The system's tables then
// point into values. If values is not aligned or has the wrong size, ReadValues copies it or reports the error.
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
	// In a hiding circuit, the salts of the Merkle leaves follow the values of all tables.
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
	const pieceWords = 1 << 16 // the words that one parallel task checks
	words := wordsOf(data)
	var unreduced atomic.Bool
	parallel.Blocks(each, len(words), pieceWords, func(from, to int) {
		if !s.Ext.Base.Reduced(words[from:to]) {
			unreduced.Store(true)
		}
	})
	return words, !unreduced.Load()
}

// wordsOf returns aligned bytes as elements.
func wordsOf(data []byte) []field.Elem {
	return unsafe.Slice((*field.Elem)(unsafe.Pointer(&data[0])), len(data)/field.WordBytes)
}
