package p3

import (
	"bytes"
	"context"

	"rpp-node/prover/definition"
	"rpp-node/prover/matrix"
)

// Files are the contents of the files NAME.circuit, NAME.statement and NAME.traces, which package client
// and the commands of rpp-node take. Traces is as secret as the witness.
type Files struct {
	Definition, Statement, Traces []byte
}

// Export encodes the inputs of a proof. It checks their shapes, but not the constraints. Without traces, it returns only
// the two files that a verifier needs. The definition fixes the columns from FixedPeriodic, so no statement file can replace them.
// It marks the columns from NewPeriodic as a part of the statement.
func (c *Circuit) Export(st Statement, traces ...matrix.Matrix) (Files, error) {
	circuit, done, err := c.open()
	if err != nil {
		return Files{}, err
	}
	defer done()
	l, err := circuit.checkStatement(&st)
	if err != nil {
		return Files{}, err
	}
	s, err := definition.FixPeriodic(l.key.Sys, circuit.fixedPeriodic())
	if err != nil {
		return Files{}, err
	}
	var tracesBytes int64
	need := demand{heap: 2 * definition.ValuesBytes(s)} // The file grows table by table.
	if len(traces) > 0 {
		if err := checkTraces(circuit.written, &st, traces); err != nil {
			return Files{}, err
		}
		tracesBytes = definition.TracesBytes(s, st.LogHeights)
		need.heap += tracesBytes + circuit.blindingBytes(&st)
	}
	var files Files
	err = circuit.config.withMemory(context.Background(), need, func() error {
		files = Files{Definition: definition.Encode(s), Statement: definition.EncodeStatement(&st)}
		if len(traces) == 0 {
			return nil
		}
		encoded := bytes.NewBuffer(make([]byte, 0, tracesBytes))
		err := definition.WriteTraces(encoded, circuit.blindTraces(traces))
		files.Traces = encoded.Bytes()
		return err
	})
	return files, err
}
