package definition

import (
	"bytes"
	"fmt"
	"io"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

// Statement is what a proof claims. The package that declares it is not public, so a program names it through this package.
type Statement = verifier.Statement

// EncodeStatement returns the file of a statement.
func EncodeStatement(st *verifier.Statement) []byte {
	w := newWriter(statementMagic, version)
	w.words(len(st.LogHeights))
	for i, h := range st.LogHeights {
		w.words(h)
		w.elems(st.Publics[i])
		w.words(len(st.Periodic.Of(i)))
		for _, column := range st.Periodic.Of(i) {
			w.elems(column)
		}
	}
	w.elems(st.Start.Sponge)
	w.bytes(st.Start.Input)
	w.bytes(st.Start.Output)
	return w.b
}

// DecodeStatement reads a statement file from memory.
func DecodeStatement(file []byte, s *system.System) (*verifier.Statement, error) {
	return ReadStatement(bytes.NewReader(file), int64(len(file)), s)
}

// ReadStatement reads a statement file of the given size, and checks that the statement fits the system.
func ReadStatement(file io.ReaderAt, size int64, s *system.System) (*verifier.Statement, error) {
	if err := required.NonZero("system", s); err != nil {
		return nil, err
	}
	if size > MaxStatementBytes {
		return nil, fmt.Errorf("%w: the statement has %d bytes, but the limit is %d", ErrTooLarge, size, MaxStatementBytes)
	}
	all, err := readHead(file, size, statementMagic, MaxStatementBytes)
	if err != nil {
		return nil, err
	}
	r := &reader{rest: all}
	st := r.statement(s)
	if err := r.end(); err != nil {
		return nil, err
	}
	if err := CheckHeights(s, st.LogHeights); err != nil {
		return nil, err
	}
	if err := s.CheckPublics(st.Publics); err != nil {
		return nil, err
	}
	if err := s.CheckPeriodic(st.Periodic, st.LogHeights); err != nil {
		return nil, err
	}
	if err := checkFixedPeriodic(s.Circuit, st.Periodic); err != nil {
		return nil, err
	}
	if _, err := s.Challenger().Start(s.Ext, &st.Start); err != nil {
		return nil, err
	}
	return st, nil
}

// statement reads the fields of a statement.
func (r *reader) statement(s *system.System) *verifier.Statement {
	f, limits := s.Ext.Base, air.PackedLimits()
	r.magic(statementMagic)
	r.tableCount("statement", s)
	st := &verifier.Statement{}
	for i := 0; i < len(s.Circuit.Tables) && r.err == nil; i++ {
		st.LogHeights = append(st.LogHeights, r.number("the log height of a table", limits.LogHeight))
		st.Publics = append(st.Publics, r.elems(f, "the public values", limits.Publics))
		st.Periodic = append(st.Periodic, r.periodic(s.Circuit, i, &limits))
	}
	st.Start.Sponge = r.elems(f, "the sponge state", poseidon2.MaxWidth)
	st.Start.Input = append([]byte(nil), r.bytes("the challenger's input", MaxStatementBytes)...)
	st.Start.Output = append([]byte(nil), r.bytes("the challenger's output", field.WordBytes*poseidon2.MaxWidth)...)
	return st
}

// CheckHeights refuses heights with which a system has no proof, or none within MaxProofBytes.
func CheckHeights(s *system.System, logHeights []int) error {
	if err := required.NonZero("system", s); err != nil {
		return err
	}
	if err := s.CheckProvable(logHeights); err != nil {
		return err
	}
	if n := s.LeastProofBytes(logHeights); n > MaxProofBytes {
		return fmt.Errorf("%w: the proof would have over %d bytes, but the limit is %d; use fewer queries or a lower arity", ErrTooLarge, n, MaxProofBytes)
	}
	return nil
}

// tableCount reads the number of tables in a file, which must be the definition's.
func (r *reader) tableCount(file string, s *system.System) {
	if n := r.word("the number of tables"); r.err == nil && uint64(n) != uint64(len(s.Circuit.Tables)) {
		r.fail(ErrMismatch, "the %s has %d tables, but the definition has %d", file, n, len(s.Circuit.Tables))
	}
}

func (r *reader) periodic(c *air.Circuit, i int, limits *air.Limits) (columns [][]field.Elem) {
	f, t := c.Field, &c.Tables[i]
	n := r.count("the periodic columns", limits.Width, numberBytes)
	if r.err == nil && n != t.Periodic {
		r.fail(ErrMismatch, "%s has %d periodic columns in the statement, but %d in the definition", c.TableLabel(i), n, t.Periodic)
	}
	for i := 0; i < n && r.err == nil; i++ {
		columns = append(columns, r.elems(f, "a periodic column", 1<<limits.LogHeight))
	}
	return columns
}
