package proof

import (
	"cmp"
	"fmt"
	"runtime"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/registered"
)

const defaultMemoryLimit = 4 << 30

// CircuitProof describes a verified proof of a user's own circuit.
type CircuitProof struct {
	// Fingerprint identifies the definition, including its parameters and its preprocessed commitment.
	Fingerprint [32]byte
	CircuitStatement
	// Bits is the proven security level of the proof, and ConjecturedBits is the conjectured level.
	Bits, ConjecturedBits float64
	// Warning is empty unless the circuit has an accepted weakness, such as a weakened Poseidon2, that leaves
	// it without proven bits. Bits is then 0, and ConjecturedBits may not hold.
	Warning string
}

// VerifyCircuit verifies a proof of a user's own circuit with the default settings. See [Verifier.VerifyCircuit].
func VerifyCircuit(file, definitionFile, statementFile []byte) (*CircuitProof, error) {
	return standard.VerifyCircuit(file, definitionFile, statementFile)
}

// VerifyCircuit checks that file, which is a cluster's proof file or a bare Plonky3 proof, proves the
// statement about the defined circuit. It makes the same checks as 'rpp-node verify --circuit'. Every
// error wraps [ErrRejected].
//
// Take neither the definition nor the statement from the prover, or from the proof file. A weakness that can
// prove a false statement is refused with a [*WeaknessError], unless AcceptWeaknesses has its name.
//
// If the definition contains preprocessed values, every call computes their commitment. A negative Floor
// accepts any number of bits, like --security-floor 0.
func (v *Verifier) VerifyCircuit(file, definitionFile, statementFile []byte) (*CircuitProof, error) {
	p, err := v.verifyCircuit(file, definitionFile, statementFile)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRejected, err)
	}
	return p, nil
}

func (v *Verifier) verifyCircuit(file, definitionFile, statementFile []byte) (_ *CircuitProof, err error) {
	defer memory.Catch(&err)
	o := registered.ClaimOptions{
		ProofName: "the file", DefinitionName: "the definition", StatementName: "the given statement",
		Device: device.NewCPU(runtime.GOMAXPROCS(0)), MemoryLimit: cmp.Or(v.MemoryLimit, defaultMemoryLimit),
	}
	s, err := usercircuit.File(definitionFile)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", o.DefinitionName, err)
	}
	accepted, err := weakness.Parse(v.AcceptWeaknesses)
	if err != nil {
		return nil, fmt.Errorf("AcceptWeaknesses: %w", err)
	}
	s.Accept(accepted)
	st, err := usercircuit.Statement(statementFile, s)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", o.StatementName, err)
	}
	claim, err := st.Claim(max(cmp.Or(v.Floor, soundness.DefaultFloor), 0))
	if err != nil {
		return nil, err
	}
	if _, err := claim.Verify(file, o); err != nil {
		return nil, err
	}
	r := claim.Soundness()
	return &CircuitProof{
		Fingerprint: s.Fingerprint(), CircuitStatement: describe(st.Values()),
		Bits: r.Proven().Bits(), ConjecturedBits: r.Conjectured.Bits(), Warning: r.Warning,
	}, nil
}
