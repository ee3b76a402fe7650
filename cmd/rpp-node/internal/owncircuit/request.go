package owncircuit

import (
	"bytes"
	"fmt"

	"rpp-node/cluster/caller"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/prover/definition"
	"rpp-node/prover/system"
)

// ReadCircuit reads a definition file, and refuses a circuit that no cluster accepts.
func ReadCircuit(name string) (*system.System, *caller.Circuit, error) {
	s, err := ReadDefinition(name)
	if err != nil {
		return nil, nil, err
	}
	circuit, err := caller.CircuitOf(s)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	return s, circuit, nil
}

// Request reads the files, and checks that they belong together. The traces are mapped, and must not be used
// after a call of free.
func (f Files) Request() (r caller.CircuitRequest, free func(), err error) {
	s, circuit, err := ReadCircuit(f.Circuit)
	if err != nil {
		return r, nil, err
	}
	st, err := ReadStatement(f.Statement, s)
	if err != nil {
		return r, nil, err
	}
	traces, free, err := fileio.Map(f.Traces, FilePrefix, definition.MaxTracesBytes)
	if err != nil {
		return r, nil, err
	}
	if err := (definition.TraceFile{Data: bytes.NewReader(traces), Size: int64(len(traces))}).CheckHeader(s, st.LogHeights); err != nil {
		free()
		return r, nil, fmt.Errorf("%s: %w", f.Traces, err)
	}
	return caller.CircuitRequest{Circuit: circuit, Statement: definition.EncodeStatement(st), Traces: traces}, free, nil
}
