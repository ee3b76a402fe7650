package caller

import (
	"bytes"
	"runtime"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/proving"
	"rpp-node/prover/registered"
	"rpp-node/prover/system"
)

// Circuit is a user's own circuit in the form in which a cluster registers it. It is safe for concurrent use.
type Circuit struct {
	system       *system.System // decoded from body, exactly as a voter decodes it
	body, values []byte
	fingerprint  [32]byte
}

// NewCircuit reads a definition file. It refuses a circuit that no cluster accepts.
func NewCircuit(definitionFile []byte) (*Circuit, error) {
	s, err := definition.Decode(definitionFile)
	if err != nil {
		return nil, jobspec.CircuitError(err)
	}
	return CircuitOf(s)
}

// CheckCircuit refuses a circuit that no cluster accepts, as far as that is known without its preprocessed values.
func CheckCircuit(s *system.System) error {
	if size := definition.ValuesBytes(s); size > api.CircuitBytesMax {
		return fault.New(fault.CodeTooBig, "the preprocessed values have %d bytes, but the limit for a definition is %d", size, api.CircuitBytesMax)
	}
	return nil
}

// CircuitOf is NewCircuit for a definition that has been decoded. If the system lacks the commitment to its
// preprocessed values, CircuitOf computes the commitment and stores it in the system.
func CircuitOf(s *system.System) (*Circuit, error) {
	if err := CheckCircuit(s); err != nil {
		return nil, err
	}
	switch {
	case s.HasPreprocessed() && !definition.HasValues(s):
		return nil, fault.New(fault.CodeCircuit, "the definition lacks the values of its preprocessed columns, which a prover needs")
	case s.HasPreprocessed() && len(s.PrepCap) == 0:
		custom, err := proving.NewCustom(s, device.NewCPU(runtime.GOMAXPROCS(0)))
		if err != nil {
			return nil, jobspec.CircuitError(err)
		}
		custom.Release()
	}
	c, err := openCircuit(definition.EncodeBody(s))
	if err != nil {
		return nil, err
	}
	c.values = definition.EncodeValues(s)
	if n := len(c.body) + len(c.values); n > api.CircuitBytesMax {
		return nil, fault.New(fault.CodeTooBig, "the definition has %d bytes, but the limit is %d", n, api.CircuitBytesMax)
	}
	return c, nil
}

// openCircuit returns a circuit without its preprocessed values, which is enough to verify proofs.
func openCircuit(body []byte) (*Circuit, error) {
	s, err := registered.Open(body)
	if err != nil {
		return nil, jobspec.CircuitError(err)
	}
	return &Circuit{system: s, body: body, fingerprint: blake3.Sum256(body)}, nil
}

// checkValues compares the preprocessed values with their commitment. The fingerprint covers only the commitment, so
// a registration with damaged values would fail every later job of the circuit.
func (c *Circuit) checkValues() error {
	if len(c.values) == 0 {
		return nil
	}
	s, err := registered.Open(c.body) // c.system is shared, and must not change
	if err != nil {
		return err
	}
	if err := definition.ReadValues(bytes.NewReader(c.values), int64(len(c.values)), s); err != nil {
		return err
	}
	custom, err := proving.NewCustom(s, device.NewCPU(runtime.GOMAXPROCS(0)))
	if err != nil {
		return err
	}
	custom.Release()
	return nil
}

// System returns the circuit without its preprocessed values. It must not be changed.
func (c *Circuit) System() *system.System { return c.system }

// Fingerprint returns the digest that identifies the circuit.
func (c *Circuit) Fingerprint() [32]byte { return c.fingerprint }
