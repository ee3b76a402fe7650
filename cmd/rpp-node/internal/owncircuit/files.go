package owncircuit

import (
	"errors"
	"fmt"
	"io"

	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/prover/definition"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// FilePrefix begins a definition, a statement and a traces file.
const FilePrefix = "RPP"

// Files names the three files of one proof.
type Files struct{ Circuit, Statement, Traces string }

// FilesAt returns the names that the Rust crate gives to the files of one call.
func FilesAt(stem string) Files {
	return Files{stem + ".circuit", stem + ".statement", stem + ".traces"}
}

// ReadDefinition reads a definition file.
func ReadDefinition(name string) (*system.System, error) {
	s, err := fileio.ReadSized(name, FilePrefix, definition.MaxBytes, definition.Read)
	return s, explainHiding(err)
}

// ReadStatement reads a statement file, and checks that it fits the circuit.
func ReadStatement(name string, s *system.System) (*verifier.Statement, error) {
	return fileio.ReadSized(name, FilePrefix, definition.MaxStatementBytes, func(f io.ReaderAt, size int64) (*verifier.Statement, error) {
		st, err := definition.ReadStatement(f, size, s)
		return st, explainHiding(err)
	})
}

// explainHiding adds the remedy to an error that wraps system.ErrHiding.
func explainHiding(err error) error {
	switch {
	case !errors.Is(err, system.ErrHiding):
		return err
	case errors.Is(err, system.ErrHeights):
		return fmt.Errorf("%w; raise the table's height to at least that many rows, or lower the queries", err)
	}
	return fmt.Errorf("%w; raise that number in the circuit's configuration", err)
}
