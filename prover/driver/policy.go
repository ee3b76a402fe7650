//width:any

package driver

import (
	"errors"
	"fmt"

	"rpp-node/prover/shard"
	"rpp-node/prover/split"
)

// Policy says how far a circuit is trusted. Under every policy, a contradiction is first blamed on the witness if
// Job.Diagnose finds a reason. A failure is then blamed on a GPU without helpers (shard.ErrWrong) if the CPU does better.
type Policy uint8

const (
	// BuiltIn is for the families and a cluster's aggregates. Every valid witness has a proof, so any
	// other failure is an ErrFault.
	BuiltIn Policy = iota
	// Local is for a user's circuit or aggregate on the user's machine. The CPU's proof or error is final, because our
	// verifier refuses some proofs that Plonky3 accepts, such as those of tables below the Merkle cap.
	Local
	// Tenant is for a user's circuit in a cluster, which may have no proof although every row is right. The
	// voters would blame the device for that, so every proof is verified and every failure is diagnosed and repeated.
	// Proving is deterministic: a second failure is ErrUnprovable, and a success shows an ErrFault. A split proof
	// is an ErrFault at once if its participants differ, or if it does not fit one process.
	Tenant
)

var (
	// ErrFault says that a proof of a valid witness went wrong.
	ErrFault = errors.New("proving: hardware fault or software bug")
	// ErrUnprovable says that a tenant's circuit rules a valid proof out.
	ErrUnprovable = errors.New("every row satisfies the circuit, but two attempts gave no valid proof")
	// ErrKey says that a key differs from the key that a spec or a coordinator names.
	ErrKey = errors.New("proving: the key does not match the spec")
	// ErrTooFew ends a split whose remaining participants lack the memory for the shards of the lost helpers.
	ErrTooFew = split.ErrTooFew
)

// BlameGPU returns the error for a proof that a GPU has spoiled.
func BlameGPU(proofErr error) error {
	return fmt.Errorf("%w: the CPU made a valid proof of the same witness, but the GPU did not (%v)", shard.ErrWrong, proofErr)
}
