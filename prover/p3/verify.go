package p3

import (
	"errors"
	"fmt"

	"rpp-node/prover/definition"
	"rpp-node/prover/system"
	"rpp-node/prover/usercircuit/registered"
)

// ErrRejected is wrapped by the error of Verify if the proof does not show the statement.
var ErrRejected = errors.New("p3: the proof is rejected")

// Verify returns nil if the proof shows the statement. The proof may come from Prove or from Plonky3, or be the proof file
// of a cluster. If the proof is malformed, invalid, or made for another circuit or statement, the error wraps [ErrRejected].
// Other errors do not depend on the proof. If the statement has fewer proven bits than the floor, the error is a
// [*soundness.BelowFloorError]. If its heights give the circuit a weakness, the error is a [*WeaknessError].
func (c *Circuit) Verify(st Statement, proof []byte) error {
	circuit, done, err := c.open()
	if err != nil {
		return err
	}
	defer done()
	l, err := circuit.checkStatement(&st)
	if err != nil {
		return err
	}
	err = circuit.verify(l.verifying, &st, proof)
	if _, mismatch := errors.AsType[*registered.MismatchError](err); !mismatch {
		return err
	}
	// A cluster's proof file names the exported definition, which fixes or marks its periodic columns.
	exported, tooLarge := definition.FixPeriodic(l.verifying, circuit.fixedPeriodic())
	if tooLarge != nil {
		return err
	}
	return circuit.verify(exported, &st, proof)
}

func (c *compiled) verify(s *system.System, st *Statement, proof []byte) error {
	claim, err := c.claim(s, st)
	if err != nil {
		return err
	}
	_, err = claim.Verify(proof, registered.ClaimOptions{ProofName: "the file", DefinitionName: "the compiled circuit", StatementName: "the given statement"})
	if err != nil {
		return fmt.Errorf("%w: %w", ErrRejected, err)
	}
	return nil
}
