package owncircuit

import (
	"bytes"
	"fmt"
	"io"

	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/registered"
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

// ReadCircuit reads a definition file, and refuses a circuit that no cluster accepts.
func ReadCircuit(name string) (*system.System, *caller.Circuit, error) {
	s, err := fileio.ReadSized(name, FilePrefix, definition.MaxBytes, definition.Read)
	if err != nil {
		return nil, nil, err
	}
	circuit, err := caller.CircuitOf(s)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	return s, circuit, nil
}

// Request reads the files, and checks that they belong together.
func (f Files) Request() (r caller.CircuitRequest, err error) {
	s, circuit, err := ReadCircuit(f.Circuit)
	if err != nil {
		return r, err
	}
	st, err := fileio.ReadSized(f.Statement, FilePrefix, definition.MaxStatementBytes, func(file io.ReaderAt, size int64) (*verifier.Statement, error) {
		return definition.ReadStatement(file, size, s)
	})
	if err != nil {
		return r, err
	}
	if err := CheckSize(s, st); err != nil {
		return r, err
	}
	// The file may have padding around each table.
	limit := registered.MaxWitnessBytes + 2*definition.Alignment*int64(len(st.LogHeights)+1)
	traces, err := fileio.ReadSized(f.Traces, FilePrefix, limit, func(file io.ReaderAt, size int64) ([]byte, error) {
		return PackTraces(s, st, definition.TraceFile{Data: file, Size: size})
	})
	return caller.CircuitRequest{Circuit: circuit, Statement: definition.EncodeStatement(st), Traces: traces}, err
}

// CheckSize refuses traces that a cluster cannot store. It needs only their shapes.
func CheckSize(s *system.System, st *verifier.Statement) error {
	if size := cellBytes(s, st); size > registered.MaxWitnessBytes {
		err := fault.New(fault.CodeTooBig, "the traces have %d bytes, but a cluster stores at most %d MiB for one job", size, registered.MaxWitnessBytes>>20)
		err.Remedy = "prove these traces on your own machine, or use shorter tables"
		return err
	}
	return nil
}

func cellBytes(s *system.System, st *verifier.Statement) (size int64) {
	for i, logHeight := range st.LogHeights {
		size += field.WordBytes * int64(s.Circuit.Tables[i].Width) << logHeight
	}
	return size
}

// PackTraces returns a traces file without its padding. The statement must have passed CheckSize.
func PackTraces(s *system.System, st *verifier.Statement, file definition.TraceFile) ([]byte, error) {
	traces, err := file.Read(s, st.LogHeights, func(n int, body func(from, to int)) { body(0, n) })
	if err != nil {
		return nil, err
	}
	packed := bytes.NewBuffer(make([]byte, 0, min(file.Size, cellBytes(s, st)+definition.Alignment)))
	err = definition.WriteTraces(packed, traces)
	for _, trace := range traces {
		trace.Put()
	}
	return packed.Bytes(), err
}
