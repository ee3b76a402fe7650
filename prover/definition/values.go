package definition

import (
	"errors"
	"fmt"
	"io"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// ValuesBytes is the size of a system's preprocessed values, including their salts.
func ValuesBytes(s *system.System) (n int64) {
	for i := range s.Circuit.Tables {
		t := &s.Circuit.Tables[i]
		n += field.WordBytes * (int64(t.PrepWidth)*int64(t.PrepHeight()) + s.PrepSaltElements(i))
	}
	return n
}

// HasValues reports whether a system has preprocessed columns together with their values.
func HasValues(s *system.System) bool {
	for i := range s.Circuit.Tables {
		if s.Circuit.Tables[i].Prep != nil {
			return true
		}
	}
	return false
}

// EncodeValues returns what ReadValues reads. It returns nil for a system without values.
func EncodeValues(s *system.System) []byte {
	if !HasValues(s) {
		return nil
	}
	return appendValues(make([]byte, 0, ValuesBytes(s)), s)
}

func appendValues(b []byte, s *system.System) []byte {
	for i := range s.Circuit.Tables {
		b = append(b, field.Bytes(s.Circuit.Tables[i].Prep)...)
	}
	for _, salts := range s.PrepSalts {
		b = append(b, field.Bytes(salts)...)
	}
	return b
}

// ReadValues gives a system from DecodeBody its preprocessed values and their salts, of which src
// has size bytes.
func ReadValues(src io.Reader, size int64, s *system.System) (err error) {
	if err := required.NonZero("system", s); err != nil {
		return err
	}
	if want := ValuesBytes(s); size != want {
		return fmt.Errorf("%w: there are %d bytes of preprocessed values, but the tables need %d", ErrFile, size, want)
	}
	if err := checkHeapGrowth(size); err != nil {
		return err
	}
	tables := s.Circuit.Tables
	for i := 0; i < len(tables) && err == nil; i++ {
		tables[i].Prep, err = readWords(src, s, i, tables[i].PrepWidth*tables[i].PrepHeight())
	}
	if s.Hiding().Salt == 0 {
		return err
	}
	s.PrepSalts = make(system.Salts, len(tables))
	for i := 0; i < len(tables) && err == nil; i++ {
		s.PrepSalts[i], err = readWords(src, s, i, int(s.PrepSaltElements(i)))
	}
	return err
}

// readWords reads n values or salts of a table. It returns nil if n is 0.
func readWords(src io.Reader, s *system.System, table, n int) ([]field.Elem, error) {
	if n == 0 {
		return nil, nil
	}
	values := make([]field.Elem, n)
	if _, err := io.ReadFull(src, field.Bytes(values)); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, fmt.Errorf("%w: the preprocessed values end early", ErrFile)
	} else if err != nil {
		return nil, err
	}
	if !s.Ext.Base.Reduced(values) {
		return nil, fmt.Errorf("%w: %s: a preprocessed word is not below the modulus", ErrFile, s.Circuit.TableLabel(table))
	}
	return values, nil
}

// checkHeapGrowth returns a *memory.ExhaustedError if the Go heap cannot grow by so many bytes, which would end the program.
func checkHeapGrowth(bytes int64) error {
	const leastBytes, arenaBytes = 16 << 20, 64 << 20
	if bytes < leastBytes {
		return nil
	}
	return memory.Probe(bytes + arenaBytes)
}
