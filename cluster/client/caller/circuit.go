package caller

import (
	"bytes"
	"errors"
	"fmt"
	"runtime"
	"sync"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/transfer/mapped"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/memory/machine"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

// recalledBytesMin is the size of the preprocessed values from which their commitment takes about a tenth of a second.
const recalledBytesMin = 1 << 20

// Circuit is a user's own circuit in the form in which a cluster registers it. It is safe for concurrent use.
type Circuit struct {
	decoded      custom.Circuit // decoded from body, exactly as a voter decodes it
	body, values []byte
	fingerprint  [32]byte
	// compare compares the values with their commitment at its first call. It is nil if they are known to match.
	compare func() error
	// digests hashes the values at its first call.
	digests func() (valuesDigests, error)
}

// valuesDigests are the fields of a registration that follow from the values.
type valuesDigests struct {
	whole  fsm.Digest
	pieces fsm.Pieces
}

// NewCircuit reads a definition file. It refuses a circuit that no cluster accepts. A file of more than
// api.DefinitionBytesMax is not copied, so it may be a mapping, and must not change while the circuit is in use.
func NewCircuit(definitionFile []byte) (*Circuit, error) {
	if len(definitionFile) > api.DefinitionBytesMax {
		return NewLargeCircuit(definitionFile, Commit)
	}
	s, err := usercircuit.File(definitionFile)
	if err != nil {
		return nil, circuitError(err)
	}
	return CircuitOf(s)
}

// NewLargeCircuit is NewCircuit for a file that is not copied. It calls commit, which must act like Commit, only if the
// file lacks the commitment to its values.
func NewLargeCircuit(definitionFile []byte, commit func(s custom.Circuit, values []byte) ([]byte, error)) (*Circuit, error) {
	body, values, err := usercircuit.Parts(definitionFile)
	if err != nil {
		return nil, circuitError(err)
	}
	s, err := usercircuit.Body(body)
	if err == nil {
		err = checkLimits(body)
	}
	if err != nil {
		return nil, circuitError(err)
	}
	if !s.LacksCommitment() {
		return statedCircuit(bytes.Clone(body), values)
	}
	if body, err = commit(s, values); err != nil {
		return nil, circuitError(err)
	}
	return CircuitWith(body, values)
}

// Commit gives a circuit its preprocessed values, and returns its body with their commitment. It fails if the circuit
// already has another commitment.
func Commit(s custom.Circuit, values []byte) (body []byte, err error) {
	if err := checkMemoryForCopy(int64(len(values))); err != nil {
		return nil, err
	}
	if err := s.ReadValues(bytes.NewReader(values), int64(len(values))); err != nil {
		return nil, err
	}
	if err := commitValues(s); err != nil {
		return nil, err
	}
	return s.Body(), nil
}

// checkLimits refuses a body that exceeds a limit of every cluster, even if it still lacks its commitment.
func checkLimits(body []byte) error {
	if _, err := usercircuit.Registered(body); errors.Is(err, registered.ErrLimit) {
		return err
	}
	return nil
}

// commitValues commits on all cores, within the memory that the machine and the process's container have left.
func commitValues(s custom.Circuit) error {
	return s.CommitValues(device.NewCPU(runtime.GOMAXPROCS(0)), machine.AvailableBytes())
}

// checkMemoryForCopy returns a *memory.ExhaustedError if a copy of so many bytes of values would end the program.
func checkMemoryForCopy(bytes int64) error {
	const leastBytes, arenaBytes = 16 << 20, 64 << 20
	if bytes < leastBytes {
		return nil
	}
	if available := machine.AvailableBytes(); available > 0 && bytes > available {
		return &memory.ExhaustedError{Bytes: bytes, Err: fmt.Errorf("only %d MiB are available", available>>20)}
	}
	return memory.Probe(bytes + arenaBytes)
}

// circuitError blames the circuit for an error, unless this machine lacks memory.
func circuitError(err error) error {
	if errors.As(err, new(*memory.ExhaustedError)) || errors.As(err, new(*engine.MemoryError)) {
		return err
	}
	return jobspec.CircuitError(err)
}

// CircuitOf is NewCircuit for a definition that has been decoded. If the definition lacks the commitment to its
// preprocessed values, CircuitOf computes the commitment and stores it in s.
func CircuitOf(s custom.Circuit) (*Circuit, error) {
	stated := !s.LacksCommitment()
	switch {
	case s.LacksValues():
		return nil, fault.New(fault.CodeCircuit, "the definition lacks the values of its preprocessed columns, which a prover needs")
	case !stated:
		if err := commitWithinLimits(s); err != nil {
			return nil, err
		}
	}
	if err := checkMemoryForCopy(s.ValuesBytes()); err != nil {
		return nil, err
	}
	if stated {
		return statedCircuit(s.Body(), s.Values())
	}
	return CircuitWith(s.Body(), s.Values())
}

// Recall returns the body that a definition without a commitment has with the commitment to these values. If it does not
// know that body, it returns a function that is told the body once it has been computed.
type Recall func(s custom.Circuit, values []byte) (body []byte, remember func(body []byte))

// RecalledCircuit is CircuitOf, but asks recall before it computes the commitment to many preprocessed values. A
// recalled commitment is not stored in s.
func RecalledCircuit(s custom.Circuit, recall Recall) (*Circuit, error) {
	if !s.LacksCommitment() || s.LacksValues() || s.ValuesBytes() < recalledBytesMin {
		return CircuitOf(s)
	}
	if err := checkMemoryForCopy(s.ValuesBytes()); err != nil {
		return nil, err
	}
	values := s.Values()
	body, remember := recall(s, values)
	if body == nil {
		if err := commitWithinLimits(s); err != nil {
			return nil, err
		}
		body = s.Body()
		remember(body)
	}
	return CircuitWith(body, values)
}

// commitWithinLimits computes the missing commitment of a definition, unless no cluster accepts that definition.
func commitWithinLimits(s custom.Circuit) error {
	if err := checkLimits(s.Body()); err != nil {
		return circuitError(err)
	}
	if err := commitValues(s); err != nil {
		return circuitError(err)
	}
	return nil
}

// statedCircuit is CircuitWith for values that nobody has compared with the commitment.
func statedCircuit(body, values []byte) (*Circuit, error) {
	c, err := CircuitWith(body, values)
	if err == nil && len(values) > 0 {
		c.compare = sync.OnceValue(c.compareValues)
	}
	return c, err
}

// CircuitWith returns the circuit of a body that has the commitment to these values, and keeps both slices.
func CircuitWith(body, values []byte) (*Circuit, error) {
	c, err := openCircuit(body)
	if err != nil {
		return nil, err
	}
	c.values = values
	c.digests = sync.OnceValues(c.hashValues)
	return c, nil
}

func (c *Circuit) inPieces() bool { return len(c.body)+len(c.values) > api.DefinitionBytesMax }

func (c *Circuit) hashValues() (d valuesDigests, err error) {
	if !c.inPieces() {
		err = readValues(func() { d.whole = fsm.DigestOf(c.values) })
		return d, err
	}
	err = readValues(func() { d.pieces = fsm.PiecesOf(c.values) })
	d.whole = d.pieces.Digest()
	return d, err
}

// readValues calls read, and returns an error if the values are the mapping of a file that has shrunk.
func readValues(read func()) error {
	if mapped.Read(read) != nil {
		return fault.New(fault.CodeCircuit, "the definition file became shorter, or unreadable, while it was in use")
	}
	return nil
}

// LacksValues reports whether the circuit has preprocessed columns, but not their values. Its jobs fail with
// fault.CodeNoCircuit unless the cluster has the circuit.
func (c *Circuit) LacksValues() bool { return len(c.values) == 0 && c.decoded.ValuesBytes() > 0 }

// SlowToRegister reports whether the preprocessed values may take longer to check and send than an ordinary call may take.
func (c *Circuit) SlowToRegister() bool { return len(c.values) >= checkFirstBytes }

// openCircuit returns a circuit without its preprocessed values, which is enough to verify proofs.
func openCircuit(body []byte) (*Circuit, error) {
	s, err := usercircuit.Registered(body)
	if err != nil {
		return nil, circuitError(err)
	}
	return &Circuit{decoded: s, body: body, fingerprint: blake3.Sum256(body)}, nil
}

// checkValues compares the preprocessed values with their commitment. The fingerprint covers only the commitment, so
// a registration with damaged values would fail every later job of the circuit, and a damaged file would get the
// proofs of the right file.
func (c *Circuit) checkValues() error {
	if c.compare == nil {
		return nil
	}
	if err := c.compare(); err != nil {
		return circuitError(err)
	}
	return nil
}

func (c *Circuit) compareValues() error {
	s, err := usercircuit.Registered(c.body) // c.decoded is shared, and must not change
	if err != nil {
		return err
	}
	_, err = Commit(s, c.values)
	return err
}

// Circuit returns the definition without its preprocessed values. It must not be changed.
func (c *Circuit) Circuit() custom.Circuit { return c.decoded }

// Fingerprint returns the digest that identifies the circuit.
func (c *Circuit) Fingerprint() [32]byte { return c.fingerprint }
