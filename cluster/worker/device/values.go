package device

import (
	"fmt"
	"io"

	"rpp-node/prover/engine"
)

// loadStreamed computes the key of a registered (user-defined) circuit whose preprocessed values come through a pipe,
// and answers the worker with Held (through addKey) or Failed. Only a failure to get the pipe or to answer is returned
// as an error. The values are read directly into the key, so they need no second copy in an in-memory file.
func (s *server) loadStreamed(l *LoadCircuit) error {
	if s.o.ReceiveFile == nil {
		return fmt.Errorf("%w: this device takes no files", ErrFrame)
	}
	pipe, _, err := s.o.ReceiveFile()
	if err != nil {
		return fmt.Errorf("device: preprocessed values: %w", err)
	}
	defer pipe.Close()
	s.dropKey(KeyID{Fingerprint: l.Fingerprint}) // The new key replaces any earlier key of the circuit.
	stream := &valuesStream{server: s, pipe: pipe}
	jobKey, err := s.buildCircuitKey(l, engine.KeyValues{Stream: stream})
	if stream.err != nil { // An interrupted download is not the fault of the circuit.
		err = fmt.Errorf("%w: the preprocessed values have not arrived: %w", errNoKey, stream.err)
	}
	if err != nil {
		return s.write(failureMessage(0 /* no task */, Usage{}, err))
	}
	// The empty Load tells addKey that this is not a preload.
	return s.addKey(loadedKey{fingerprint: l.Fingerprint, prover: circuitKey{JobKey: jobKey, streamed: true}}, &Load{})
}

// valuesStream reads the preprocessed values from the pipe, and fails once the request is cancelled. It records the
// error of the last read, so that loadStreamed can distinguish a failed transfer from an invalid circuit.
type valuesStream struct {
	server *server
	pipe   io.Reader
	err    error // The values have a known size, so even io.EOF is a failure.
}

func (v *valuesStream) Read(b []byte) (n int, err error) {
	v.err = v.server.checkCancelled()
	if v.err == nil {
		n, v.err = v.pipe.Read(b)
	}
	return n, v.err
}
