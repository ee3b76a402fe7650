//width:any

package driver

import (
	"errors"
	"fmt"

	"rpp-node/prover/shard"
	"rpp-node/prover/split"
)

// The directive at the top says that this file does not depend on the width of a field element, so the provers for
// 31-bit and 64-bit fields share it.

// Policy says how far a circuit is trusted, which decides what is blamed if an attempt gives no valid proof. Two rules
// hold under every policy. If the prover finds a contradiction and Job.Diagnose finds the reason, the witness is
// blamed. Otherwise, if a GPU without helpers has failed and the CPU succeeds, the GPU is blamed (shard.ErrWrong).
type Policy uint8

const (
	// BuiltIn is for the built-in circuit families and a cluster's aggregates (recursive proofs). Every valid witness
	// has a proof, so any other failure is an ErrFault.
	BuiltIn Policy = iota
	// Local is for a user's circuit or aggregate on the user's machine. The CPU's proof or error is final, because our
	// verifier refuses some proofs that Plonky3 accepts, such as those of tables below the Merkle cap.
	Local
	// Tenant is for a user's circuit in a cluster, which may have no valid proof although every row satisfies it. The
	// voters would blame the device for an invalid proof, so every proof is verified, and a failed attempt is normally
	// diagnosed and repeated. Proving is deterministic, so a second failure is ErrUnprovable, and a success shows that
	// the first attempt had a fault. A split proof is not repeated, and fails with ErrFault, if its participants'
	// results differ or if it does not fit one process.
	Tenant
)

var (
	// ErrFault says that a proof of a valid witness went wrong.
	ErrFault = errors.New("proving: hardware fault or software bug")
	// ErrUnprovable says that a tenant's circuit has no valid proof, although the witness satisfies it.
	ErrUnprovable = errors.New("every row satisfies the circuit, but two attempts gave no valid proof")
	// ErrKey says that a key differs from the key that a spec or a coordinator names.
	ErrKey = errors.New("proving: the key does not match the spec")
	// ErrTooFew ends a split proof whose remaining participants lack the memory for the shards of the lost helpers.
	ErrTooFew = split.ErrTooFew
)

// BlameGPU returns the error for a proof that failed on a GPU but succeeded on the CPU.
func BlameGPU(proofErr error) error {
	return fmt.Errorf("%w: the CPU made a valid proof of the same witness, but the GPU did not (%v)", shard.ErrWrong, proofErr)
}
