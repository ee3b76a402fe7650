package caller

import (
	"bytes"
	"runtime"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/custom"
	"rpp-node/prover/decode"
	"rpp-node/prover/device"
)

// Circuit is a user's own circuit in the form in which a cluster registers it. It is safe for concurrent use.
type Circuit struct {
	decoded      custom.Circuit // decoded from body, exactly as a voter decodes it
	body, values []byte
	fingerprint  [32]byte
}

// NewCircuit reads a definition file. It refuses a circuit that no cluster accepts.
func NewCircuit(definitionFile []byte) (*Circuit, error) {
	s, err := decode.File(definitionFile)
	if err != nil {
		return nil, jobspec.CircuitError(err)
	}
	return CircuitOf(s)
}

// CheckCircuit refuses a circuit that no cluster accepts, as far as that is known without its preprocessed values.
func CheckCircuit(s custom.Circuit) error {
	if size := s.ValuesBytes(); size > api.DefinitionBytesMax {
		return fault.New(fault.CodeTooBig, "the preprocessed values have %d bytes, but the limit for a definition is %d", size, api.DefinitionBytesMax)
	}
	return nil
}

// CircuitOf is NewCircuit for a definition that has been decoded. If the definition lacks the commitment to its
// preprocessed values, CircuitOf computes the commitment and stores it in s.
func CircuitOf(s custom.Circuit) (*Circuit, error) {
	if err := CheckCircuit(s); err != nil {
		return nil, err
	}
	switch {
	case s.LacksValues():
		return nil, fault.New(fault.CodeCircuit, "the definition lacks the values of its preprocessed columns, which a prover needs")
	case s.LacksCommitment():
		if err := s.CommitValues(device.NewCPU(runtime.GOMAXPROCS(0)), 0); err != nil {
			return nil, jobspec.CircuitError(err)
		}
	}
	c, err := openCircuit(s.Body())
	if err != nil {
		return nil, err
	}
	c.values = s.Values()
	if n := len(c.body) + len(c.values); n > api.DefinitionBytesMax {
		return nil, fault.New(fault.CodeTooBig, "the definition has %d bytes, but the limit is %d", n, api.DefinitionBytesMax)
	}
	return c, nil
}

// openCircuit returns a circuit without its preprocessed values, which is enough to verify proofs.
func openCircuit(body []byte) (*Circuit, error) {
	s, err := decode.Registered(body)
	if err != nil {
		return nil, jobspec.CircuitError(err)
	}
	return &Circuit{decoded: s, body: body, fingerprint: blake3.Sum256(body)}, nil
}

// checkValues compares the preprocessed values with their commitment. The fingerprint covers only the commitment, so
// a registration with damaged values would fail every later job of the circuit.
func (c *Circuit) checkValues() error {
	if len(c.values) == 0 {
		return nil
	}
	s, err := decode.Registered(c.body) // c.decoded is shared, and must not change
	if err != nil {
		return err
	}
	if err := s.ReadValues(bytes.NewReader(c.values), int64(len(c.values))); err != nil {
		return err
	}
	return s.CommitValues(device.NewCPU(runtime.GOMAXPROCS(0)), 0)
}

// Circuit returns the definition without its preprocessed values. It must not be changed.
func (c *Circuit) Circuit() custom.Circuit { return c.decoded }

// Fingerprint returns the digest that identifies the circuit.
func (c *Circuit) Fingerprint() [32]byte { return c.fingerprint }
